import { HOSTS_FILE } from '../../facts/kubernetes-paths.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from '../preflight/preflight-rule.ts';
import { PLAIN_RESOLVER } from '../../facts/probes/resolver.ts';
import { cacheRisks } from './cache.ts';
import { upstreamOfCoreDns } from './forward.ts';

const LONGEST_HOSTNAME = 253;
const LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

export const hostnameInvalid = defineMachineRule({
  code: 'hostname-invalid',
  severity: 'error',
  title: 'the host name is not valid (RFC 1123)',
  why: 'the API server rejects programs that use it as the name of the node, such as agents for logs and storage',
  fix: 'run hostnamectl set-hostname NAME with the name of the node. Use lower-case letters, digits and hyphens',
  judgeMachine: ({ host: { identity } }) => {
    const { hostname } = identity;
    return hostname.length <= LONGEST_HOSTNAME && hostname.split('.').every((label) => LABEL.test(label))
      ? []
      : [`hostname says ${JSON.stringify(hostname)}`];
  },
});

/** The kubelet gives pods at most this many nameservers, because glibc reads no more. */
const MOST_NAME_SERVERS = 3;
const isLoopback = (server: string): boolean => /^127\.|^::1$/.test(server);
const isIPv6 = (server: string): boolean => server.includes(':');

export const resolverUnfit = defineMachineRule({
  code: 'resolver-unfit',
  onMembers: { breaks: ['dns'], isCheap: true },
  severity: 'error',
  grades: 'an IPv6 nameserver is a notice if pods reach another one. The risks of NodeLocal DNSCache are notices',
  title: "pods cannot use the machine's nameservers",
  why: 'CoreDNS asks the nameservers of its node. Without one it does not start. With a loopback address it asks itself until it is stopped, and a DNS cache can loop in the same way. Pods have only IPv4 addresses and do not reach an IPv6 nameserver',
  fix: 'name a nameserver that pods can reach in /etc/resolv.conf, or run systemd-resolved. Pods then get the nameservers that it uses. With NodeLocal DNSCache, also edit the Corefiles as in docs/dns-cache.md. In a running cluster, then delete the CoreDNS pods',
  judgeMachine: ({ preflight: { nameservers } }, view) => {
    const [isMember, { cluster }] = [view.surveys !== undefined, view.snapshot];
    const risks = isMember && cluster.state === 'known' ? cacheRisks(cluster.value, nameservers) : [];
    if (isMember && upstreamOfCoreDns(view) !== PLAIN_RESOLVER) return risks;
    if (nameservers.length === 0) return ['the resolver file for pods names no nameserver'];
    const given = nameservers.slice(0, MOST_NAME_SERVERS);
    const loopback = given
      .filter(isLoopback)
      .map((server) => `nameserver ${server} is a loopback address: in a pod, that is the pod itself`);
    const unreachable = given
      .filter((server) => isIPv6(server) && !isLoopback(server))
      .map((server) => `nameserver ${server} has an IPv6 address`);
    if (loopback.length > 0 || unreachable.length === given.length) return [...loopback, ...unreachable, ...risks];
    const notices = complainOf(unreachable, {
      severity: 'notice',
      title: 'pods do not reach one of the nameservers',
      fix: 'write the IPv4 nameservers first into /etc/resolv.conf. Each query to the other one fails and is repeated',
    });
    return [...notices, ...risks];
  },
});

export const searchDomainWildcard = defineMachineRule({
  code: 'search-domain-wildcard',
  onMembers: { breaks: [] },
  severity: 'warning',
  title: 'a search domain of the machine answers every name',
  why: 'pods try the search domains of their node first. Their connections to outside names then go to the wrong server',
  fix: "remove the domain from the machine's search list, or name a file without it in kubelet.config.resolvConf of the node",
  judgeMachine: ({ node, preflight: { wildcardDomains = [] } }, { kubeletSettings }) =>
    kubeletSettings?.(node.name)['resolvConf'] === undefined
      ? wildcardDomains.map((domain) => `a random name below ${domain} has an address`)
      : [],
});

const LOOPBACK = '127.0.0.1';

export const endpointNameTaken = defineMachineRule({
  code: 'endpoint-name-taken',
  onMembers: { breaks: ['network'] },
  severity: 'error',
  title: 'the name of the API endpoint has another address',
  why: 'on every node it must lead to the node\'s own proxy. Another line in /etc/hosts takes precedence, and without "files" the whole file is ignored',
  fix: 'remove the line from /etc/hosts, and write "files" first in the line "hosts" of /etc/nsswitch.conf',
  judgeMachine: ({ host: { files }, preflight: { hostsSources } }, { wide: { endpoint } }) => {
    const file = files[HOSTS_FILE];
    const lines = file?.type === 'file' ? (file.text ?? '').split('\n') : [];
    const elsewhere = lines.filter((line) => {
      const [address = '', ...names] = (line.split('#')[0] ?? '').split(/\s+/).filter((word) => word !== '');
      return address !== LOOPBACK && names.includes(endpoint.host);
    });
    const isFilesLate =
      hostsSources.length > 0 &&
      (hostsSources.includes('files') ? hostsSources.indexOf('files') > positionOf(hostsSources, 'dns') : true);
    return [
      ...elsewhere.map((line) => `${HOSTS_FILE}: ${line}`),
      ...(isFilesLate ? [`/etc/nsswitch.conf: hosts: ${hostsSources.join(' ')}`] : []),
    ];
  },
});

function positionOf(sources: readonly string[], name: string): number {
  return sources.includes(name) ? sources.indexOf(name) : sources.length;
}

/** cloud-init uses the last line. With `localhost`, it changes only the line of 127.0.1.1. */
const REWRITES = /:\s*(true|template|yes|on|1)\s*(\s#.*)?$/i;

export const hostsFileRewritten = defineMachineRule({
  code: 'hosts-file-rewritten',
  onMembers: { breaks: [] },
  severity: 'warning',
  grades: "a notice where cloud-init has a template for the file: the plan adds the endpoint's name to it",
  title: 'cloud-init overwrites /etc/hosts at each boot',
  why: "after a reboot, the endpoint's name is missing and the node does not find the API",
  fix: 'add a line "127.0.0.1 ENDPOINT" to the template in /etc/cloud/templates, or set manage_etc_hosts: false in the user data of the instance',
  judgeMachine: ({ host: { files }, preflight: { cloudInitHosts } }) => {
    const evidence = cloudInitHosts.slice(-1).filter((line) => REWRITES.test(line.replaceAll(/['"]/g, '')));
    const template = CLOUD_HOSTS_TEMPLATES.find((path) => files[path]?.type === 'file');
    if (template === undefined || evidence.length === 0) return evidence;
    return [
      {
        severity: 'notice',
        evidence,
        title: "cloud-init overwrites /etc/hosts at each boot; the plan adds the endpoint's name to its template",
        fix: `nothing to do: see ${template} in the plan`,
      },
    ];
  },
});
