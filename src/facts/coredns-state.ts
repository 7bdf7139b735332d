import { KUBEADM_PLACEMENT, type DnsPlacement } from '../model/dns.ts';
import { amountOf } from '../model/quantity.ts';
import { takesSystemPods } from '../model/system-pods.ts';
import { canonicalJson } from '../util/canonical-json.ts';
import type { ClusterFacts, NodeFact } from './cluster-facts.ts';
import { KUBEADM_ADDONS } from './kubeadm-addons.ts';
import { tolerates } from './workloads/selectors.ts';

/**
 * Annotation of the Deployment of CoreDNS. It lists the fields that the cluster file sets, with commas.
 * They get kubeadm's values back when the file stops doing that.
 */
export const DNS_FIELDS_ANNOTATION = 'kubewright.dev/dns-fields';
export const COREDNS_OBJECT = 'deployment/coredns';

export type Resources = Readonly<Partial<Record<string, Readonly<Partial<Record<string, string>>>>>>;

/** The parts of CoreDNS that `spec.dns` can set. */
export interface CoreDnsState {
  /** Undefined until kubeadm has written it. */
  readonly corefile: string | undefined;
  readonly replicas: number;
  /** Undefined if they were not read. */
  readonly resources: Resources | undefined;
  readonly placement?: DnsPlacement;
  readonly fields: readonly string[];
}

interface DeploymentJson {
  readonly spec?: {
    readonly template?: {
      readonly spec?: Partial<DnsPlacement> & {
        readonly containers?: readonly { readonly name?: string; readonly resources?: Resources }[];
      };
    };
  };
}

/** Undefined if the cluster has no Deployment of CoreDNS. */
export function coreDnsStateOf({ workloads, configMaps, objects }: ClusterFacts): CoreDnsState | undefined {
  const workload = workloads[KUBEADM_ADDONS.coredns.workload];
  if (workload === undefined) return undefined;
  const deployment: DeploymentJson = objects?.[COREDNS_OBJECT] ?? {};
  const { containers, nodeSelector = {}, tolerations = [] } = deployment.spec?.template?.spec ?? {};
  const own = Object.values(containers ?? []).find((container) => container?.name === 'coredns');
  return {
    corefile: configMaps[KUBEADM_ADDONS.coredns.configMap]?.['Corefile'],
    replicas: workload.desired,
    resources: own?.resources,
    ...(own?.resources !== undefined && { placement: { nodeSelector, tolerations } }),
    fields: (workload.annotations[DNS_FIELDS_ANNOTATION] ?? '').split(',').filter((field) => field !== ''),
  };
}

/**
 * Whether the Deployment has another value than the file sets.
 * The API server writes amounts in its own way, such as `1024Mi` as `1Gi`.
 */
export function differsIn(
  field: 'replicas' | 'resources' | 'placement',
  { replicas, resources, placement }: CoreDnsState,
  dns: { readonly replicas?: number; readonly resources?: Resources; readonly placement?: DnsPlacement },
): boolean {
  if (field === 'placement')
    return (
      dns.placement !== undefined &&
      placement !== undefined &&
      canonicalJson(placement) !== canonicalJson(dns.placement)
    );
  if (field === 'replicas') return dns.replicas !== undefined && dns.replicas !== replicas;
  return dns.resources !== undefined && resources !== undefined && !isSame(resources, dns.resources);
}

function isSame(found: Resources, wanted: Resources): boolean {
  return (['requests', 'limits'] as const).every((group) =>
    (['cpu', 'memory'] as const).every(
      (name) => amountOf(name, found[group]?.[name]) === amountOf(name, wanted[group]?.[name]),
    ),
  );
}

/** Whether CoreDNS may run on a node. */
export function takesDns(
  placement: DnsPlacement | undefined,
  { labels, taints }: Pick<NodeFact, 'labels' | 'taints'>,
): boolean {
  if (placement === undefined) return takesSystemPods(taints);
  const all = { ...KUBEADM_PLACEMENT.nodeSelector, ...labels };
  const isSelected = Object.entries(placement.nodeSelector).every(([key, value]) => all[key] === value);
  return isSelected && takesSystemPods(taints.filter((taint) => !tolerates(placement.tolerations, taint)));
}
