import {
  fieldOf,
  isDictionary,
  isEmpty,
  isList,
  isTrue,
  textOf,
  type Value,
  type Variable,
} from '../ansible/variable.ts';
import { DEFAULT_VALUES } from './default-values.ts';

const serviceAddress = (position: number): RegExp =>
  new RegExp(String.raw`^\{\{ *kube_service_(subnets|addresses)\b[^{}]*ipaddr\(${position}\)[^{}]*\}\}$`);

/** Defaults that are templates. Their spelling differs between releases. */
const TEMPLATES = new Map([
  ['kube_apiserver_ip', serviceAddress(1)],
  ['skydns_server', serviceAddress(3)],
  ['skydns_server_secondary', serviceAddress(4)],
  ['kubeadm_certificate_key', /^\{\{ *lookup\('password', credentials_dir /],
  ['kube_proxy_nodeport_addresses', /^\{%- if kube_proxy_nodeport_addresses_cidr is defined .* \[\] \{%- endif -%\}$/],
  ['additional_no_proxy_list', /^\{\{ *additional_no_proxy *\| *split\(','\) *\}\}$/],
  ['apiserver_loadbalancer_domain_name', /^\{\{ *'localhost' if loadbalancer_apiserver_localhost else \(loadbalancer_/],
  ['dns_min_replicas', /^\{\{ *\[ *2, groups\['k8s_cluster'\] *\| *length *\] *\| *min *\}\}$/],
  ['ipv6_stack', /^\{\{ *enable_dual_stack_networks *\| *default\(false\) *\}\}$/],
  ['kube_version', /^\{\{ *\(kubelet_checksums\['amd64'\] *\| *dict2items\)\[0\]\.key *\}\}$/],
  ['kubelet_bind_address', /^\{\{ *(main_)?ip *\| *default\('(::|0\.0\.0\.0)'\) *\}\}$/],
  [
    'kubelet_secure_addresses',
    /^localhost link-local \{\{ *kube_pods_subnets?\b[^{}]*\}\} \{\{ *kube_node_addresses *\}\}$/,
  ],
]);

/** Whether a variable has the value that it has in Kubespray anyway. False if import does not know that value. */
export function isDefault({ name, value }: { readonly name: string; readonly value: Value }): boolean {
  // Up to Kubespray 2.26, it was a map with a switch.
  if (name === 'kubeadm_patches' && isDictionary(value)) return value.get('enabled')?.value === false;
  const usual = DEFAULT_VALUES.get(name);
  if (usual !== undefined && isSame(usual, value)) return true;
  return TEMPLATES.get(name)?.test(textOf(value)?.slice(0, 300) ?? '') === true;
}

function isSame(usual: Value, value: Value): boolean {
  if (usual === null) return isEmpty(value);
  if (typeof usual === 'boolean') return usual ? isTrue(value) : /^(false|no|off|0)$/i.test(textOf(value) ?? '');
  if (isDictionary(usual)) {
    const hasEntry = (entry: Variable): boolean => isSame(entry.value, fieldOf(value, entry.name) ?? null);
    return (
      isDictionary(value) && [...value.keys()].every((key) => usual.has(key)) && [...usual.values()].every(hasEntry)
    );
  }
  if (!isList(usual)) return textOf(usual) === textOf(value);
  return isList(value) && value.length === usual.length && usual.every((item, at) => isSame(item, value[at] ?? null));
}
