import { presetCharts } from '../../../../catalogue/presets.ts';
import { CRD } from '../../../../model/api-object.ts';
import type { ObjectRef } from '../../../../model/part-lists.ts';

/** Something that Kubespray or kubeadm installs. Its objects carry no common label, so their names decide. */
export interface KnownAddon {
  readonly name: string;
  readonly isNetwork?: true;
  /** Its main workload, as `Kind name`. */
  readonly workload: RegExp;
  /** The names of its objects, if it is installed as manifests. */
  readonly objects?: RegExp;
  readonly crds?: RegExp;
  /** Its chart, if it is installed as a release. Helm does not record where a chart came from. */
  readonly chart?: { readonly chart: string; readonly repository: string };
}

export const CALICO_API_SERVER = 'calico-apiserver';

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(`^(${patterns.join('|')})$`);

export const KNOWN_ADDONS: readonly KnownAddon[] = [
  {
    name: 'calico',
    isNetwork: true,
    workload: /^DaemonSet calico-node$/,
    objects: anyOf(
      'calico-(node|config|cni-plugin|kube-controllers|typha|tier-getter)|kubernetes-services-endpoint',
      'calico-(api|crds|webhook-reader|extension-apiserver-auth-access)',
      String.raw`calico-apiserver(-access-crds|-delegate-auth|-webhook-reader)?|v3\.projectcalico\.org`,
    ),
    crds: /\.(crd\.projectcalico\.org|policy\.networking\.k8s\.io)$/,
  },
  { name: 'calico', isNetwork: true, workload: /^Deployment tigera-operator$/, chart: presetCharts.calico },
  {
    name: 'cilium',
    isNetwork: true,
    workload: /^DaemonSet cilium$/,
    objects: anyOf('cilium(-config|-operator)?', 'hubble-(relay(-config|-metrics)?|ui(-nginx)?|peer|metrics)'),
    chart: presetCharts.cilium,
  },
  {
    name: 'flannel',
    isNetwork: true,
    workload: /^DaemonSet kube-flannel(-ds)?$/,
    objects: /^(flannel|kube-flannel(-cfg|-ds(-\w+)?)?)$/,
    chart: { chart: 'flannel', repository: 'https://flannel-io.github.io/flannel' },
  },
  { name: 'kube-router', isNetwork: true, workload: /^DaemonSet kube-router$/, objects: /^kube-router(-cfg)?$/ },
  { name: 'coredns', workload: /^Deployment coredns$/, objects: /^((system:)?coredns|kube-dns)(-secondary)?$/ },
  { name: 'nodelocaldns', workload: /^DaemonSet nodelocaldns$/, objects: /^nodelocaldns(-second)?$/ },
  {
    name: 'dns-autoscaler',
    workload: /^Deployment dns-autoscaler$/,
    objects: /^(system:)?dns-autoscaler(-secondary)?$/,
  },
  {
    name: 'metrics-server',
    workload: /^Deployment metrics-server$/,
    objects: anyOf(
      '(system:)?metrics-server(-auth-reader|:system:auth-delegator)?',
      String.raw`system:aggregated-metrics-reader|v1beta1\.metrics\.k8s\.io`,
    ),
  },
  {
    name: 'kubelet-csr-approver',
    workload: /^Deployment kubelet-csr-approver$/,
    chart: { chart: 'kubelet-csr-approver', repository: 'https://postfinance.github.io/kubelet-csr-approver' },
  },
];

/** Users may have objects of the same names in other namespaces. */
const NAMESPACES = ['kube-system', 'kube-flannel', CALICO_API_SERVER];

export const isMainWorkload = ({ workload }: KnownAddon, { kind, name }: ObjectRef): boolean =>
  workload.test(`${kind} ${name}`);

export function isManifestOf(addon: KnownAddon, { kind, name, namespace }: ObjectRef): boolean {
  if (kind === CRD) return addon.crds?.test(name) === true;
  if (kind === 'NetworkPolicy')
    return addon.crds !== undefined && namespace === CALICO_API_SERVER && name === 'allow-apiserver';
  return addon.objects?.test(name) === true && (namespace === undefined || NAMESPACES.includes(namespace));
}
