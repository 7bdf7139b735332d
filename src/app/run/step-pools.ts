import { toHostId, type HostId } from '../../plan/plan.ts';
import { leftOutOf, type DeployStep } from '../../planners/board/step-types.ts';

type Work = Pick<DeployStep, 'actions'>;

const nodesOf = ({ actions }: Work, kind: 'kubeadm-reset' | 'member-absent'): readonly HostId[] =>
  actions.flatMap(({ action }) => (action.kind === kind ? [toHostId(action.node)] : []));

/**
 * Which control planes may take a step that runs on any of them. After an interrupted join, a node can have a ready API
 * server. It takes no such step before it is cleaned, because the run may remove its etcd member at any moment.
 */
export class StepPools {
  readonly #controlPlanes: readonly HostId[];
  readonly #uncleaned: Set<HostId>;

  constructor(controlPlanes: readonly HostId[], steps: readonly Work[]) {
    this.#controlPlanes = controlPlanes;
    const removed = new Set(steps.flatMap((step) => nodesOf(step, 'member-absent')));
    this.#uncleaned = new Set(
      steps.flatMap((step) => nodesOf(step, 'kubeadm-reset')).filter((hostId) => removed.has(hostId)),
    );
  }

  hostsOf(pool: string): readonly HostId[] {
    return this.#controlPlanes.filter((hostId) => hostId !== leftOutOf(pool) && !this.#uncleaned.has(hostId));
  }

  /** The start is enough: a host takes one step at a time. */
  noteStart(step: Work): void {
    for (const hostId of nodesOf(step, 'kubeadm-reset')) this.#uncleaned.delete(hostId);
  }
}
