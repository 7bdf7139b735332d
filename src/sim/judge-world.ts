import { TOKEN_DESCRIPTION } from '../actions/kinds/tokens.ts';
import { observeFleet } from '../app/look/observe-fleet.ts';
import { partListsOf } from '../app/look/part-lists-of.ts';
import { controlPlaneIds } from '../facts/decisions/control-plane-authorities.ts';
import { DEPARTED_NODES } from '../facts/departed-nodes.ts';
import { KEPT_SETTINGS } from '../facts/kept-settings.ts';
import { KUBELET_ADDRESSES } from '../facts/kubelet-addresses.ts';
import { BOOTSTRAP_KUBELET_CONF, manifestPath, SUPER_ADMIN_CONF } from '../facts/kubernetes-paths.ts';
import type { Snapshot } from '../facts/snapshot.ts';
import { roles, type Cluster } from '../model/cluster.ts';
import { KUBELET_FILTER } from '../model/kubelet-filter.ts';
import { unknown } from '../plan/fact.ts';
import { kubeletCertificate } from '../rules/kubelet/certificates.ts';
import { sharedConfig } from '../rules/control-plane/control-planes.ts';
import { apiEndpoints } from '../rules/control-plane/endpoint.ts';
import { etcdHealth } from '../rules/etcd/etcd.ts';
import { expectedOf, type ExpectedCluster, type ExpectedNode } from '../rules/verify/expected-cluster.ts';
import { nodeReady, nodeSet } from '../rules/kubelet/nodes.ts';
import { identityRules, verifyProbes } from '../rules/verify/verify-rules.ts';
import { INIT_MARK, JOIN_MARK } from '../shell/remote-paths.ts';
import { SimOperator } from './sim-operator.ts';
import type { SimWorld } from './sim-world.ts';

/** Files that contain other nodes by design: the proxy's upstreams, and the members that etcd joins. */
const OF_ALL_MEMBERS: ReadonlySet<string> = new Set([
  '/etc/kubewright/api-proxy.cfg',
  manifestPath('etcd'),
  KUBELET_FILTER,
]);

/** Lists everything that is wrong in the world after a complete deployment. */
export async function judgeWorld(world: SimWorld, cluster: Cluster): Promise<readonly string[]> {
  const expected = expectedOf(cluster);
  const findings = await verifyWorld(world, cluster);
  return [
    ...world.violations,
    ...judgeDeeds(world, expected),
    ...judgeRemains(world),
    ...findings,
    ...judgeBytes(world, expected),
  ];
}

/** What `verify` finds, as far as that needs no pods. */
export async function verifyWorld(world: SimWorld, cluster: Cluster): Promise<readonly string[]> {
  const expected = expectedOf(cluster);
  const { fleet } = new SimOperator(world);
  const snapshot = await world.clock.drive(
    observeFleet(
      fleet,
      roles.flatMap((role) => verifyProbes({ role })),
      { signal: new AbortController().signal, controlPlanes: controlPlaneIds(expected.nodes) },
    ),
  );
  return judgeRules(expected, snapshot, cluster);
}

/**
 * Checks that single actions happened at most once: init in the whole cluster, and for each other node its join and its
 * etcd member. A join that died at its very end still counts as complete.
 */
function judgeDeeds({ deeds, cluster }: SimWorld, { nodes }: ExpectedCluster): readonly string[] {
  const count = (what: string, node?: string): number =>
    deeds.filter((deed) => deed.what === what && (node === undefined || deed.node === node)).length;
  const [init] = deeds.flatMap(({ what, node }) => (what === 'init' ? [node] : []));
  return [
    ...(count('init') === 1 ? [] : [`init succeeded ${count('init')} times`]),
    ...nodes.flatMap(({ name, role }) => {
      // A node that left may join again.
      const most = (name === init ? 0 : 1) + count('node deleted', name);
      const added = count('member added', name) + (name === init ? 1 : 0);
      const members = role === 'control-plane' ? 1 : 0;
      return [
        ...(count('join', name) <= most ? [] : [`${name} joined ${count('join', name)} times`]),
        ...(added - count('member removed', name) === members
          ? []
          : [`members of ${name}: added ${added}, removed ${count('member removed', name)}`]),
      ];
    }),
    ...(cluster?.members.length === nodes.filter(({ role }) => role === 'control-plane').length
      ? []
      : [`etcd has ${cluster?.members.length} members`]),
  ];
}

function judgeRemains({ machines, cluster }: SimWorld): readonly string[] {
  const left = [INIT_MARK, JOIN_MARK, SUPER_ADMIN_CONF, BOOTSTRAP_KUBELET_CONF];
  return [
    ...(cluster?.tokens ?? [])
      .filter(({ description }) => description === TOKEN_DESCRIPTION)
      .map(({ id }) => `token ${id} is not revoked`),
    ...[...machines.values()].flatMap((machine) =>
      left.filter((path) => machine.has(path)).map((path) => `${path} is left on ${machine.name}`),
    ),
  ];
}

/** Applies the rules of `verify` that need neither pods nor a network. They read nothing that a planner made. */
function judgeRules(expected: ExpectedCluster, snapshot: Snapshot, { wide }: Cluster): readonly string[] {
  const parts = partListsOf({ wide }, snapshot);
  const podView = unknown('there are no pods here');
  const input = { expected, parts, settings: [], snapshot, reach: {}, podView, now: new Date() };
  const rules = [
    ...identityRules,
    kubeletCertificate,
    sharedConfig,
    etcdHealth,
    nodeSet,
    apiEndpoints,
    ...(parts.network.owner === 'user' ? [] : [nodeReady]),
  ];
  return rules.flatMap((rule) => {
    const { findings, unknown: unseen } = rule.check(input);
    return [
      ...findings.map(({ code, node, evidence }) => `${code} ${node ?? ''}: ${evidence.join('; ')}`),
      ...unseen.map(({ what, why, node }) => `${node ?? ''} ${what}: ${why}`),
    ];
  });
}

/**
 * Finds names and addresses of nodes in shared objects and in files of other nodes.
 * It skips the lists that contain nodes by design, such as the kubelets' addresses.
 */
function judgeBytes({ machines, cluster }: SimWorld, { nodes }: ExpectedCluster): readonly string[] {
  const shared = Object.entries(cluster?.configMaps ?? {})
    .filter(
      ([name]) =>
        ![KUBELET_ADDRESSES, DEPARTED_NODES, KEPT_SETTINGS].some((list) => name === `${list.namespace}/${list.name}`),
    )
    .map(([name, data]) => [name, Object.values(data).join('\n')] as const);
  const carries = (text: string, { name, address }: ExpectedNode): boolean =>
    holdsWord(text, name) || holdsWord(text, address);
  return [
    ...shared.flatMap(([map, text]) =>
      nodes.filter((node) => carries(text, node)).map(({ name }) => `ConfigMap ${map} holds a value of ${name}`),
    ),
    ...[...machines.values()].flatMap((machine) =>
      machine
        .paths('/')
        .filter((path) => !OF_ALL_MEMBERS.has(path))
        .flatMap((path) =>
          nodes
            .filter((node) => node.name !== machine.name && carries(machine.text(path), node))
            .map(({ name }) => `${path} on ${machine.name} holds a value of ${name}`),
        ),
    ),
  ];
}

function holdsWord(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (!/[\w.-]/.test(text.charAt(at - 1)) && !/[\w-]/.test(text.charAt(at + word.length))) return true;
  }
  return false;
}
