import type { ControlPlaneComponent } from './control-plane-components.ts';
import { amountOf } from './quantity.ts';

type Texts = Readonly<Record<string, string>>;

/** Amounts by the name of the resource. */
export interface Resources {
  readonly requests: Texts;
  readonly limits?: Texts;
}

/** The static pod of one component on one node. A field is absent if the cluster file does not set it. */
export interface PodSettings {
  /** With kubeadm's requests, where the file has none. */
  readonly resources?: Resources;
  readonly env?: Texts;
}

export type PodsOfNode = Readonly<Partial<Record<ControlPlaneComponent, PodSettings>>>;

export const POD_FIELDS = ['env', 'resources'] as const;
export const RESOURCE_GROUPS = ['requests', 'limits'] as const;
export const RESOURCE_NAMES = ['cpu', 'memory'] as const;

/** All that kubeadm writes below `resources` (kubeadm phases/controlplane/manifests.go, phases/etcd/local.go). */
export const KUBEADM_REQUESTS: Readonly<Record<ControlPlaneComponent, Texts>> = {
  apiServer: { cpu: '250m' },
  controllerManager: { cpu: '200m' },
  scheduler: { cpu: '100m' },
  etcd: { cpu: '100m', memory: '100Mi' },
};

/**
 * The label of a static pod whose field comes from the cluster file. It tells a removed key from a manual change, which
 * stays. It is part of the manifest, so no interruption or rollback can separate the two.
 */
export const ownedLabel = (field: keyof PodSettings): string => `kubewright.dev/${field}`;
export const OWNED = 'cluster-file';

/** The flag that etcd reads from a variable. One variable with this prefix has none. */
export const etcdFlagOf = (variable: string): string | undefined =>
  /^ETCD_(?!UNSUPPORTED_ARCH$)(.+)/.exec(variable)?.[1]?.toLowerCase().replaceAll('_', '-');

const UNITS = [
  ['Ti', 1024 ** 4],
  ['T', 1e12],
  ['Gi', 1024 ** 3],
  ['G', 1e9],
  ['Mi', 1024 ** 2],
  ['M', 1e6],
  ['Ki', 1024],
  ['k', 1e3],
] as const;

/** One text for equal amounts, because kubeadm writes `0.5` as `500m`, and `1024Mi` as `1Gi`. */
export function canonicalAmount(resource: string, quantity: unknown): string {
  const amount = amountOf(resource, quantity);
  if (amount === 0) return '0';
  if (resource === 'cpu') return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
  const [unit, size] = UNITS.find(([, each]) => amount % each === 0) ?? ['', 1];
  return `${amount / size}${unit}`;
}
