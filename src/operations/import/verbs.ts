import type * as ImportInventory from './run/import-inventory.ts';

export interface ImportVerbs {
  readonly import: () => Promise<Pick<typeof ImportInventory, 'importInventory'>>;
}

export const importVerbs: ImportVerbs = {
  import: () => import('./run/import-inventory.ts'),
};
