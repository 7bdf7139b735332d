import { isTrue } from '../ansible/variable.ts';
import { withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const ADDONS = ['spec', 'addons'];

/** Writes the add-ons for which kubewright has a preset. */
export function draftPresets(draft: Draft, first: Machine): void {
  const pools = isTrue(first.peek('metallb_enabled')) ? draft.entriesOf(first.take('metallb_config')) : [];
  for (const [key, found] of pools) {
    if (key !== 'address_pools') draft.leave(found, 'the preset of MetalLB announces one pool on layer 2');
    const ranges =
      key === 'address_pools'
        ? draft.entriesOf(found).flatMap(([, pool]) => draft.itemsOf(new Map(draft.entriesOf(pool)).get('ip_range')))
        : [];
    if (ranges.length > 0) first.take('metallb_enabled');
    for (const range of ranges) draft.set([...ADDONS, 'loadBalancer', 'addresses'], range, 'item');
  }
  if (!isTrue(first.peek('local_path_provisioner_enabled'))) return;
  const enabled = first.take('local_path_provisioner_enabled');
  const root = first.take('local_path_provisioner_claim_root') ?? { ...enabled, value: '/opt/local-path-provisioner' };
  draft.set(
    [...ADDONS, 'storage', 'path'],
    withText(root, (path) => path.replace(/\/+$/, '')),
  );
}
