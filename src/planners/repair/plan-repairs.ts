import { contextOf } from '../../model/cluster.ts';
import { ADMIN_BINDING } from '../../parts/kubeadm-objects.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import { examinedOf } from '../../rules/damage/find-damage.ts';
import { finished, present, type SomeStep } from '../board/step-handle.ts';
import { means, type DeployPlan } from '../board/step-types.ts';
import { apiServerOf } from '../planning/planning.ts';
import { planNodeRepairs, repairedFromFile, type Damaged } from './plan-node-repairs.ts';
import { planningOf, type ContentInput } from './repair-content.ts';
import { json, planObjects, planPodRestarts } from './plan-object-repairs.ts';
import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import { withContentFromFile } from '../../rules/damage/costs.ts';
import { objectsOf } from './left-damage.ts';
import { deadControlPlanes, membersAfter, planDeadMembers, unspared, type Members } from './spare-members.ts';
import type { Removal } from '../changes/departures.ts';

export interface RepairInput extends ContentInput, Members, Pick<Damaged, 'seen' | 'endsPods'> {
  readonly desired: string;
}

export interface Repairs {
  readonly plan: DeployPlan;
  /** The damages for which it has steps. */
  readonly attempts: readonly Attempt[];
}

export interface DamageRepairs extends Repairs {
  /** The damages that get no steps, because etcd cannot spare their member. */
  readonly blocked: readonly Attempt[];
  /** Their etcd members leave before the repairs. */
  readonly removals: readonly Removal[];
  readonly risks: readonly string[];
}

function damagedOf(input: RepairInput): Damaged {
  const contexts = input.cluster.nodes.map((node) => contextOf(input.cluster, node));
  return { ...input, contexts, planning: planningOf(input), memberNodes: examinedOf(input.seen) };
}

/** Adds the cost that only the planner sees: content of which nothing shows that it was applied. */
export function withContentCosts(input: RepairInput, damages: readonly Damage[]): readonly Damage[] {
  const fromFile = repairedFromFile(damages, damagedOf(input));
  const nameOf = ({ node = '' }: Damage): string =>
    input.snapshot.cluster.state === 'known' ? node : input.seen.expected.name;
  return damages.map((damage) => (fromFile.includes(damage) ? withContentFromFile(damage, nameOf(damage)) : damage));
}

/**
 * Plans the repairs that come before the usual plan, which needs members that work and an API that answers.
 * They make only what is lost. The usual plan then corrects the settings. Pure.
 */
export function planRepairs(
  input: RepairInput,
  damages: readonly Damage[],
  withheld: readonly Damage[],
): DamageRepairs {
  const all = draftRepairs(input, damages, withheld);
  const members = membersAfter(all.attempts, [...damages, ...withheld], input.snapshot);
  const blocked = unspared(all.attempts, all.plan.steps, members);
  if (blocked.length === 0) return all;
  // A dead control plane can be replaced only after the repair, and its member keeps that repair waiting.
  const dead = deadControlPlanes(input);
  const staying = members.filter(({ name }) => dead.every(({ node }) => node !== name));
  if (unspared(blocked, all.plan.steps, staying).length === 0) return draftRepairs(input, damages, withheld, dead);
  const others = damages.filter((each) => blocked.every(({ damage }) => damage !== each));
  return { ...draftRepairs(input, others, withheld), blocked: blocked.map((each) => ({ ...each, wasBlocked: true })) };
}

function draftRepairs(
  input: RepairInput,
  damages: readonly Damage[],
  withheld: readonly Damage[],
  removals: readonly Removal[] = [],
): DamageRepairs {
  const damaged = damagedOf(input);
  const [{ board }, { contexts }] = [damaged.planning, damaged];
  const risks =
    removals.length === 0 ? [] : planDeadMembers(damaged.planning, contexts, removals, [...damages, ...withheld]);
  const lastSteps = planNodeRepairs(
    damages.filter(({ condition }) => condition === undefined),
    damaged,
  );
  const needs = finished(...lastSteps.values());
  const spared = objectsOf(withheld).flatMap(({ workload }) => workload ?? []);
  // The repair of CoreDNS waits for its pods, and these need the network.
  const needsNetwork = damages.every(({ cure, lowest }) => cure.by !== 'objects' || lowest !== undefined);
  const early = needsNetwork ? planPodRestarts(board, damages, needs) : undefined;
  const afterPods = [...needs, ...finished(...(early?.values() ?? []))];
  const ofObjects = planObjects(board, objectsOf(damages), { ...input.seen, spared }, afterPods);
  const ofPods = early ?? planPodRestarts(board, damages, [...needs, ...finished(ofObjects)]);
  const stepOf = (damage: Damage): SomeStep => {
    const { node = '', cure, condition } = damage;
    if (condition !== undefined) return ofPods.get(damage);
    const through = contexts.find((each) => cure.by === 'admin-binding' && each.node.name === cure.through);
    if (through === undefined) return cure.by === 'objects' ? ofObjects : lastSteps.get(node);
    const binding = board.texts.add(json(ADMIN_BINDING));
    return board.addMeans({
      id: 'cluster/admin-binding',
      title: 'give administrators their rights again',
      needs,
      on: { hostId: toHostId(through.node.name) },
      actions: [means({ kind: 'admin-binding', binding, server: apiServerOf(through) })],
    });
  };
  const attempts = damages.flatMap((damage) => present([stepOf(damage)]).map(({ id }) => ({ damage, step: id })));
  return { plan: board.plan(input.desired), attempts, blocked: [], removals, risks };
}
