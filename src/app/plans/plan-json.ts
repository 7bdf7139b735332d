import { kindOf } from '../../actions/kinds.ts';
import type { Action } from '../../actions/action.ts';
import { planJson, type PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { checkPlan } from '../../plan/check-plan.ts';
import type { Content, Slot, SlotId, TextRef, Relied } from '../../plan/plan.ts';
import { effectOf } from './step-effect.ts';
import type { DeployPlan, DeployStep, Gate } from '../../planners/board/step-types.ts';
import { conditionWords } from '../../facts/workloads/conditions.ts';

/**
 * Throws if the needs and slots of a plan do not fit, which is a defect. `given`: slots whose values come with the run.
 */
export function checkWellFormed(plan: DeployPlan, given?: ReadonlySet<SlotId>): void {
  const problems = checkPlan(plan, { slotsOf, textsOf }, given);
  if (problems.length > 0)
    throw new AppError('internal', 'the plan is not well-formed', {
      details: problems.map(({ step, problem }) => `${step}: ${problem}`),
    });
}

/** Slots that an action's script reads. */
export function slotsOf(action: Action): readonly Slot[] {
  return kindOf(action)
    .script()
    .inputs.filter((input): input is Slot => 'slot' in input);
}

function textsOf(action: Action): readonly TextRef[] {
  return kindOf(action)
    .script()
    .inputs.filter((input): input is TextRef => 'text' in input);
}

/** A plan in the form that commands print. */
export function toJson(cluster: string, plan: DeployPlan): PlanJson {
  return planJson({
    cluster,
    desired: plan.desired,
    basis: plan.basis.map(reliedJson),
    steps: plan.steps.map(stepJson),
    texts: plan.texts,
  });
}

/** The JSON calls a host `lane`. */
function reliedJson({ fact, hostId, digest, shown }: Relied): PlanJson['basis'][number] {
  return hostId === undefined ? { fact, digest, shown } : { fact, lane: hostId, digest, shown };
}

function stepJson(step: DeployStep): PlanJson['steps'][number] {
  const { id, on, title, why, needs, takesDown, gates } = step;
  return {
    id,
    on: 'hostId' in on ? { lane: on.hostId } : { ...on },
    title,
    why,
    needs,
    ...(takesDown !== undefined && { takesDown }),
    gates: gates.map(gateWords),
    effect: { ...effectOf(step) },
    actions: step.actions.map(({ role, action }) => actionJson(role, action)),
  };
}

function gateWords(gate: Gate): string {
  switch (gate.gate) {
    case 'identity':
      return `${gate.node} has only its own certificates and settings`;
    case 'etcd-joinable':
      return 'all etcd members are healthy voters';
    case 'etcd-removable':
      return `etcd keeps its quorum without ${gate.node}`;
    case 'etcd-spared':
      return `etcd keeps its quorum while the member of ${gate.node} restarts`;
    case 'etcd-agreed':
      return 'the etcd members agree with each other and with the nodes';
    case 'conditions-hold':
      return gate.conditions.map(conditionWords).join('; ');
    case 'change-works':
      return 'the nodes that have this change are Ready';
    case 'limit-kept':
      return `maxUnavailable holds without ${gate.taken.join(', ')}`;
    case 'node-ready':
      return `the new node ${gate.node} is Ready`;
    case 'rebooted':
      return `the same machine answers as ${gate.node} with a new boot ID${gate.isOptional === true ? ', if it reboots' : ''}`;
    case 'node-silent':
      return `the cluster no longer hears from ${gate.node}`;
    case 'api-served-without':
      return `all reachable API servers of ${gate.others.map(({ node }) => node).join(', ')} are ready`;
    case 'encryption-in-use':
      return (
        `the API servers of ${gate.nodes.join(', ')} use ` + gate.keys.map((keys) => keys.join(' and ')).join(', or ')
      );
  }
}

function actionJson(role: 'goal' | 'means', action: Action): PlanJson['steps'][number]['actions'][number] {
  const bound = kindOf(action);
  const { file, ...details } = bound.details();
  return {
    kind: action.kind,
    role,
    title: bound.words(),
    ...(file !== undefined && {
      file: {
        ...file,
        content: mutable(file.content),
        isNew: file.before === undefined && action.kind === 'file' && 'absent' in action.was,
      },
    }),
    ...details,
  };
}

/** Changes only the type, to the one in the contract. */
function mutable(content: Content): NonNullable<PlanJson['steps'][number]['actions'][number]['file']>['content'] {
  return content;
}
