import { memberDifferences } from '../../facts/decisions/member-differences.ts';
import { standingOf } from '../../facts/standing.ts';
import type { ApiClient, ApiUse } from '../../facts/upgrade/upgrade-facts.ts';
import { minorsBetween } from '../../model/kubernetes-version.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import { complainOf, type Verdict } from '../rule.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import type { ManualFlagFact, PreflightView, UpgradeInput } from '../preflight/preflight-input.ts';
import { definePreflightRule } from '../preflight/preflight-rule.ts';

export const clusterUnhealthy = definePreflightRule({
  code: 'cluster-unhealthy',
  severity: 'notice',
  title: 'the running cluster is not healthy',
  why: 'control planes can join only while every etcd member votes and is healthy, so the run waits for that. kubeadm upgrades only while all control planes are Ready',
  fix: 'run kubectl get nodes and etcdctl endpoint health --cluster, repair what is down, then run the command again',
  judge: (view) => {
    const fresh = view.fresh;
    if (view.upgrade !== undefined) return [...sickMembers(view), ...sickNodes(view)];
    if (fresh.length === 0) return [];
    return [...(fresh.some(({ node }) => node.role === 'control-plane') ? sickMembers(view) : []), ...sickNodes(view)];
  },
});

/** Judges only nodes that have joined, because kubewright repairs interrupted joins first. */
function sickMembers({ nodes, snapshot }: PreflightView): readonly Verdict[] {
  if (snapshot.cluster.state !== 'known') return [];
  const { etcdMembers } = snapshot.cluster.value;
  if (etcdMembers.state !== 'known') return [{ what: 'etcd members', why: etcdMembers.why }];
  const joined = new Set(nodes.filter((node) => standingOf(node, snapshot) !== 'new').map(({ name }) => name));
  const sick = etcdMembers.value.filter(
    ({ name, isHealthy, isLearner }) => joined.has(name) && !isHealthy && !isLearner,
  );
  return sick.map(({ name }) => ({
    node: name,
    evidence: [`its etcd member is not healthy, and there are ${etcdMembers.value.length} members`],
  }));
}

function sickNodes({ snapshot }: PreflightView): readonly Verdict[] {
  if (snapshot.cluster.state !== 'known') return [];
  const sick = Object.values(snapshot.cluster.value.nodes).filter(({ isReady }) => !isReady);
  return sick.map(({ name }) => ({
    node: name,
    title: 'the node is not Ready',
    evidence: ['its condition Ready is not True'],
  }));
}

export const etcdMembersDiffer = definePreflightRule({
  code: 'etcd-members-differ',
  severity: 'error',
  title: 'the etcd members disagree with each other or with the nodes',
  why: 'an upgrade restarts every member. If they count different voters, or voters that do not exist, etcd can lose its quorum',
  fix: 'compare etcdctl member list on all control planes. Remove a member without a node with etcdctl member remove ID. If the list of one control plane differs, remove that node and add it again before you raise the version',
  judge: ({ upgrade, nodes, snapshot: { cluster } }) => {
    const asked = Object.entries(upgrade?.facts ?? {}).flatMap(([node, fact]) =>
      fact.state === 'known' && fact.value.controlPlane !== undefined
        ? [{ node, members: fact.value.controlPlane.members }]
        : [],
    );
    const lists = asked.flatMap(({ node, members }) =>
      members.state === 'known' ? [{ node, members: members.value }] : [],
    );
    // Control planes that leave are no longer in the file.
    const registered =
      cluster.state === 'known'
        ? Object.values(cluster.value.nodes).filter(({ isControlPlane }) => isControlPlane)
        : [];
    return [
      ...complainOf(memberDifferences(lists, [...controlPlanesOf({ nodes }), ...registered])),
      ...asked.flatMap(({ node, members }) =>
        members.state === 'known' ? [] : [{ node, what: 'which members its etcd lists', why: members.why }],
      ),
    ];
  },
});

export const removedApisUsed = definePreflightRule({
  code: 'removed-apis-used',
  severity: 'warning',
  title: 'clients use APIs that the new release no longer serves',
  why: 'after the upgrade, their requests fail. API servers remember requests since their last start, so some of these clients may be gone',
  fix: 'change these clients to a newer version of the API. To find their objects, run kubectl get with the resource that is shown',
  judge: ({ upgrade }: PreflightView) =>
    upgrade === undefined ? [] : [...complainOf(usesOf(upgrade)), ...unseen(upgrade)],
});

type Server = readonly [
  node: string,
  seen: NonNullable<Extract<UpgradeInput['facts'][string], { state: 'known' }>['value']['controlPlane']>,
];

const serversOf = ({ facts }: UpgradeInput): readonly Server[] =>
  Object.entries(facts).flatMap(([node, fact]) =>
    fact.state === 'known' && fact.value.controlPlane !== undefined ? [[node, fact.value.controlPlane] as const] : [],
  );

function usesOf(upgrade: UpgradeInput): readonly string[] {
  const servers = serversOf(upgrade).map(([, seen]) => seen);
  return removedApiLines(servers, upgrade);
}

type Versions = Pick<UpgradeInput, 'from' | 'to'>;

/** One line for each API in use that a release on the way removes, with its clients. */
export function removedApiLines(servers: readonly ApiUse[], upgrade: Versions): readonly string[] {
  const requested = servers.flatMap(({ requested: apis }) =>
    apis.state === 'known' ? apis.value.filter(({ removedIn }) => isRemoved(removedIn, upgrade)) : [],
  );
  const clients = servers.flatMap(({ clients: found }) => (found.state === 'known' ? found.value : []));
  const apis = [...new Set([...requested, ...clients].map(({ api }) => api))].toSorted(compareStrings);
  return apis.map((api) => `${api}: ${clientWords(clients.filter((client) => client.api === api))}`);
}

/** An API that an earlier release has removed is served no more. */
function isRemoved(removedIn: string, { from, to }: Versions): boolean {
  return minorsBetween(from, `${removedIn}.0`) > 0 && minorsBetween(`${removedIn}.0`, to) >= 0;
}

function clientWords(clients: readonly ApiClient[]): string {
  if (clients.length === 0) return 'requested, but no audit log names the client';
  const last = new Map<string, string>();
  for (const { user, agent, day } of clients.toSorted((a, b) => compareStrings(a.day, b.day)))
    last.set(`${user} with ${agent || 'an unnamed program'}`, day);
  return [...last].map(([client, day]) => `${client}, last on ${day}`).join('; ');
}

function unseen(upgrade: UpgradeInput): readonly Verdict[] {
  const to = upgrade.to.split('.').slice(0, 2).join('.');
  return [
    ...Object.entries(upgrade.facts).flatMap(([node, fact]): readonly Verdict[] =>
      fact.state === 'known' ? [] : [{ node, what: 'whether it is ready for the upgrade', why: fact.why }],
    ),
    ...serversOf(upgrade).flatMap(([node, { requested, clients }]): readonly Verdict[] => [
      ...(requested.state === 'known'
        ? []
        : [{ node, what: `whether clients use APIs that ${to} removes`, why: requested.why }]),
      ...(clients.state === 'known'
        ? []
        : [{ node, what: `which clients use APIs that ${to} removes`, why: clients.why }]),
    ]),
  ];
}

const KEYS = '--encryption-provider-config';
const isOfKeys = ({ word }: ManualFlagFact): boolean => word.startsWith(KEYS);

export const flagsDropped = definePreflightRule({
  code: 'flags-dropped',
  severity: 'warning',
  grades: `${KEYS} is an error, also without an upgrade: without its file, an API server cannot read the Secrets that it has encrypted`,
  title: 'the upgrade drops flags or settings that are not in the cluster file',
  why: 'somebody wrote them into the manifest of a static pod, or the configuration of a kubelet. kubeadm writes these files again without them',
  fix: 'write them into the cluster file, for that node or for all, and apply that first, or continue without them',
  judge: ({ upgrade, manualFlags = [] }) => {
    const nodes = [...new Set(manualFlags.map(({ node }) => node))];
    return nodes.flatMap((node): readonly Verdict[] => {
      const own = manualFlags.filter((flag) => flag.node === node);
      const [keys, others] = [own.filter(isOfKeys), upgrade === undefined ? [] : own.filter((flag) => !isOfKeys(flag))];
      return [
        ...(keys.length === 0
          ? []
          : [
              {
                ...({
                  node,
                  evidence: keys.map(wordsOf),
                  severity: 'error',
                  title: 'an API server encrypts Secrets with keys that are not in the cluster file',
                } as const),
                fix: 'decrypt the Secrets first: on every control plane, put identity first in the file that the flag names, restart the API servers, write all Secrets again, and remove the flag',
              },
            ]),
        ...(others.length === 0 ? [] : [{ node, evidence: others.map(wordsOf) }]),
      ];
    });
  },
});

const wordsOf = ({ program, word }: ManualFlagFact): string => `${program} ${word}`;
