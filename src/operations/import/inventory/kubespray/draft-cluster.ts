import { plainVersion } from '../../../../util/plain-version.ts';
import { isTrue, isUnknown, textOf } from '../ansible/variable.ts';
import { draftCustomPlugin } from './draft-custom-plugin.ts';
import { draftDns } from './draft-dns.ts';
import { withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';
import { draftFiles } from './draft-files.ts';
import { draftMirrors } from './draft-mirrors.ts';
import { draftRegistries } from './draft-registries.ts';
import { draftHardening } from './draft-hardening.ts';

const NETWORK = ['spec', 'network'];
const VIRTUAL_ADDRESS = ['spec', 'endpoint', 'virtualAddress'];

/** Writes the settings that exist once in a cluster. They come from the variables of one control plane. */
export function draftCluster(draft: Draft, first: Machine): void {
  const version = first.take('kube_version');
  const versionPath = ['spec', 'kubernetes', 'version'];
  if (version === undefined)
    draft.ask(
      versionPath,
      'The inventory has no kube_version, and the default depends on the release of Kubespray. ' +
        'kubectl version shows it',
    );
  else draft.set(versionPath, withText(version, plainVersion), 'needed');
  draftNetwork(draft, first);
  draftDns(draft, first);
  draftEndpoint(draft, first);
  draftFiles(draft, first);
  draftHardening(draft, first);
  draftProxy(draft, first);
  if (first.hasContainerd()) draftRegistries(draft, first);
  draftMirrors(draft, first);
  const metrics = first.take('metrics_server_enabled');
  draft.set(['spec', 'addons', 'metricsServer', 'enabled'], metrics && withText(metrics, isTrue), 'needed');
}

function draftNetwork(draft: Draft, first: Machine): void {
  const path = [...NETWORK, 'plugin'];
  const plugin = first.take('kube_network_plugin') ?? { value: 'none' };
  const name = textOf(plugin.value) ?? '';
  const isAddon = name === 'custom_cni' && draftCustomPlugin(draft, first);
  const own = /^(flannel|calico|cilium)$/.test(name) ? name : 'none';
  draft.set(path, isUnknown(plugin.value) ? plugin : { ...plugin, value: isAddon ? 'addon' : own }, 'needed');
  if (!isAddon && /^(weave|canal|kube-ovn|kube-router|macvlan|custom_cni)$/.test(name))
    draft.notes.push(`kubewright has no preset for ${name}. In a new cluster, you install the plugin yourself`);
  draft.set([...NETWORK, 'podCIDR'], first.take('kube_pods_subnet'), 'needed');
  draft.set([...NETWORK, 'serviceCIDR'], first.take('kube_service_addresses'), 'needed');
}

/** The addresses for people. Nodes use their own proxies, whatever they used before. */
function draftEndpoint(draft: Draft, first: Machine): void {
  const balancer = new Map(draft.entriesOf(first.take('loadbalancer_apiserver')));
  const floating = kubeVipAddress(draft, first);
  // kubewright announces its address with ARP, which reaches only the network of the control planes.
  const isRouted = first.isOn('kube_vip_bgp_enabled') && !first.isOn('kube_vip_arp_enabled');
  const virtual = isRouted ? undefined : floating;
  draft.set(VIRTUAL_ADDRESS, virtual);
  const unlessVirtual = (found: Found | undefined): Found | undefined =>
    found?.value === virtual?.value ? undefined : found;
  const address = unlessVirtual(balancer.get('address'));
  const name = unlessVirtual(first.take('apiserver_loadbalancer_domain_name'));
  // Without a load balancer, Kubespray puts the name only into the certificate.
  const external = balancer.size === 0 ? undefined : (name ?? address);
  if (external !== undefined) draftExternal(draft, external, balancer.get('port') ?? first.take('kube_apiserver_port'));
  const others = [name, address, unlessVirtual(floating)].filter((found) => found !== undefined);
  draftCertSans(draft, [
    ...others.filter(({ value }) => value !== external?.value),
    ...draft.itemsOf(first.take('supplementary_addresses_in_ssl_keys')),
  ]);
}

/** Undefined if kube-vip does not run, or only for services. */
function kubeVipAddress(draft: Draft, first: Machine): Found | undefined {
  const switches = ['kube_vip_enabled', 'kube_vip_controlplane_enabled'];
  if (switches.some((name) => !first.isOn(name) && !first.isUnknown(name))) return undefined;
  if (draft.asksFor(VIRTUAL_ADDRESS, first, ...switches, 'kube_vip_address')) return undefined;
  for (const name of [...switches, 'kube_vip_arp_enabled']) first.take(name);
  return first.take('kube_vip_address');
}

function draftExternal(draft: Draft, host: Found, givenPort: Found | undefined): void {
  if (isUnknown(givenPort?.value)) {
    draft.leave(givenPort, givenPort.value.unknown);
    return draft.leave(host, 'the port of the load balancer is unknown');
  }
  const port = textOf(givenPort?.value) ?? '6443';
  draft.set(
    ['spec', 'endpoint', 'external'],
    withText(host, (text) => (port === '6443' ? text : `${text}:${port}`)),
  );
}

function draftCertSans(draft: Draft, names: readonly Found[]): void {
  const seen = new Set<Found['value']>();
  for (const name of names) {
    if (!seen.has(name.value)) draft.set(['spec', 'controlPlane', 'certSANs'], name, 'item');
    seen.add(name.value);
  }
}

function draftProxy(draft: Draft, first: Machine): void {
  const before = draft.settings.length;
  draft.set(['spec', 'proxy', 'httpProxy'], first.take('http_proxy'));
  draft.set(['spec', 'proxy', 'httpsProxy'], first.take('https_proxy'));
  if (draft.settings.length === before) return;
  const direct = first.take('no_proxy', 'additional_no_proxy_list', 'additional_no_proxy');
  const hosts = direct && withText(direct, (text) => text.split(/[\s,]+/).filter((host) => host !== ''));
  for (const host of draft.itemsOf(hosts)) draft.set(['spec', 'proxy', 'noProxy'], host, 'item');
}
