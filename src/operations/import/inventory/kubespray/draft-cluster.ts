import { daysOfPeriod, LIFETIME_DAYS, RENEWAL_DAYS } from '../../../../model/certificates.ts';
import { DEFAULT_DNS_DOMAIN } from '../../../../model/dns.ts';
import { ALL_NODES } from '../../../../model/kubelet-filter.ts';
import { addressInRange, parseRange } from '../../../../model/ranges.ts';
import { plainVersion } from '../../../../util/plain-version.ts';
import { isTrue, isUnknown, textOf } from '../ansible/variable.ts';
import { draftFiles } from './draft-files.ts';
import { draftMirrors } from './draft-mirrors.ts';
import { draftRegistries } from './draft-registries.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';
import { shownName } from './left-out.ts';

const NETWORK = ['spec', 'network'];
const VIRTUAL_ADDRESS = ['spec', 'endpoint', 'virtualAddress'];

/** Writes the settings that exist once in a cluster. They come from the variables of one control plane. */
export function draftCluster(draft: Draft, first: Machine): void {
  const version = first.take('kube_version');
  const versionPath = ['spec', 'kubernetes', 'version'];
  if (version === undefined)
    draft.ask(
      versionPath,
      'The inventory has no kube_version, and the default depends on the release of Kubespray. kubectl version shows it',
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
  if (!isAddon && own === 'none' && !['', 'none', 'cni', 'cloud'].includes(name))
    draft.notes.push(
      `kubewright has no preset for ${shownName(name)}. In a new cluster, you install the plugin yourself`,
    );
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
  else if (!balancer.has('address')) for (const found of balancer.values()) draft.leave(found, 'it has no address');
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

const ADDONS = ['spec', 'addons'];

/** Writes the chart or the manifests of Kubespray's `custom_cni` as add-ons. Returns whether there are any. */
function draftCustomPlugin(draft: Draft, first: Machine): boolean {
  const release = first.take('custom_cni_chart_release_name');
  if (release === undefined) return draftManifests(draft, first);
  const entry = [...ADDONS, 'charts', textOf(release.value) ?? 'custom-cni'];
  const chart = first.take('custom_cni_chart_ref');
  const repository = first.take('custom_cni_chart_repository_url');
  const version = first.take('custom_cni_chart_version');
  // Helm has a local name for the repository, which stands before the name of the chart.
  const inRepository = chart && repository && withText(chart, (text) => text.split('/').at(-1) ?? text);
  draft.set([...entry, 'chart'], inRepository ?? chart, 'needed');
  draft.set([...entry, 'repository'], repository, 'needed');
  draft.set([...entry, 'version'], version && withText(version), 'needed');
  draft.set([...entry, 'namespace'], first.take('custom_cni_chart_namespace') ?? { value: 'kube-system' }, 'needed');
  draft.set([...entry, 'networkPlugin'], { value: true }, 'needed');
  for (const [key, found] of draft.entriesOf(first.take('custom_cni_chart_values')))
    draft.set([...entry, 'values', key], found);
  return true;
}

/** An entry has one path. The last entry is the plugin, and needs the others. */
function draftManifests(draft: Draft, first: Machine): boolean {
  const files = draft.itemsOf(first.take('custom_cni_manifests'));
  const names = files.map((_, index) => (files.length === 1 ? 'custom-cni' : `custom-cni-${index + 1}`));
  for (const [index, file] of files.entries()) {
    const entry = [...ADDONS, 'manifests', names[index] ?? ''];
    const path = withText(file, (text) => (text.endsWith('.j2') ? { unknown: 'the file is a template' } : text));
    draft.set([...entry, 'path'], path, 'needed');
    draft.set([...entry, 'namespace'], { value: 'kube-system' }, 'needed');
    if (index < files.length - 1) continue;
    draft.set([...entry, 'networkPlugin'], { value: true }, 'needed');
    if (index > 0) draft.set([...entry, 'needs'], { value: names.slice(0, index) }, 'needed');
    draft.notes.push(
      'kubewright looks for custom_cni_manifests from the folder of the cluster file, and runs no Jinja',
    );
  }
  return files.length > 0;
}

const CLUSTER_INFO = ['spec', 'controlPlane', 'clusterInfo'];
const ALLOWED_ADDRESSES = ['spec', 'kubelet', 'allowedAddresses'];

/** Writes the protections that are neither flags nor fields. */
function draftHardening(draft: Draft, first: Machine): void {
  draft.set(['spec', 'controlPlane', 'keyType'], first.take('kube_asymmetric_encryption_algorithm'));
  draftLifetime(draft, first);
  draft.asksFor(CLUSTER_INFO, first, 'remove_anonymous_access');
  if (first.takeSwitch('remove_anonymous_access')) draft.set(CLUSTER_INFO, { value: 'private' });
  if (first.peek('preinstall_selinux_state') === 'enforcing')
    draft.set(['spec', 'machines', 'selinux'], { ...first.take('preinstall_selinux_state'), value: 'label' });
  draft.asksFor(ALLOWED_ADDRESSES, first, 'kubelet_systemd_hardening');
  if (!first.takeSwitch('kubelet_systemd_hardening')) return;
  const named = first.take('kubelet_secure_addresses') ?? { value: `${ALL_NODES} link-local` };
  draft.set(
    ALLOWED_ADDRESSES,
    withText(named, (text) => text.trim().split(/\s+/)),
    'needed',
  );
}

function draftLifetime(draft: Draft, first: Machine): void {
  const period = first.take('kube_cert_validity_period');
  const lifetime = period && withText(period, daysOfPeriod);
  draft.set(['spec', 'controlPlane', 'certificateLifetimeDays'], lifetime);
  const days = lifetime?.value;
  if (typeof days === 'number' && days >= LIFETIME_DAYS.least && days < 2 * RENEWAL_DAYS)
    draft.set(['spec', 'controlPlane', 'certificateRenewalDays'], { value: Math.floor(days / 2) });
}

const DNS = ['spec', 'dns'];

const RESOURCES = {
  dns_cpu_requests: ['requests', 'cpu'],
  dns_memory_requests: ['requests', 'memory'],
  dns_cpu_limit: ['limits', 'cpu'],
  dns_memory_limit: ['limits', 'memory'],
};

function draftDns(draft: Draft, first: Machine): void {
  const clusterDomain = first.take('dns_domain');
  if (clusterDomain?.value !== DEFAULT_DNS_DOMAIN) draft.set([...DNS, 'domain'], clusterDomain, 'needed');
  draft.set([...DNS, 'address'], first.take('skydns_server') ?? thirdServiceAddress(first));
  if (['manual', 'none'].includes(textOf(first.peek('dns_mode')) ?? '')) return draftUsersDns(draft, first);
  const cache = first.take('enable_nodelocaldns');
  if (cache !== undefined && (isTrue(cache.value) || isUnknown(cache.value)))
    draft.set([...DNS, 'cache'], withText(cache, isTrue));
  draft.set(
    [...DNS, 'replicas'],
    asYaml(first.take(first.isOn('enable_dns_autoscaler') ? 'dns_min_replicas' : 'coredns_replicas')),
  );
  for (const [name, path] of Object.entries(RESOURCES)) draft.set([...DNS, 'resources', ...path], first.take(name));
  for (const server of draft.itemsOf(first.take('upstream_dns_servers')))
    draft.set([...DNS, 'upstreams'], server, 'item');
  draftZones(draft, first);
  draftPlacement(draft, first);
  const zone = first.takeSwitch('enable_coredns_k8s_external')
    ? first.takeOrDefault('coredns_k8s_external_zone')
    : undefined;
  const external = zone && withText(zone, (name) => `k8s_external ${name}`);
  draft.setLines([...DNS, 'extraPlugins'], [first.take('coredns_additional_configs'), external]);
}

function thirdServiceAddress(first: Machine): Found | undefined {
  const range = textOf(first.peek('kube_service_addresses')) ?? '';
  const value = parseRange(range) && addressInRange(range, 3);
  return value === undefined ? undefined : { value };
}

/** Kubespray has the selector as a line of YAML. */
function draftPlacement(draft: Draft, first: Machine): void {
  draft.set([...DNS, 'tolerations'], first.take('dns_extra_tolerations'));
  const selector = first.take('coredns_deployment_nodeselector');
  if (selector === undefined) return;
  const [, key, value = ''] = /^([\w./-]+): *["']?([\w.-]*)["']?$/.exec(textOf(selector.value) ?? '') ?? [];
  if (key === undefined) draft.leave(selector, 'it is not one label. Write the labels as spec.dns.nodeSelector');
  else draft.set([...DNS, 'nodeSelector', key], { ...selector, value });
}

function draftUsersDns(draft: Draft, first: Machine): void {
  draft.set([...DNS, 'provider'], { ...first.take('dns_mode'), value: 'none' });
  if (first.peek('dns_mode') !== 'manual') return;
  const servers = first.take('manual_dns_server');
  for (const server of draft.itemsOf(servers && withText(servers, (text) => text.split(/[\s,]+/))))
    draft.set([...DNS, 'clusterDNS'], server, 'item');
}

function draftZones(draft: Draft, first: Machine): void {
  for (const entry of draft.itemsOf(first.take('coredns_external_zones'))) {
    const fields = new Map(draft.entriesOf(entry));
    if ([...fields.keys()].some((key) => !['zones', 'nameservers'].includes(key)))
      draft.leave(entry, 'kubewright takes only the zones and their name servers from it');
    for (const zone of draft.itemsOf(fields.get('zones'))) {
      const domain = textOf(zone.value)?.replace(/\.?(:53)?$/, '');
      if (domain === undefined) draft.leave(zone, 'it is not a domain');
      else draft.set([...DNS, 'stubDomains', domain], fields.get('nameservers'));
    }
  }
}
