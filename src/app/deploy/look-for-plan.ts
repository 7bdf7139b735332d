import { moreCniArtifacts, optionalArtifacts } from '../../artifacts/artifact.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import { hostTraces } from '../../facts/join-state.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { PREFERRED_RUNC } from '../../facts/runtime-program.ts';
import { hostOf, type Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { parseReported } from '../../model/reported.ts';
import { toHostId, type SlotId } from '../../plan/plan.ts';
import { formerMachine } from '../../planners/changes/departures.ts';
import { hostsToUndo } from '../../planners/changes/sort-changes.ts';
import { isOnlyJoins } from '../../planners/deploy/only-joins.ts';
import {
  deployProbes,
  planDeploy,
  plansInit,
  type DeployAnswer,
  type DeployInput,
} from '../../planners/deploy/plan-deploy.ts';
import { removalProbes } from '../../planners/removal/remove-node.ts';
import { repairProbes } from '../../planners/repair/repair-content.ts';
import { preflightProbes } from '../../rules/preflight/preflight-rules.ts';
import { count } from '../../util/count.ts';
import { predictedArtifactRefs } from '../artifacts/planned-artifact-refs.ts';
import { allowedIn } from '../consents/consents.ts';
import { reinstalledOf } from '../consents/removal-consents.ts';
import { isMajorityBroken } from '../damage/diagnose-damage.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { judgeOf, operatorSecrets } from '../files/operator-secrets.ts';
import type { Fleet, FormerMachine, Reach } from '../fleet/fleet.ts';
import { concernedFleet } from '../look/concerned-fleet.ts';
import { observeBooted } from '../look/observe-booted.ts';
import { observeSettled, type SettleContext } from '../look/observe-settled.ts';
import { observeStarted } from '../look/observe-started.ts';
import { refuseDisputed } from '../refusals/refuse-disputed.ts';
import { creatorProbes, refuseForeignCluster } from '../refusals/refuse-foreign-cluster.ts';
import { publishedFor, type ArtifactSource } from '../releases/artifact-source.ts';
import type { PlanContext } from './plan-context.ts';
import { changedIn, restoringIn } from './plan-mode.ts';
import { COMPANY_CA_SLOTS } from '../../planners/nodes/company-ca.ts';
import { companyCaSecrets } from '../files/company-ca-key.ts';

/** The result of one look at the machines. */
export interface Look {
  /** Everything that the planners need. The digests of the artifacts are not known yet. */
  readonly input: DeployInput;
  /** Given if the nodes download their programs. */
  readonly published: ReturnType<typeof publishedFor> | undefined;
  /** The user's secrets, by their slots. */
  readonly secrets: ReadonlyMap<SlotId, Uint8Array>;
  /** Machines of the file that were looked at. */
  readonly looked: Fleet;
  /** The same, with the machines of nodes that leave. */
  readonly fleet: Fleet;
}

type BeforeLook = Omit<Look, 'input'> & { readonly input: Omit<DeployInput, 'snapshot'> };

/**
 * Looks at the machines that the change concerns.
 * Throws `locked`, and `refused` if they belong to different clusters or to one that kubewright did not create.
 */
export async function firstLook(
  { cluster, desired }: LoadedCluster,
  source: ArtifactSource,
  context: PlanContext,
): Promise<Look> {
  const { purpose, mode } = context;
  const restoring = restoringIn(mode);
  const { release, artifacts, published } = ofSource(cluster, source);
  const secrets = new Map([...operatorSecrets(cluster), ...restoring.secrets]);
  const input = {
    cluster,
    desired,
    artifacts,
    release,
    isContent: judgeOf(secrets),
    dead: new Set(context.dead),
    until: context.until,
    allowed: allowedIn(purpose),
    reinstalled: purpose.kind === 'run' ? reinstalledOf(purpose.consents) : undefined,
    restoration: restoring.restoration,
  };
  const looked = concernedFleet(cluster, context.fleet, changedIn(mode));
  context.onProgress(`inspecting ${count(looked.size, 'machine')}`);
  return lookAgain({ input, published, secrets, looked, fleet: looked }, context);
}

export function ofSource({ wide }: Cluster, source: ArtifactSource) {
  const { release, names } = source;
  // Old bundles lack the optional artifacts. Only the first look shows whether the cluster needs them.
  const artifacts = predictedArtifactRefs(release, [...names, ...optionalArtifacts, ...moreCniArtifacts]);
  return { release, artifacts, published: wide.pull && publishedFor(source, wide.pull) };
}

/** The same look for a source that needs the same facts. */
export function withSource(look: Look, source: ArtifactSource): Look {
  const { published, ...rest } = ofSource(look.input.cluster, source);
  return { ...look, published, input: { ...look.input, ...rest } };
}

/** What a plan asks every machine. */
export function planProbes(input: BeforeLook['input']): readonly ProbeRequest[] {
  const probes = [...deployProbes(input), ...preflightProbes, ...creatorProbes, ...repairProbes];
  if (input.cluster.wide.runtimeVersions?.runc !== undefined)
    probes.push({ probe: 'file', path: PREFERRED_RUNC, text: false });
  return probes;
}

/** Looks at the same machines. If the change turns out to concern others too, looks at all. */
export async function lookAgain(before: BeforeLook, context: PlanContext): Promise<Look> {
  const { input, looked, fleet } = before;
  const { cluster } = input;
  const probes = planProbes(input);
  const isBroken = async (snapshot: Snapshot): Promise<boolean> =>
    context.diagnosis !== undefined ||
    isMajorityBroken({ snapshot, release: input.release }, { cluster, fleet: looked, signal: context.signal });
  const looking = { ...context, fleet: looked, controlPlanes: controlPlaneIds(cluster.nodes), isBroken };
  const machines = cluster.nodes.map((node) => ({ ...node, address: node.address.openFor(node.name) }));
  const seen = await observeBooted(machines, () => observeStarted(probes, looking), looking);
  if (concernsOthers(before, seen, context))
    return lookAgain({ ...before, looked: context.fleet, fleet: context.fleet }, context);
  refuseDisputed(cluster.nodes, seen);
  const { snapshot, restoration } = await restoringIn(context.mode).judge(seen);
  refuseForeignCluster(cluster.nodes, snapshot);
  const whole = await withLeavingMachines(cluster, snapshot, { ...context, fleet, probes });
  const needsCaKey =
    cluster.wide.companyCa !== undefined &&
    restoration === undefined &&
    !before.secrets.has(COMPANY_CA_SLOTS.key.slot) &&
    plansInit({ cluster, snapshot });
  const ofCa = needsCaKey ? companyCaSecrets(cluster, { withIssuers: false, onProgress: context.onProgress }) : [];
  return {
    ...before,
    secrets: new Map([...before.secrets, ...ofCa]),
    input: { ...input, restoration, snapshot: whole.snapshot, aside: new Set(notLookedAt(cluster, looked)) },
    fleet: whole.fleet,
  };
}

/** After a look at only some machines, this may run the planner: only a plan shows whether others have work too. */
function concernsOthers({ input, looked }: BeforeLook, snapshot: Snapshot, { fleet, mode }: PlanContext): boolean {
  const changed = changedIn(mode) ?? new Set();
  return (
    looked !== fleet &&
    !isEnough(input.cluster, { looked, changed, snapshot }, () => planDeploy({ ...input, snapshot, aside: new Set() }))
  );
}

/** Nodes of the file that were not inspected. */
function notLookedAt({ nodes }: Pick<Cluster, 'nodes'>, looked: Fleet): readonly string[] {
  return nodes.flatMap(({ name }) => (looked.has(toHostId(name)) ? [] : [name]));
}

/** A look at a part of the fleet, because only `changed` nodes are said to change. */
interface PartialLook {
  readonly looked: Fleet;
  readonly changed: ReadonlySet<string>;
  readonly snapshot: Snapshot;
}

/**
 * Whether the other nodes of the file need no steps, as far as the cluster shows it.
 * They must be nodes already, and the file must have no other changes. `answer`: the plan for all nodes of the file.
 */
function isEnough(
  cluster: Pick<Cluster, 'nodes'>,
  { looked, changed, snapshot }: PartialLook,
  answer: () => DeployAnswer,
): boolean {
  const seen = snapshot.cluster;
  return (
    seen.state === 'known' &&
    notLookedAt(cluster, looked).every((name) => name in seen.value.nodes) &&
    isOnlyJoins(answer(), changed)
  );
}

/**
 * Nodes of the cluster that are not in the file, or whose name the file gives to a bare machine.
 * Leaves out addresses that a node of the file has, and workers that others have joined.
 */
function leavingMachines(file: Pick<Cluster, 'nodes' | 'otherWorkers'>, snapshot: Snapshot): readonly FormerMachine[] {
  const [{ nodes }, { cluster }] = [file, snapshot];
  if (cluster.state !== 'known') return [];
  const isBare = (name: string): boolean => {
    const host = hostOf(snapshot, toHostId(name));
    return hostTraces({ read: (key) => key.pick({ host, cluster }) }) === 'none';
  };
  const names = new Set<string>(nodes.map(({ name }) => name));
  const taken = new Set(nodes.map(({ name, address }) => address.openFor(name)));
  const others = new Set(otherWorkersOf(cluster.value, file).map(({ name }) => name));
  return Object.values(cluster.value.nodes).flatMap(({ name, internalIPs }) => {
    const address = parseReported('address', internalIPs[0]);
    if (address === undefined || taken.has(address) || others.has(name)) return [];
    if (names.has(name)) return isBare(name) ? [{ name: formerMachine(name), address }] : [];
    return [{ name, address }];
  });
}

interface Seen {
  readonly snapshot: Snapshot;
  /** Includes the machines of nodes that leave. */
  readonly fleet: Fleet;
}

/** Looks again at machines of the file whose nodes leave and join again. */
async function withMachinesToUndo(
  cluster: Pick<Cluster, 'nodes'>,
  snapshot: Snapshot,
  { probes, ...context }: LeavingContext,
): Promise<Snapshot> {
  const again: Fleet = new Map(
    hostsToUndo(cluster, snapshot).flatMap((hostId) => {
      const host = context.fleet.get(hostId);
      return host === undefined ? [] : [[hostId, host] as const];
    }),
  );
  if (again.size === 0) return snapshot;
  const { hosts } = await observeSettled([...probes, ...removalProbes], {
    ...context,
    fleet: again,
    controlPlanes: [],
  });
  return { ...snapshot, hosts: { ...snapshot.hosts, ...hosts } };
}

interface LeavingContext extends SettleContext {
  readonly reach?: Reach | undefined;
  /** Questions to the machines of the file. Nodes that join again get more of them. */
  readonly probes: readonly ProbeRequest[];
}

/** Also looks at the machines of nodes that leave, because kubewright must remove their pods, data and files. */
async function withLeavingMachines(
  cluster: Pick<Cluster, 'nodes'>,
  first: Snapshot,
  context: LeavingContext,
): Promise<Seen> {
  const { fleet, reach } = context;
  const snapshot = await withMachinesToUndo(cluster, first, context);
  const machines = leavingMachines(cluster, snapshot);
  const inFleet = machines.flatMap(({ name }) => {
    const host = fleet.get(toHostId(name));
    return host === undefined ? [] : [[toHostId(name), host] as const];
  });
  const unreached = machines.filter(({ name }) => !fleet.has(toHostId(name)));
  const others: Fleet = new Map([
    ...inFleet,
    ...(reach === undefined || unreached.length === 0 ? [] : reach(unreached)),
  ]);
  if (others.size === 0) return { snapshot, fleet };
  const { hosts } = await observeSettled(
    [...removalProbes, ...context.probes.filter(({ probe }) => probe === 'machine')],
    { ...context, fleet: others, controlPlanes: [] },
  );
  return { snapshot: { ...snapshot, hosts: { ...snapshot.hosts, ...hosts } }, fleet: new Map([...fleet, ...others]) };
}
