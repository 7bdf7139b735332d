import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { nextOf } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { toHostId } from '../../plan/plan.ts';
import type { RefusedStep } from '../../planners/board/draft-board.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { faultsOf } from '../../rules/damage/damage-findings.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import type { Finding } from '../../rules/finding.ts';
import { leaveAlone, despiteWorkers } from '../../planners/repair/leave-alone.ts';
import { planDeploy, type DeployAnswer, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { rollbackIn } from '../../planners/changes/change.ts';

/**
 * Whether an action may end a damage that the repairs have left. They have already tried to start its unit.
 * A containerd that does not work seems to lack all images, and takes none.
 */
function isCureOf({ link, cure }: Damage, action: Action): boolean {
  if (action.kind === 'images') return link !== 'containerd' || cure.by === 'plan';
  return action.kind !== 'unit' && !kindOf(action).onlyWaits();
}

/** The damage that the repairs have left, for the usual plan. */
export class LeftDamage {
  readonly faults: readonly Finding[];
  readonly #damages: readonly Damage[];
  readonly #withheld: readonly Damage[];

  /** `damages` fail the run unless the plan cures them. The plan leaves alone what `withheld` concerns. */
  constructor(damages: readonly Damage[] = [], withheld: readonly Damage[] = []) {
    this.#damages = damages;
    this.#withheld = withheld;
    this.faults = faultsOf([...new Set([...damages, ...withheld])]);
  }

  /** The usual plan, in which a damaged node blocks only itself. */
  planDespite(input: DeployInput): DeployAnswer {
    const whole = planDeploy(input);
    if (this.faults.length === 0) return whole;
    const damaged = this.#hopelessNodes(whole.plan);
    const answer = damaged.size === 0 ? whole : planDeploy({ ...input, damaged });
    const { plan, refused } = leaveAlone(answer, this.#withheld);
    const doubtful = input.cluster.nodes.flatMap(({ name, role }) =>
      role === 'worker' &&
      !damaged.has(name) &&
      this.#damages.some(({ node, condition }) => node === name && !condition)
        ? name
        : [],
    );
    // The API servers must not roll back unless every kubelet has.
    const passed = rollbackIn(answer.changes) === undefined ? doubtful : [];
    return this.#limit({ ...answer, plan: despiteWorkers(plan, passed), refused }, damaged);
  }

  /** Damaged nodes for which this plan has no cure. It must neither change them nor wait for them. */
  #hopelessNodes({ steps }: DeployPlan): ReadonlyMap<string, string> {
    const mayCure = (damage: Damage): boolean =>
      !this.#withheld.includes(damage) &&
      steps
        .flatMap(({ on, actions }) => ('hostId' in on && on.hostId === damage.node ? actions : []))
        .some(({ role, action }) => role === 'goal' && isCureOf(damage, action));
    const all = [...this.#damages, ...this.#withheld].filter(({ condition }) => condition === undefined);
    return new Map(all.flatMap((each) => (each.node === undefined || mayCure(each) ? [] : [[each.node, each.title]])));
  }

  /** A plan that only waits would wait in vain. Every damage that the plan cannot cure counts as a skipped step. */
  #limit(answer: DeployAnswer, hopeless: ReadonlyMap<string, string>): DeployAnswer {
    const { plan } = answer;
    if (this.#damages.length === 0) return answer;
    const isIdle = plan.steps.every(({ actions }) => actions.every(({ action }) => kindOf(action).onlyWaits()));
    const skipped = this.#damages
      .filter(({ node, cure }) => isIdle || (node === undefined ? cure.by !== 'plan' : hopeless.has(node)))
      .map(({ node, title }) => ({
        id: `${node ?? 'cluster'}/repair`,
        hostId: node === undefined ? node : toHostId(node),
        why: title,
      }));
    const isFollowing = ({ why }: RefusedStep): boolean =>
      [...hopeless.keys()].some((node) => why.startsWith(`needs ${node}/`));
    const others = answer.refused.map((step): RefusedStep =>
      hopeless.has(step.hostId ?? '') || isFollowing(step) ? { ...step, isImplied: true } : step,
    );
    return {
      ...answer,
      plan: isIdle ? { ...plan, steps: [] } : plan,
      refused: [
        ...skipped.filter(
          ({ id, hostId }, at) => hostId === undefined || skipped.findIndex((each) => each.id === id) === at,
        ),
        ...others,
      ],
    };
  }

  /** Gives the error about a cluster that does not answer its cause. */
  explain(error: unknown, options: string): unknown {
    const [first] = this.faults;
    if (first === undefined || !(error instanceof AppError) || error.code !== 'cluster-unreachable') return error;
    const { text, command } = nextOf(first);
    return new AppError(error.code, `${first.title}; nothing was changed`, {
      details: [
        ...this.faults.flatMap(({ title, evidence }) => [...(title === first.title ? [] : [title]), ...evidence]),
        ...(command === undefined ? [] : [`fix: ${text}`]),
      ],
      hint: command === undefined ? text : `${command}${options}`,
      cause: error,
    });
  }
}
