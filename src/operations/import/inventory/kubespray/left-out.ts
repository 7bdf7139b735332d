import { secretIn } from '../../../../spec/shown-value.ts';
import { isSecretName } from '../ansible/resolve-references.ts';
import { isUnknown, placeWords, type Value, type Variable } from '../ansible/variable.ts';
import { plainOf, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';
import { mayBeKubesprays } from './known-names.ts';
import { ADDONS, withoutEffectOn } from './without-effect.ts';

/** Variables that are not in the cluster file for the same reason. It contains no values. */
export interface LeftOut {
  readonly why: string;
  readonly names: readonly string[];
  /** `FILE:LINE` of each definition. */
  readonly places: readonly string[];
}

/** The variables of one file that import does not know as Kubespray's. Other playbooks may use them. */
export interface Foreign {
  readonly file: string;
  readonly names: readonly string[];
}

/** The definitions that apply to a node, each with one such node. */
type Effective = ReadonlyMap<Variable, Machine>;

/** The first match counts. Each pattern starts with a prefix of Kubespray, because users have variables too. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^ansible_(become|sudo)/, 'users other than root always become root with sudo'],
  [/^serial$/, 'to upgrade workers in batches, set spec.rollout.workers.maxUnavailable'],
  [/^ansible_connection$/, 'kubewright always connects with SSH'],
  [
    new RegExp(
      '^((kube|gcr|docker|quay|github)_image_repo|registry_host|(files|yum|debian|ubuntu)_repo|' +
        '(github|dl_k8s_io|storage_googleapis|get_helm)_url|' +
        '(kube(adm|ctl|let)|cni|crictl|etcd|runc|containerd|nerdctl|helm|' +
        'calicoctl|calico_crds|ciliumcli)_download_url)$',
    ),
    'kubewright takes mirrors of images in spec.registries. spec.distribution.fileMirror is the mirror for binaries, with folders such as dl.k8s.io and github.com. Nodes take packages from their own sources',
  ],
  [/^(helm|krew)_/, 'kubewright installs no tools for users on the nodes'],
  [/^(calico|cilium)_version$/, 'write it as the version of its chart, under spec.addons.charts'],
  [/^access_ip6?$/, 'kubewright has one address for each node'],
  [/^kube_encrypt/, 'a new cluster encrypts Secrets with its own key. adopt keeps only a key of secretbox'],
  [
    /^kube_pod_security_|^kube_apiserver_admission_|^kube_resource_quota_/,
    'Kubespray uses it only with kube_apiserver_admission_control_config_file, for a plugin that is enabled by name',
  ],
  [
    /^(kube|system)_reserved/,
    'the file has the reserved amounts. adopt adds their cgroups. For a new cluster, set spec.machines.reservedCgroups',
  ],
  [/^kubelet_enforce_node_allocatable$/, 'for a new cluster, set enforceNodeAllocatable in spec.kubelet.config'],
  [
    /^(kube|system)_master_\w+_reserved$/,
    'for a new cluster, set kubeReserved and systemReserved in the kubelet.config of each control plane',
  ],
  [/^nodelocaldns_external_zones$/, 'for a new cluster, write the zones into spec.dns.stubDomains'],
  [/^nodelocaldns_ip$/, "adopt keeps it. kubewright's own DNS cache always has the address 169.254.20.10"],
  [/^enable_nodelocaldns$/, 'import sets spec.dns.cache only for a cluster with CoreDNS'],
  [/^(coredns|dns_min)_replicas$/, 'Kubespray uses dns_min_replicas with its autoscaler, and coredns_replicas without'],
  [/^kube_vip_/, 'import takes from kube-vip only an address for the API. For services, use spec.addons.loadBalancer'],
  [
    /^(kube_(pods_subnet|service_addresses|network_node_prefix)_ipv6|ip6|ipv6_stack|enable_dual_stack_networks)$/,
    'kubewright takes it only for a cluster with IPv4 and IPv6',
  ],
  [
    /^kube_proxy_(mode|strict_arp|scheduler|remove)$/,
    'import takes it only if it knows that the mode of kube-proxy uses it',
  ],
  [
    /^(loadbalancer_apiserver|nginx_|haproxy_)/,
    'nodes of kubewright reach the API through a local proxy, not through a load balancer',
  ],
  [
    /^(calico|cilium|flannel|kube_ovn|kube_router|macvlan|weave|multus|typha)_|^kube_network_plugin_multus$/,
    'write settings of the network plugin as values of its chart, under spec.addons.charts',
  ],
  [/^dns_etchosts$/, 'write these lines as a hosts block in spec.dns.extraPlugins, and end it with fallthrough'],
  [
    /^(enable_)?(core|nodelocal|sky)?dns_|^(searchdomains|nameservers|ndots|resolvconf_mode)$/,
    'spec.dns has no such setting. kubewright installs no autoscaler, and leaves the resolvers of nodes as they are',
  ],
  [
    /^(container_manager$|containerd_|docker_|crio_|kata_|gvisor_)/,
    'kubewright installs containerd itself. Write further settings and runtimes in spec.containerd',
  ],
  [/^local_path_provisioner_/, 'spec.addons.storage takes only the path. Its storage class is always the default'],
  [
    /^ingress_nginx_/,
    'ingress-nginx is retired, and gets no security fixes. spec.addons.gateway serves Ingress and the Gateway API',
  ],
  [/^gateway_api_/, 'spec.addons.gateway installs the Gateway API, together with a controller'],
  [
    /^metallb_/,
    'import takes only the pools on layer 2 in metallb_config. Write addresses in spec.addons.loadBalancer, and other settings as values of spec.addons.charts.metallb',
  ],
  [/^audit_(log|policy)_/, 'import converts it only if kubernetes_audit is true'],
  [
    new RegExp(`^(${ADDONS.join('|')}|ingress_alb|alb_ingress|registry|csi_snapshot_controller)_`),
    'import does not convert this add-on. Add it under spec.addons',
  ],
  [/^kube_oidc_/, 'import takes the flags of OIDC only if it knows that Kubespray sets them'],
  [
    /^(kubernetes_)?audit_webhook|^kube_webhook_/,
    'the address of a webhook may be a secret. Write its kubeconfig into a file, and name that in spec.controlPlane.files',
  ],
  [
    /^(kube_(apiserver|controller|scheduler)|etcd)_(cpu|memory)_(limit|requests)$/,
    'import takes only the memory limit of etcd in Docker. For the others, write resources under spec.controlPlane',
  ],
  [
    /^etcd_/,
    'import takes only some flags, and only from the hosts of etcd. Set further flags in spec.controlPlane.etcd',
  ],
  [/^(populate_\w+_to_hosts_file$|etc_hosts_)/, 'write the names that nodes need in /etc/hosts under spec.os.hosts'],
  [/^ntp_/, 'the files of a time service depend on the distribution. Write them under spec.os.files'],
  [
    /^external_\w*(cloud|openstack|vsphere|oci)/,
    'for a new cluster, add the controller under spec.addons, with cloudController: true',
  ],
  [
    /^(pre|post)_(\w+_)?upgrade_hooks$/,
    'they are tasks of Ansible. Write commands as spec.rollout.beforeDrain and afterReturn',
  ],
  [/^(bin|(kube|kubelet|kubeadm|cni)_\w+)_dir$/, 'kubewright uses fixed paths'],
];

/**
 * Sorts the definitions that differ from Kubespray's default and are not in the file, or only in part.
 * Those with no effect are only counted.
 */
export function leftOutOf(
  draft: Draft,
  definitions: readonly Variable[],
  effective: Effective,
  nodes: readonly Machine[],
): { readonly leftOut: readonly LeftOut[]; readonly foreign: readonly Foreign[]; readonly harmlessCount: number } {
  const named = new Set(draft.left.map(({ variable }) => variable));
  const usedNames = new Set([...draft.used].map(({ name }) => name));
  const isHarmless = withoutEffectOn(nodes);
  const resolved = (variable: Variable): string | undefined => {
    const value = effective.get(variable)?.peek(variable.name);
    return value === undefined || isUnknown(value) ? undefined : JSON.stringify([variable.name, plainOf(value)]);
  };
  // Settings that exist once come from one host. Others may repeat them in their own variables.
  const taken = new Set([...draft.used].flatMap((variable) => resolved(variable) ?? []));
  const unused = definitions.filter((variable) => !draft.used.has(variable) && !named.has(variable));
  const lost = unused.flatMap((variable) => {
    const { name } = variable;
    // Without a value, another definition overrides it, or it applies to no node.
    const value = effective.get(variable)?.peek(name);
    if (value === undefined || isHarmless(name, value)) return [];
    if (draft.shadowed.has(variable) || taken.has(resolved(variable) ?? '')) return [];
    return [{ variable, part: undefined, why: whyUnused(name, value, usedNames) }];
  });
  const isForeign = ({ variable }: (typeof lost)[number]): boolean =>
    !mayBeKubesprays(variable.name) &&
    !usedNames.has(variable.name) &&
    !REASONS.some(([names]) => names.test(variable.name));
  const byReason = new Map<
    string,
    { readonly why: string; readonly names: Set<string>; readonly places: Set<string> }
  >();
  for (const { variable, part, why } of [...draft.left, ...lost.filter((each) => !isForeign(each))]) {
    // Variables without a reason of their own have nothing in common, so each gets its line and its place.
    const key = why === NOT_CONVERTED ? variable.name : why;
    const group = byReason.get(key) ?? { why, names: new Set(), places: new Set() };
    group.names.add(part === undefined ? shownName(variable.name) : `${shownName(variable.name)} (${shownName(part)})`);
    group.places.add(placeWords(variable.place));
    byReason.set(key, group);
  }
  return {
    leftOut: [...byReason.values()].map(({ why, names, places }) => ({ why, names: [...names], places: [...places] })),
    foreign: byFile(lost.filter(isForeign).map(({ variable }) => variable)),
    harmlessCount: unused.length - lost.length,
  };
}

function byFile(variables: readonly Variable[]): readonly Foreign[] {
  const names = new Map<string, Set<string>>();
  for (const { name, place } of variables)
    names.set(place.file, (names.get(place.file) ?? new Set<string>()).add(name));
  return [...names].map(([file, all]) => ({ file, names: [...all].map(shownName) }));
}

const NOT_CONVERTED = 'import does not convert this variable';

function whyUnused(name: string, value: Value, usedNames: ReadonlySet<string>): string {
  if (/^ansible_(ssh_)?pass(word)?$/.test(name)) return 'kubewright logs in only with an SSH key';
  if (/^ansible_(become|sudo)_pass(word)?$/.test(name)) return 'give the password of sudo with --ask-sudo-password';
  if (isSecretName(name)) return 'it may be a secret';
  if (isUnknown(value)) return value.unknown;
  if (usedNames.has(name)) return 'the file has the value of another host';
  return REASONS.find(([names]) => names.test(name))?.[1] ?? NOT_CONVERTED;
}

/** A broken line can turn a secret into a name. */
export function shownName(name: string): string {
  return /^[\w./ -]{1,100}$/.test(name) && secretIn(name) === undefined ? name : '(name not shown)';
}
