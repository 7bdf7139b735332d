export const importVerbs = {
  import: () => import('./run/import-inventory.ts'),
};
