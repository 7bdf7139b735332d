import { DEFAULT_DNS_DOMAIN } from '../../../../model/dns.ts';
import { textOf } from '../ansible/variable.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const DNS = ['spec', 'dns'];

/** Kubespray's variables for the resources of CoreDNS, with their defaults (roles/kubernetes-apps/ansible). */
const RESOURCES = [
  ['dns_cpu_requests', ['requests', 'cpu'], '100m'],
  ['dns_memory_requests', ['requests', 'memory'], '70Mi'],
  ['dns_cpu_limit', ['limits', 'cpu'], undefined],
  ['dns_memory_limit', ['limits', 'memory'], '300Mi'],
] as const;

/** Writes `spec.dns`. The address of the DNS cache stays out, because a new cluster has no such cache. */
export function draftDns(draft: Draft, first: Machine): void {
  const clusterDomain = first.take('dns_domain');
  if (clusterDomain?.value !== DEFAULT_DNS_DOMAIN) draft.set([...DNS, 'domain'], clusterDomain, 'needed');
  draft.set([...DNS, 'address'], first.take('skydns_server'));
  if (['manual', 'none'].includes(textOf(first.peek('dns_mode')) ?? '')) return draftUsersDns(draft, first);
  draft.set(
    [...DNS, 'replicas'],
    asYaml(first.take(first.isOn('enable_dns_autoscaler') ? 'dns_min_replicas' : 'coredns_replicas')),
  );
  // The file's resources replace all defaults, so one variable brings the others with it.
  if (RESOURCES.some(([name]) => first.peek(name) !== undefined))
    for (const [name, path, value] of RESOURCES)
      draft.set([...DNS, 'resources', ...path], first.take(name) ?? (value && { value }));
  for (const server of draft.itemsOf(first.take('upstream_dns_servers')))
    draft.set([...DNS, 'upstreams'], server, 'item');
  draftZones(draft, first);
  draftPlacement(draft, first);
  draft.set([...DNS, 'extraPlugins'], first.take('coredns_additional_configs'));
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
