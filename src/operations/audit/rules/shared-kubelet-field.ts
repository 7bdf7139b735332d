import { hostOfServer, isAddress, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { classifyField } from '../../../model/flag-table.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { valuesOf, type SharedValue } from './evidence/shared-documents.ts';
import { KUBELET } from '../../../facts/shared-names.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';

/**
 * Fields that describe a machine but do not identify it.
 * Many machines have the same value, and then it is harmless in shared state.
 */
const OF_MANY: ReadonlySet<string> = new Set([
  'resolvConf',
  'failCgroupV1',
  'failSwapOn',
  'memorySwap',
  'oomScoreAdj',
  'containerRuntimeEndpoint',
  'imageServiceEndpoint',
  'volumePluginDir',
]);
const CGROUPS: ReadonlySet<string> = new Set([
  'cgroupRoot',
  'kubeletCgroups',
  'systemCgroups',
  'systemReservedCgroup',
  'kubeReservedCgroup',
]);

/** Every kubelet would get the identity or the hardware limits of one node. */
export const sharedKubeletField = defineAuditRule({
  code: 'shared-kubelet-field',
  severity: 'warning',
  title: "the shared kubelet configuration contains one machine's value",
  why:
    'each node that joins or is upgraded uses this value. ' +
    'It pretends to be that machine, or its kubelet does not start, because it lacks that address or those processors',
  fix:
    'remove the field from the ConfigMap kube-system/kubelet-config. ' +
    "Set it only on that machine, with a kubeadm patch of the kubelet's configuration",
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) =>
    valuesOf(view, KUBELET).flatMap((field) => {
      if (!isKubeletFieldOfOneNode(view, field)) return [];
      const { scope, reason } = classifyField('KubeletConfiguration', field.path);
      const host = hostOfServer(field.value);
      const owner = view.machines.find(({ addresses }) => addresses.includes(host));
      const isDead = isAddress(host) && owner === undefined && view.cluster !== undefined;
      return [
        {
          severity: isDead ? ('error' as const) : ('warning' as const),
          evidence: [
            `${field.where} is ${field.value}${owner === undefined ? '' : `, the address of ${owner.name}`}`,
            `it is ${scope === 'node' ? reason : 'the name of one machine'}`,
          ],
          repair: { kind: 'shared-value' as const, shared: [field.place] },
        },
      ];
    }),
});

/**
 * Whether a field of the shared kubelet configuration has the value of one node,
 * by the flag table or because it names a machine.
 */
export function isKubeletFieldOfOneNode(view: AuditView, field: SharedValue): boolean {
  const top = field.path.split('.')[0] ?? '';
  const isNodes =
    classifyField('KubeletConfiguration', field.path).scope === 'node' &&
    !OF_MANY.has(top) &&
    !CGROUPS.has(top) &&
    !isNeutral(field.value);
  return isNodes || namesMachine(view, field);
}

function isNeutral(value: string): boolean {
  const host = hostOfServer(value);
  return value === '' || (host !== '' && isNeutralHost(host));
}

/** People write these fields to name a node, although no version of the configuration has them. */
function namesMachine(view: AuditView, { path, value }: SharedValue): boolean {
  return (
    /^(hostnameOverride|nodeIP|nodeName)$/i.test(path) &&
    (isAddress(value) || namesOfMachines(view).present.some((name) => wordIn(value, name)))
  );
}
