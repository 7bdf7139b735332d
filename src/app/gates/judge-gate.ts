import type { GateVerdict } from '../../engine/ports.ts';
import type { EtcdMemberFact, NodeFact } from '../../facts/cluster-facts.ts';
import { memberDifferences, type MemberList } from '../../facts/decisions/member-differences.ts';
import { whyAlive } from '../../facts/decisions/node-death.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { sectionsOf } from '../../facts/observe/sections.ts';
import { parseEtcdMembers } from '../../facts/probes/etcd-members.ts';
import type { Question } from '../../facts/question.ts';
import { MEMBER_LIST_SCRIPT } from '../../facts/upgrade/member-list.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Gate } from '../../planners/board/step-types.ts';
import { controlPlanesOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { NOT_RUNNING } from '../../rules/control-plane/node-identity.ts';
import { identityFindings, identityProbes } from '../../rules/verify/verify-rules.ts';
import { count } from '../../util/count.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { readinessOf } from '../look/api-readiness.ts';
import type { ClusterReader } from '../look/cluster-reader.ts';
import { observeHost } from '../look/observe-fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { encryptionVerdict } from './encryption-verdict.ts';
import { joinableVerdict } from './joinable-verdict.ts';
import { judgeConditions } from './judge-conditions.ts';
import { removableVerdict, sparedVerdict } from './quorum-verdicts.ts';
import { readyVerdict } from './ready-verdict.ts';
import { changeVerdict, limitVerdict } from './rollout-verdicts.ts';
import type { RolloutGroup } from '../../model/rollout.ts';

const closed = (why: string, details: readonly string[] = []): GateVerdict => ({
  open: false,
  why,
  details,
  mayOpen: true,
});

export interface GateWorld {
  readonly fleet: Fleet;
  /** Expected state of the nodes, if known. */
  readonly expected: ExpectedCluster | undefined;
  readonly reader: ClusterReader;
  /** The workers of the cluster file, with their limits. */
  readonly groups?: readonly RolloutGroup[] | undefined;
}

/** Checks a gate once, on fresh facts. */
export function judgeGate(gate: Gate, world: GateWorld, signal: AbortSignal): Promise<GateVerdict> {
  switch (gate.gate) {
    case 'identity':
      return judgeIdentity(gate.node, world, signal);
    case 'etcd-joinable':
      // etcd takes one learner at a time. Adding a member while another one is down may cost the quorum (etcd
      // documentation, runtime reconfiguration).
      return judgeEtcd(world, signal, (members) => joinableVerdict(members, world.expected?.nodes ?? []), gate.servers);
    case 'etcd-removable':
      return judgeEtcd(world, signal, (members) => removableVerdict(members, gate));
    case 'etcd-spared':
      return judgeEtcd(world, signal, (members) => sparedVerdict(members, gate));
    case 'etcd-agreed':
      return judgeAgreement(gate, world, signal);
    case 'conditions-hold':
      return judgeConditions(gate.conditions, world, signal);
    case 'change-works':
      return judgeNodes(world, signal, (nodes) => changeVerdict(gate, nodes));
    case 'limit-kept':
      return judgeNodes(world, signal, (nodes) => limitVerdict(gate, world.groups ?? [], nodes));
    case 'node-ready':
      return judgeNodes(world, signal, (nodes) => readyVerdict(gate.node, nodes[gate.node]));
    case 'rebooted':
      return judgeRebooted(gate, world.fleet, signal);
    case 'node-silent':
      return judgeSilent(gate.node, world, signal);
    case 'api-served-without':
      return judgeServedWithout(gate, world, signal);
    case 'encryption-in-use':
      return judgeEncryption(gate, world.fleet, signal);
  }
}

/** Ignores unreachable API servers. Waits for reachable ones that are not ready. */
async function judgeServedWithout(
  { node, others }: Extract<Gate, { gate: 'api-served-without' }>,
  { fleet }: GateWorld,
  signal: AbortSignal,
): Promise<GateVerdict> {
  const answers = await Promise.all(
    others.map(async (other) => ({
      ...other,
      state: await readinessOf(fleet.get(toHostId(other.node)), other.server, signal),
    })),
  );
  const waiting = answers
    .filter(({ state }) => state === 'not ready')
    .map((other) => `the API server of ${other.node} (${other.server}) is not ready`);
  if (waiting.length > 0)
    return closed(`without ${node}, too few API servers would be ready: ${waiting.join(', ')}`, waiting);
  return answers.some(({ state }) => state === 'ready')
    ? { open: true }
    : closed(
        `without ${node}, no API server would be ready: ${others.map((other) => other.node).join(', ')} did not answer`,
      );
}

async function judgeEncryption(
  gate: Extract<Gate, { gate: 'encryption-in-use' }>,
  fleet: Fleet,
  signal: AbortSignal,
): Promise<GateVerdict> {
  const looks = gate.nodes.map(async (node) => {
    const host = fleet.get(toHostId(node));
    const facts =
      host === undefined
        ? unknown(`${node} is not in the fleet`)
        : await observeHost(host, [{ probe: 'encryption' }], signal);
    return { node, facts };
  });
  return encryptionVerdict(await Promise.all(looks), gate.keys);
}

async function judgeRebooted(
  gate: Extract<Gate, { gate: 'rebooted' }>,
  fleet: Fleet,
  signal: AbortSignal,
): Promise<GateVerdict> {
  const host = fleet.get(toHostId(gate.node));
  return host === undefined
    ? closed(`${gate.node} is not in the fleet`)
    : rebootedVerdict(gate, await observeHost(host, [{ probe: 'reboot' }], signal));
}

async function judgeNodes(
  { reader }: GateWorld,
  signal: AbortSignal,
  verdict: (nodes: Readonly<Record<string, NodeFact>>) => GateVerdict,
): Promise<GateVerdict> {
  const seen = await reader.read(signal);
  return seen.state === 'known' ? verdict(seen.value.nodes) : closed(seen.why);
}

async function judgeSilent(node: string, { reader }: GateWorld, signal: AbortSignal): Promise<GateVerdict> {
  const seen = await reader.read(signal);
  if (seen.state !== 'known') return closed(seen.why);
  const alive = whyAlive(seen.value, node);
  return alive === undefined ? { open: true } : closed(`${node} is not known to be dead: ${alive}`);
}

async function judgeEtcd(
  { reader }: GateWorld,
  signal: AbortSignal,
  verdict: (members: readonly EtcdMemberFact[]) => GateVerdict,
  servers?: readonly string[],
): Promise<GateVerdict> {
  const members = await reader.members(signal, servers);
  return members.state === 'known' ? verdict(members.value) : closed(`etcd: ${members.why}`);
}

async function judgeIdentity(
  node: string,
  { fleet, expected, reader }: GateWorld,
  signal: AbortSignal,
): Promise<GateVerdict> {
  const host = fleet.get(toHostId(node));
  const target = expected?.nodes.find(({ name }) => name === node);
  if (host === undefined || expected === undefined || target === undefined)
    return closed(`${node} is not in the fleet`);
  const [facts, seen] = await Promise.all([observeHost(host, identityProbes(target), signal), reader.read(signal)]);
  if (facts.state === 'known' && !facts.value.processes.some(({ name }) => name === 'kubelet'))
    return closed(`the kubelet does not run on ${node}`, [`read journalctl -u kubelet on ${node}`]);
  const { findings, unknown } = identityFindings(node, {
    expected,
    snapshot: { hosts: { [toHostId(node)]: facts }, cluster: seen },
  });
  if (findings.length + unknown.length === 0) return { open: true };
  const details = [
    ...findings.flatMap(({ title, evidence, fix }) => [title, ...evidence.map((line) => `  ${line}`), `  fix: ${fix}`]),
    ...unknown.map(({ what, why }) => `${what} could not be checked: ${why}`),
  ];
  if (findings.length === 0)
    return closed(
      `the identity of ${node} could not be checked: ${[...new Set(unknown.map(({ why }) => why))].join('; ')}`,
      details,
    );
  // A component that restarts has no identity for a moment.
  const evidence = findings.flatMap((finding) => finding.evidence);
  if (evidence.every((line) => line.endsWith(NOT_RUNNING)))
    return closed(`${evidence.join(' and ')} on ${node}`, details);
  // Most findings go away by themselves soon after a join, so the line has only the facts. The details judge them.
  const [first = '', ...others] = evidence;
  const more = others.length === 0 ? '' : `, and ${count(others.length, 'other problem')}`;
  return closed(`${node} has not passed its checks yet: ${first}${more}`, details);
}

const MEMBER_LIST: Question<Fact<readonly EtcdMemberFact[]>> = {
  id: 'member-list',
  script: MEMBER_LIST_SCRIPT,
  parse: (answer) => parseEtcdMembers(sectionsOf(answer)),
  timeoutMs: 15_000,
};

/**
 * Compares the member lists of control planes. Ignores members that do not answer,
 * because the gate for the quorum judges these.
 */
async function judgeAgreement(
  { nodes, registered }: Extract<Gate, { gate: 'etcd-agreed' }>,
  { fleet, expected }: { readonly fleet: Fleet; readonly expected: ExpectedCluster | undefined },
  signal: AbortSignal,
): Promise<GateVerdict> {
  const ask = async (node: string): Promise<readonly MemberList[]> => {
    const host = fleet.get(toHostId(node));
    const members =
      host && (await askNode(host, MEMBER_LIST, signal).catch((error: unknown) => unseenFact(error, signal)));
    return members?.state === 'known' ? [{ node, members: members.value }] : [];
  };
  const lists = (await Promise.all(nodes.map(ask))).flat();
  if (lists.length === 0)
    return { open: false, why: `etcd does not list its members on ${nodes.join(', ')}`, details: [], mayOpen: true };
  const [first, ...others] = memberDifferences(lists, [
    ...controlPlanesOf({ nodes: expected?.nodes ?? [] }),
    ...registered.map((name) => ({ name })),
  ]);
  if (first === undefined) return { open: true };
  const fix =
    'fix: compare etcdctl member list on all control planes. Remove a member without a node with etcdctl member remove ID';
  return { open: false, why: `the etcd members disagree: ${first}`, details: [...others, fix], mayOpen: true };
}

const ASK_REBOOTED_AGAIN_MS = 2000;

/**
 * Whether a machine is back from its reboot. It must be the same machine,
 * because its address may have gone to another one meanwhile.
 */
function rebootedVerdict(
  { node, bootId, machineId, isOptional }: Extract<Gate, { gate: 'rebooted' }>,
  host: Fact<HostFacts>,
): GateVerdict {
  const closed = (why: string, ...details: readonly string[]): GateVerdict => ({
    open: false,
    why,
    details,
    mayOpen: true,
    againMs: ASK_REBOOTED_AGAIN_MS,
  });
  const stays = `${node} stays cordoned, and no further node has its turn. When it is back, run the command again`;
  if (host.state !== 'known')
    return closed(`${node} has not come back from its reboot`, host.why, `look at its console. ${stays}`);
  const { identity, platform, reboot } = host.value;
  if (identity.machineId !== machineId)
    return {
      open: false,
      why: `the machine at the address of ${node} has another machine ID than before the reboot`,
      details: [stays],
      hint: `find out which machine has the address of ${node}, and start the right one`,
      mayOpen: false,
    };
  if (
    platform.bootId !== bootId ||
    (isOptional === true && reboot?.isRebooting === false && reboot.reasons.length === 0)
  )
    return { open: true };
  return closed(
    `${node} has not started to reboot`,
    'systemd-inhibit --list on the node shows programs that prevent one',
    stays,
  );
}
