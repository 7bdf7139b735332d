export type Fields = Readonly<Record<string, unknown>>;

export const isMap = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The settings of one kubelet: those of the cluster, and over them its own. */
export const merged = (shared: Fields, own: Fields): Fields => ({
  ...shared,
  ...Object.fromEntries(
    Object.entries(own).map(([key, value]) => [
      key,
      isMap(value) && isMap(shared[key]) ? { ...shared[key], ...value } : value,
    ]),
  ),
});
