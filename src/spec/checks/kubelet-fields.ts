import { isFields, type Fields } from '../../util/fields.ts';

/** The settings of one kubelet: those of the cluster, and over them its own. */
export const merged = (shared: Fields, own: Fields): Fields => ({
  ...shared,
  ...Object.fromEntries(
    Object.entries(own).map(([key, value]) => [
      key,
      isFields(value) && isFields(shared[key]) ? { ...shared[key], ...value } : value,
    ]),
  ),
});
