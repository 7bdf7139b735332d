import { isFields, type Fields } from '../../util/fields.ts';

/** Applies a patch to fields as kubeadm does. It merges maps and replaces everything else. `null` removes a field. */
export function mergePatch(fields: Fields, patch: Fields): Fields {
  const merged: Record<string, unknown> = { ...fields };
  for (const [key, value] of Object.entries(patch)) {
    const now = merged[key];
    if (value === null) delete merged[key];
    else merged[key] = isFields(value) && isFields(now) ? mergePatch(now, value) : value;
  }
  return merged;
}
