import { isEmpty, isList, isTrue } from '../ansible/variable.ts';
import { draftCalico } from './draft-calico.ts';
import { draftCilium } from './draft-cilium.ts';
import { withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const ADDONS = ['spec', 'addons'];
const ONE_POOL = 'the preset of MetalLB has one pool on layer 2, and gives each of its addresses to any service';

/** Writes the add-ons for which kubewright has a preset. */
export function draftPresets(draft: Draft, first: Machine): void {
  if (first.hasPlugin('calico')) draftCalico(draft, first);
  if (first.hasPlugin('cilium')) draftCilium(draft, first);
  draft.asksFor([...ADDONS, 'loadBalancer'], first, 'metallb_enabled');
  if (first.isOn('metallb_enabled')) draftMetalLb(draft, first);
  draft.asksFor([...ADDONS, 'storage'], first, 'local_path_provisioner_enabled');
  if (!first.takeSwitch('local_path_provisioner_enabled')) return;
  const root = first.takeOrDefault('local_path_provisioner_claim_root');
  draft.set([...ADDONS, 'storage', 'path'], root && withText(root, (path) => path.replace(/\/+$/, '')));
}

function draftMetalLb(draft: Draft, first: Machine): void {
  const config = new Map(draft.entriesOf(first.take('metallb_config')));
  for (const [key, found] of config) if (!['address_pools', 'layer2'].includes(key)) draft.leave(found, ONE_POOL);
  for (const [name, pool] of draft.entriesOf(config.get('address_pools'))) {
    const fields = new Map(draft.entriesOf(pool));
    if (!isTrue(fields.get('auto_assign')?.value ?? true) || !isOnLayer2(name, config)) {
      draft.leave(pool, ONE_POOL);
      continue;
    }
    first.take('metallb_enabled');
    if (isTrue(fields.get('avoid_buggy_ips')?.value))
      draft.leave({ ...pool, part: `${name}.avoid_buggy_ips` }, ONE_POOL);
    for (const range of draft.itemsOf(fields.get('ip_range')))
      draft.set([...ADDONS, 'loadBalancer', 'addresses'], range, 'item');
  }
}

/** An inventory that names no protocol gets layer 2. */
function isOnLayer2(pool: string, config: ReadonlyMap<string, Found>): boolean {
  const announced = config.get('layer2')?.value;
  if (announced === undefined) return isEmpty(config.get('layer3')?.value ?? null);
  return isList(announced) && announced.includes(pool);
}
