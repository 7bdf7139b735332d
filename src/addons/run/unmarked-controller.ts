import type { AddonSpec } from '../../model/addon-spec.ts';
import { UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';

/**
 * A note for a cloud controller whose name does not show what it is.
 * Only its pods have both the flag and the toleration.
 */
export function unmarkedController(
  entry: Pick<AddonSpec, 'isCloudController'>,
  objects: readonly object[],
): readonly string[] {
  if (entry.isCloudController !== undefined) return [];
  const texts = objects.map((object) => JSON.stringify(object));
  if (!texts.some((text) => text.includes('--cloud-provider') && text.includes(UNINITIALIZED_TAINT))) return [];
  return [
    'it looks like a cloud controller, which needs spec.cloudProvider: external, and cloudController: true in its entry',
  ];
}
