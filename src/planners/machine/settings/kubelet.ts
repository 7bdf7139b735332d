import { KUBELET_DROP_IN } from '../../../shell/remote-paths.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import { sharedByKey } from '../../../util/shared-by-key.ts';
import { below } from '../../changes/changed-key.ts';
import { DERIVED_FIELDS, KUBELET_PATCH, readPatch } from '../../documents/patches.ts';
import { flagsOfDropIn, ownFlags } from '../../files/kubelet.ts';
import { textOn } from '../file-of-node.ts';
import { kubeletSlices } from '../reserved-cgroups.ts';
import type { NodeSetting } from './node-setting.ts';

/** Most nodes have the same patch, so each text is parsed once. */
const patchIn = sharedByKey(readPatch);

/** New fields and flags reach a member in its turn (`plan-kubelets.ts`). */
export const kubelet: NodeSetting = {
  keys: {
    'kubelet.config': 'applied',
    'kubelet.extraArgs': 'applied',
    'kubelet.listenOn': 'applied',
    'machines.reservedCgroups': 'applied',
  },
  effect: 'restarts the kubelet',
  actions: { kubelet: kubeletSlices },
  wanted: (_planning, context) => keysOf(ownFlags(context), context.node.kubeletConfig.openFor(context.node.name)),
  found(planning, context) {
    const wanted = context.node.kubeletConfig.openFor(context.node.name);
    const derived = new Map(Object.entries(DERIVED_FIELDS));
    const patch = patchIn(textOn(planning, context, KUBELET_PATCH));
    const given = Object.entries(isFields(patch) ? patch : {}).filter(
      ([field, value]) => Object.hasOwn(wanted, field) || derived.get(field)?.includes(value) !== true,
    );
    const flags = flagsOfDropIn(textOn(planning, context, KUBELET_DROP_IN)) ?? ownFlags(context);
    return keysOf(flags, Object.fromEntries(given));
  },
  check: 'drift',
};

const keysOf = (flags: string, config: Fields): Fields => ({
  'kubelet.extraArgs': flags.split(' --').filter((flag) => flag !== '' && !flag.startsWith('cloud-provider=')),
  ...below('kubelet.config', config),
});
