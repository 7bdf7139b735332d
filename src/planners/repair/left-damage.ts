import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { objectName } from '../../model/part-lists.ts';
import { OBJECTS_OF_NODES, refOf } from '../../parts/kubeadm-objects.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import type { ObjectDamage } from '../../rules/damage/wanted.ts';
import type { RefusedStep } from '../board/draft-board.ts';
import type { WithheldObjects } from '../board/node-account.ts';
import type { DeployStep } from '../board/step-types.ts';
import { workloadName } from '../../facts/writes/api-write.ts';

/** The damage that the repairs have left for the usual plan. */
export interface LeftDamage {
  /** They fail the run unless the plan cures them. */
  readonly damages: readonly Damage[];
  /** The plan must not change what these concern. */
  readonly withheld: readonly Damage[];
  /** The command does not repair these, and its steps on their nodes may fail. They only give the advice for that. */
  readonly ignored?: readonly Damage[];
}

export const NO_DAMAGE_LEFT: LeftDamage = { damages: [], withheld: [] };

export const objectsOf = (damages: readonly Damage[]): readonly ObjectDamage[] =>
  damages.flatMap(({ cure }) => (cure.by === 'objects' ? cure.objects : []));

/** The damages of a node's own parts. Other changes still reach a node whose surroundings are broken. */
export const ofNodeItself = ({ damages, withheld }: LeftDamage): readonly (Damage & { readonly node: string })[] =>
  [...damages.filter(({ condition }) => condition === undefined), ...withheld].flatMap(({ node, ...damage }) =>
    node === undefined ? [] : { ...damage, node },
  );

/**
 * Whether an action may end a damage that the repairs have left. They have already tried to start its unit.
 * A containerd that does not work seems to lack all images, and takes none.
 */
function isCureOf({ link, cure }: Damage, action: Action): boolean {
  if (action.kind === 'images') return link !== 'containerd' || cure.by === 'plan';
  return action.kind !== 'unit' && !kindOf(action).onlyWaits();
}

/** The damaged nodes for which these steps have no cure, each with that damage. */
export function hopelessNodes(left: LeftDamage, steps: readonly DeployStep[]): ReadonlyMap<string, string> {
  const mayCure = (damage: Damage): boolean =>
    steps
      .flatMap(({ on, actions }) => ('hostId' in on && on.hostId === damage.node ? actions : []))
      .some(({ role, action }) => role === 'goal' && isCureOf(damage, action));
  return new Map(ofNodeItself(left).flatMap((damage) => (mayCure(damage) ? [] : [[damage.node, damage.title]])));
}

/** Every damage that the plan cannot cure counts as a skipped step. `isIdle`: the plan changes nothing. */
export function skippedRepairs(
  { damages }: LeftDamage,
  isLeftOut: (node: string) => boolean,
  isIdle: boolean,
): readonly RefusedStep[] {
  const skipped = damages
    .filter(({ node, cure }) => isIdle || (node === undefined ? cure.by !== 'plan' : isLeftOut(node)))
    .map(({ node, title }) => ({
      id: `${node ?? 'cluster'}/repair`,
      hostId: node === undefined ? node : toHostId(node),
      why: title,
    }));
  return skipped.filter(
    ({ id, hostId }, at) => hostId === undefined || skipped.findIndex((each) => each.id === id) === at,
  );
}

const OF_JOINS = new Set(OBJECTS_OF_NODES.map((object) => objectName(refOf(object))));

/** Somebody has deleted a role or a binding for joins. Members and their upgrades work without it. */
const staysDeleted = ({ ref, fields }: ObjectDamage): boolean =>
  fields.length === 0 && ref.namespace === undefined && OF_JOINS.has(objectName(ref));

/** The objects that `kubeadm upgrade` creates again, and that kubewright then deletes again. */
export const deletedObjects = ({ withheld }: LeftDamage): readonly string[] =>
  objectsOf(withheld)
    .filter(staysDeleted)
    .map(({ ref }) => objectName(ref));

/** `kubeadm upgrade` writes all of kubeadm's objects again. */
function writes(action: Action, damage: ObjectDamage): boolean {
  const { ref, workload = '' } = damage;
  if (action.kind === 'kubeadm-upgraded' || action.kind === 'addons-upgraded') return !staysDeleted(damage);
  const map = `${ref.namespace}/${ref.name}`;
  if (ref.kind === 'ConfigMap' && 'configMap' in action && action.configMap === map) return true;
  if (action.kind === 'kubeadm-addon') return workload.endsWith(`/${action.addon}`);
  const started = kindOf(action)
    .writes({ texts: {}, nodes: {} })
    .filter(({ verb }) => verb === 'start');
  const touched = [...kindOf(action).rewritesPodsOf(), ...started.map(({ object }) => workloadName(object))];
  return touched.includes(workload) || touched.includes(`${ref.namespace}/${ref.kind}/${ref.name}`);
}

export function withheldObjects({ withheld }: LeftDamage): WithheldObjects {
  const concerns = (damage: Damage, actions: readonly Action[]): boolean =>
    damage.isSplit === true || objectsOf([damage]).some((object) => actions.some((action) => writes(action, object)));
  return {
    whyNot: (actions) => withheld.find((damage) => concerns(damage, actions))?.title,
    workloads: objectsOf(withheld).flatMap(({ workload }) => workload ?? []),
  };
}
