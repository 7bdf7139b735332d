import { isDictionary, isEmpty, isList, isTrue, textOf, type Value } from '../ansible/variable.ts';
import { DEFAULT_VALUES } from './default-values.ts';

const serviceAddress = (position: number): RegExp =>
  new RegExp(String.raw`^\{\{ *kube_service_(subnets|addresses)\b[^{}]*ipaddr\(${position}\)[^{}]*\}\}$`);

/** Templates of the sample. Their spelling differs between releases. */
const TEMPLATES = new Map([
  ['kube_apiserver_ip', serviceAddress(1)],
  ['skydns_server', serviceAddress(3)],
  ['skydns_server_secondary', serviceAddress(4)],
  ['kubeadm_certificate_key', /^\{\{ *lookup\('password', credentials_dir /],
  ['kube_proxy_nodeport_addresses', /^\{%- if kube_proxy_nodeport_addresses_cidr is defined .* \[\] \{%- endif -%\}$/],
]);

/** Whether a variable has the value that it has in Kubespray anyway. False if import does not know that value. */
export function isDefault({ name, value }: { readonly name: string; readonly value: Value }): boolean {
  // Up to Kubespray 2.26, it was a map with a switch.
  if (name === 'kubeadm_patches' && isDictionary(value)) return value.get('enabled')?.value === false;
  const usual = DEFAULT_VALUES.get(name);
  if (usual !== undefined) return isSame(usual, value);
  return TEMPLATES.get(name)?.test(textOf(value)?.slice(0, 300) ?? '') === true;
}

function isSame(usual: Value, value: Value): boolean {
  if (usual === null) return isEmpty(value);
  if (typeof usual === 'boolean') return usual ? isTrue(value) : /^(false|no|off|0)$/i.test(textOf(value) ?? '');
  if (!isList(usual)) return textOf(usual) === textOf(value);
  return isList(value) && value.length === usual.length && usual.every((item, at) => isSame(item, value[at] ?? null));
}
