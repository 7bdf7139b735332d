import { secretIn } from '../../../../spec/shown-value.ts';
import { isSecretName } from '../ansible/resolve-references.ts';
import { isUnknown, placeWords, textOf, type Variable } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import { isDefault } from './is-default.ts';
import type { Machine } from './machine.ts';

/** Variables that are not in the cluster file for the same reason. It contains no values. */
export interface LeftOut {
  readonly why: string;
  /** `places`: `FILE:LINE` of each definition. */
  readonly variables: readonly { readonly name: string; readonly places: readonly string[] }[];
}

/** The definitions that apply to a node, each with one such node. */
type Effective = ReadonlyMap<Variable, Machine>;

/** The first match counts. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^ansible_(become|sudo)/, 'users other than root always become root with sudo'],
  [/^ansible_connection$/, 'kubewright always connects with SSH'],
  [
    new RegExp(
      '^(ansible_|bootstrap_os$|download_|retry_|local_release_dir$|' +
        'unsafe_show_logs$|credentials_dir$|kube(config|ctl)_localhost$|helm_)',
    ),
    'it only controls a run of Kubespray',
  ],
  [/^access_ip$/, 'kubewright has one address for each node'],
  [/^kube_encrypt/, 'a new cluster encrypts Secrets with its own key. adopt keeps only a key of secretbox'],
  [
    /^kube_pod_security_|^kube_apiserver_admission_|^kube_resource_quota_/,
    'Kubespray uses it only with kube_apiserver_admission_control_config_file, for a plugin that is enabled by name',
  ],
  [/^kubelet_(rotate_server_certificates|csr_approver_)/, 'kubelets of a new cluster get signed certificates anyway'],
  [
    /^(kube|system)_reserved/,
    'the file has the reserved amounts. adopt adds their cgroups, with spec.machines.reservedCgroups',
  ],
  [/^kube_network_node_prefix$/, 'the network plugin does not use it'],
  [/^(coredns|dns_min)_replicas$/, 'Kubespray uses dns_min_replicas with its autoscaler, and coredns_replicas without'],
  [/^kube_vip_/, 'import takes from kube-vip only an address for the API. For services, use spec.addons.loadBalancer'],
  [/^auto_renew_certificates/, "a new cluster gets kubewright's timer, and adopt replaces Kubespray's by it"],
  [
    /^kube_cert_validity_period$/,
    'adopt reads it from the cluster. For a new one, set spec.controlPlane.certificateLifetimeDays',
  ],
  [/ipv6|^ip6$|dual_stack/, 'kubewright takes it only for a cluster with IPv4 and IPv6'],
  [/^kube_proxy_(mode|strict_arp|scheduler|remove)$/, 'it has no effect with this mode of kube-proxy'],
  [
    /^(loadbalancer_apiserver|nginx_|haproxy_)/,
    'nodes of kubewright reach the API through a local proxy, not through a load balancer',
  ],
  [
    /^(calico|cilium|flannel|kube_ovn|kube_router|macvlan|weave|multus|typha)_|^kube_network_plugin_multus$/,
    'write settings of the network plugin as values of its chart, under spec.addons.charts',
  ],
  [
    /dns|^searchdomains$|^ndots$|^resolvconf_mode$/,
    'spec.dns has no such setting. ' +
      'kubewright installs no DNS cache and no autoscaler, and leaves the resolvers of nodes as they are',
  ],
  [
    /^(container_manager$|containerd_|docker_|crio_|kata_|gvisor_)/,
    'kubewright installs containerd itself. Write further settings and runtimes in spec.containerd',
  ],
  [
    new RegExp(
      '^(ingress_|metallb_|dashboard_|cert_manager_|argocd_|local_(path|volume)_provisioner_|' +
        'registry_|gateway_api_|node_feature_discovery_|krew_)|_csi_',
    ),
    'import does not convert this add-on. Add it under spec.addons',
  ],
  [/^kube_oidc_/, 'it has no effect without kube_oidc_auth, a URL and a client ID, or with an authentication file'],
  [
    /^(kubernetes_)?audit_webhook|^kube_webhook_/,
    'the address of a webhook may be a secret. ' +
      'Write its kubeconfig into a file, and name that in spec.controlPlane.files',
  ],
  [/^etcd_/, 'kubewright runs etcd as a static pod on each control plane. Set further flags in spec.controlPlane.etcd'],
  [/^ntp_/, 'the files of a time service depend on the distribution. Write them under spec.os.files'],
  [
    /^external_\w*(cloud|openstack|vsphere|oci)/,
    'for a new cluster, add the controller under spec.addons, with cloudController: true',
  ],
  [/_upgrade_hooks$/, 'they are tasks of Ansible. Write commands as spec.rollout.beforeDrain and afterReturn'],
  [/_dir$|^kube_(owner|cert_group)$/, 'kubewright uses fixed paths and owners'],
];

/** Every definition that differs from Kubespray's default and is not in the file, or only in part. */
export function leftOutOf(draft: Draft, definitions: Iterable<Variable>, effective: Effective): readonly LeftOut[] {
  const named = new Set(draft.left.map(({ variable }) => variable));
  const usedNames = new Set([...draft.used].map(({ name }) => name));
  // A host in several groups often has the same address in each.
  const usedTexts = new Set([...draft.used].map(({ name, value }) => `${name}=${textOf(value) ?? ''}`));
  const isRepeated = (variable: Variable): boolean =>
    !effective.has(variable) &&
    typeof variable.value === 'string' &&
    usedTexts.has(`${variable.name}=${variable.value}`);
  const unused = [...definitions].filter(
    (variable) => !draft.used.has(variable) && !named.has(variable) && !isRepeated(variable),
  );
  const all = [
    ...draft.left,
    ...unused.map((variable) => ({ variable, part: undefined, why: whyUnused(variable, effective, usedNames) })),
  ];
  const byReason = new Map<string, Map<string, Set<string>>>();
  for (const { variable, part, why } of all) {
    if (isDefault(variable)) continue;
    const name = part === undefined ? shownName(variable.name) : `${shownName(variable.name)} (${shownName(part)})`;
    const names = byReason.get(why) ?? new Map<string, Set<string>>();
    byReason.set(why, names.set(name, (names.get(name) ?? new Set<string>()).add(placeWords(variable.place))));
  }
  return [...byReason].map(([why, names]) => ({
    why,
    variables: [...names].map(([name, places]) => ({ name, places: [...places] })),
  }));
}

function whyUnused(variable: Variable, effective: Effective, usedNames: ReadonlySet<string>): string {
  const { name } = variable;
  const value = effective.get(variable)?.peek(name) ?? variable.value;
  if (isUnknown(value)) return value.unknown;
  if (isSecretName(name)) return 'it may be a secret';
  if (!effective.has(variable)) return 'another definition overrides it, or it applies to no node';
  if (usedNames.has(name)) return 'the file has the value of another host';
  if (value === false && name.endsWith('_enabled')) return 'it is switched off';
  return (
    REASONS.find(([names]) => names.test(name))?.[1] ?? 'kubewright has no setting that it takes from this variable'
  );
}

/** A broken line can turn a secret into a name. */
export function shownName(name: string): string {
  return /^[\w./ -]{1,100}$/.test(name) && secretIn(name) === undefined ? name : '(name not shown)';
}
