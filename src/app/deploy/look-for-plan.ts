import { moreCniArtifacts, optionalArtifacts } from '../../artifacts/artifact.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { SlotId } from '../../plan/plan.ts';
import { deployProbes, planDeploy, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { preflightProbes } from '../../rules/preflight/preflight-rules.ts';
import { count } from '../../util/count.ts';
import { publishedFor, type ArtifactSource } from '../releases/artifact-source.ts';
import { predictedArtifactRefs } from '../artifacts/planned-artifact-refs.ts';
import { reinstalledOf } from '../consents/removal-consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { concernedFleet } from '../look/concerned-fleet.ts';
import { isEnough, notLookedAt } from '../look/concerned-machines.ts';
import { withLeavingMachines } from '../look/look-at-leaving.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { observeStarted } from '../look/observe-started.ts';
import { refuseDisputed } from '../refusals/refuse-disputed.ts';
import { NO_RESTORE } from './restoring.ts';
import { judgeOf, operatorSecrets } from '../files/operator-secrets.ts';
import type { PlanContext } from './plan-context.ts';
import { creatorProbes, refuseForeignCluster } from '../refusals/refuse-foreign-cluster.ts';
import { observeBooted } from '../look/observe-booted.ts';
import { repairProbes } from '../../planners/repair/plan-repairs.ts';
import { isMajorityBroken } from '../damage/diagnose-damage.ts';

/** The result of one look at the machines. */
export interface Look {
  /** Everything that the planners need. The digests of the artifacts are not known yet. */
  readonly input: Omit<DeployInput, 'aside'>;
  /** Nodes of the file that were not looked at. */
  readonly aside: ReadonlySet<string>;
  /** Given if the nodes download their programs. */
  readonly published: ReturnType<typeof publishedFor> | undefined;
  /** The user's secrets, by their slots. */
  readonly secrets: ReadonlyMap<SlotId, Uint8Array>;
  /** Machines of the file that were looked at. */
  readonly looked: Fleet;
  /** The same, with the machines of nodes that leave. */
  readonly fleet: Fleet;
}

type BeforeLook = Omit<Look, 'input' | 'aside'> & { readonly input: Omit<DeployInput, 'snapshot'> };

/**
 * Looks at the machines that the change concerns.
 * Throws `locked`, and `refused` if they belong to different clusters or to one that kubewright did not create.
 */
export async function firstLook(
  { cluster, desired }: LoadedCluster,
  source: ArtifactSource,
  context: PlanContext,
): Promise<Look> {
  const { purpose, restoring = NO_RESTORE } = context;
  const { release, names } = source;
  const published = cluster.wide.pull && publishedFor(source, cluster.wide.pull);
  const secrets = new Map([...operatorSecrets(cluster), ...restoring.secrets]);
  const input = {
    cluster,
    desired,
    // Old bundles lack the optional artifacts. Only the first look shows whether the cluster needs them.
    artifacts: predictedArtifactRefs(release, [...names, ...optionalArtifacts, ...moreCniArtifacts]),
    release,
    isContent: judgeOf(secrets),
    dead: new Set(context.dead),
    until: context.until,
    reinstalled: purpose.kind === 'run' ? reinstalledOf(purpose.consents) : undefined,
    restoration: restoring.restoration,
  };
  const looked = concernedFleet(cluster, context.fleet, context.changed);
  context.onProgress(`looking at ${count(looked.size, 'machine')}`);
  return lookAgain({ input, published, secrets, looked, fleet: looked }, context);
}

/** Looks at the same machines. If the change turns out to concern others too, looks at all. */
export async function lookAgain(before: BeforeLook, context: PlanContext): Promise<Look> {
  const { input, looked, fleet } = before;
  const { cluster } = input;
  const { restoring = NO_RESTORE } = context;
  const probes = [...deployProbes(input), ...preflightProbes, ...creatorProbes, ...repairProbes];
  const isBroken = (snapshot: Snapshot): Promise<boolean> =>
    isMajorityBroken({ snapshot, release: input.release }, { cluster, fleet: looked, signal: context.signal });
  const looking = { ...context, fleet: looked, controlPlanes: controlPlaneIds(cluster.nodes), isBroken };
  const machines = cluster.nodes.map(({ name, role, address }) => ({ name, role, address: address.openFor(name) }));
  const seen = await observeBooted(machines, () => observeStarted(probes, looking), looking);
  if (concernsOthers(before, seen, context))
    return lookAgain({ ...before, looked: context.fleet, fleet: context.fleet }, context);
  refuseDisputed(cluster.nodes, seen);
  const { snapshot, restoration } = await restoring.judge(seen);
  refuseForeignCluster(cluster.nodes, snapshot);
  const whole = await withLeavingMachines(cluster, snapshot, { ...context, fleet, probes });
  return {
    ...before,
    input: { ...input, restoration, snapshot: whole.snapshot },
    aside: new Set(notLookedAt(cluster, looked)),
    fleet: whole.fleet,
  };
}

/** After a look at only some machines, this may run the planner: only a plan shows whether others have work too. */
function concernsOthers(
  { input, looked }: BeforeLook,
  snapshot: Snapshot,
  { fleet, changed = new Set() }: PlanContext,
): boolean {
  return (
    looked !== fleet &&
    !isEnough(input.cluster, { looked, changed, snapshot }, () => planDeploy({ ...input, snapshot }))
  );
}
