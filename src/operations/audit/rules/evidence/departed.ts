import { hostOfServer, isAddress, isNeutralHost } from '../../../../facts/machine/addresses.ts';
import { valueOf } from '../../../../facts/machine/components.ts';
import { KUBEADM } from '../../../../facts/shared-names.ts';
import type { ClusterView } from '../../facts/cluster-view.ts';
import { componentOn, seenMachines, type Present } from './machine.ts';
import { listAt } from './shared-documents.ts';

/** Machines that left the cluster, by address or name, each with the place that still names it. */
export type Departed = ReadonlyMap<string, string>;

/** A host, and the place that names it. */
interface Mention {
  readonly host: string;
  readonly source: string;
}

/**
 * Finds hosts that lists of members, upstreams or pods name, and that are no machine of the cluster.
 * The address of a load balancer is never in these lists, so it is not mistaken for a removed machine.
 */
export function departedOf(view: Present): Departed {
  const departed = new Map<string, string>();
  const addresses = [...upstreams(view), ...etcdMembers(view), ...pods(view)].filter(
    ({ host }) => isAddress(host) && !isNeutralHost(host) && !isPresent(host, view),
  );
  for (const { host, source } of [...addresses, ...namesOfPods(view)])
    if (!departed.has(host)) departed.set(host, source);
  return departed;
}

/** Reads only load balancers that lead to a machine of this cluster. */
function upstreams(view: Present): readonly Mention[] {
  return seenMachines(view).flatMap(({ name, facts }) =>
    facts.balancers
      .filter((balancer) => balancer.upstreams.some(({ text }) => isPresent(hostOfServer(text), view)))
      .flatMap((balancer) =>
        balancer.upstreams.map(({ text }) => ({
          host: hostOfServer(text),
          source: `an upstream in ${balancer.path} of ${name}`,
        })),
      ),
  );
}

/** Returns nothing if the members of etcd are unknown, because any of these hosts could be one. */
function etcdMembers(view: Present): readonly Mention[] {
  if (view.members === undefined) return [];
  const ofMachines = view.machines.flatMap((machine) => [
    ...(valueOf(componentOn(machine, 'kube-apiserver'), 'etcd-servers') ?? '')
      .split(',')
      .map((url) => ({ host: hostOfServer(url), source: `--etcd-servers of ${machine.name}` })),
    ...initialCluster(valueOf(componentOn(machine, 'etcd'), 'initial-cluster')).map(({ url }) => ({
      host: hostOfServer(url),
      source: `the initial cluster of etcd on ${machine.name}`,
    })),
  ]);
  const ofKubeadm = listAt(view, KUBEADM, 'etcd.external.endpoints').map(({ value, path }) => ({
    host: hostOfServer(value),
    source: `${path} of kubeadm-config`,
  }));
  return [...ofMachines, ...ofKubeadm];
}

/** Pods on nodes that no longer exist. */
function orphans({ cluster }: Present): ClusterView['pods'] {
  return (cluster?.pods ?? []).filter(({ node }) => node !== '' && cluster?.nodes[node] === undefined);
}

function pods(view: Present): readonly Mention[] {
  return orphans(view).map(({ name, hostIP }) => ({ host: hostIP, source: `pod ${name}` }));
}

function namesOfPods(view: Present): readonly Mention[] {
  return orphans(view).map(({ name, node }) => ({ host: node, source: `pod ${name}` }));
}

/** Members of `--initial-cluster`. */
export function initialCluster(value: string | undefined): readonly { readonly name: string; readonly url: string }[] {
  return (value ?? '').split(',').flatMap((entry) => {
    const at = entry.indexOf('=');
    return at === -1 ? [] : [{ name: entry.slice(0, at), url: entry.slice(at + 1) }];
  });
}

function isPresent(address: string, { machines, members, cluster }: Present): boolean {
  // If the cluster was not seen, any host may belong to it.
  if (cluster === undefined) return true;
  const ofMembers = (members ?? []).flatMap(({ peerURLs, clientURLs }) =>
    [...peerURLs, ...clientURLs].map(hostOfServer),
  );
  return (
    ofMembers.includes(address) ||
    machines.some(({ addresses, node }) => addresses.includes(address) || node?.internalIPs.includes(address) === true)
  );
}
