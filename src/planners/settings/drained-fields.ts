import type { KubeletState } from '../../actions/kinds/kubelet-settings.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { isFields, type Fields } from '../../util/fields.ts';

/** Fields of KubeletConfiguration that running pods cannot follow, with the value that an absent one means. */
const DEFAULTS: Fields = {
  cpuManagerPolicy: 'none',
  memoryManagerPolicy: 'None',
  topologyManagerPolicy: 'none',
  topologyManagerScope: 'container',
  cgroupRoot: '/',
  podLogsDir: '/var/log/pods',
};

/** The kubelet needs these together with the policies. */
export const FIELDS_OF_POLICIES: readonly string[] = [
  ...Object.keys(DEFAULTS),
  'cpuManagerPolicyOptions',
  'topologyManagerPolicyOptions',
  'reservedSystemCPUs',
  'reservedMemory',
  'kubeReserved',
  'systemReserved',
  'evictionHard',
];

/** Why a change of a kubelet's settings needs a drain. */
export interface DrainNeed {
  readonly fields: readonly string[];
  /** The kubelet does not start while these record the old settings. */
  readonly states: readonly KubeletState[];
}

function valueAt(config: Fields, path: string): string {
  const value = path.split('.').reduce<unknown>((tree, key) => (isFields(tree) ? tree[key] : undefined), config);
  const isEmpty = value === undefined || ['null', '""', '{}', '[]'].includes(canonicalJson(value));
  return canonicalJson(isEmpty ? (DEFAULTS[path] ?? null) : value);
}

/**
 * Undefined if the kubelet can restart with its pods in place. The managers of CPUs and memory record what they
 * assigned under which policy, and the topology manager judges all pods again (kubernetes.io, "Control CPU Management
 * Policies on the Node"; kubelet pkg/kubelet/cm).
 */
export function drainNeedOf(found: Fields, wanted: Fields): DrainNeed | undefined {
  const changed = (...paths: readonly string[]): readonly string[] =>
    paths.filter((path) => valueAt(found, path) !== valueAt(wanted, path));
  const ofPolicy = (policy: string, ...others: readonly string[]): readonly string[] =>
    changed(policy, ...(valueAt(wanted, policy) === valueAt({}, policy) ? [] : others));
  const reservedCpu =
    valueAt(wanted, 'reservedSystemCPUs') === 'null' ? ['kubeReserved.cpu', 'systemReserved.cpu'] : [];
  const cpu = ofPolicy('cpuManagerPolicy', 'cpuManagerPolicyOptions', 'reservedSystemCPUs', ...reservedCpu);
  const memory = ofPolicy('memoryManagerPolicy', 'reservedMemory');
  const fields = [
    ...cpu,
    ...memory,
    ...ofPolicy('topologyManagerPolicy', 'topologyManagerScope', 'topologyManagerPolicyOptions'),
    ...changed('cgroupRoot', 'podLogsDir'),
  ];
  const states: readonly KubeletState[] = [
    ...(cpu.length > 0 ? (['cpu_manager_state'] as const) : []),
    ...(memory.length > 0 ? (['memory_manager_state'] as const) : []),
  ];
  return fields.length === 0 ? undefined : { fields, states };
}
