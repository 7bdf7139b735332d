import type { Action } from '../../src/actions/action.ts';
import { kindOf } from '../../src/actions/kinds.ts';
import { observeHost, readCluster } from '../../src/app/look/observe-fleet.ts';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import type { ProbeRequest } from '../../src/facts/probe-request.ts';
import type { View } from '../../src/facts/snapshot.ts';
import type { Host, HostRunEvent, RunRequest } from '../../src/hosts/host.ts';
import { unknown } from '../../src/plan/fact.ts';
import type { HostId } from '../../src/plan/plan.ts';
import type { DeployStep } from '../../src/planners/board/step-types.ts';
import { asksCluster } from '../../src/sim/asks-cluster.ts';
import { meansErrors } from './means-effects.ts';
import { predictAll, predictionErrors } from './predicted-facts.ts';

/** The results of comparing each action with the prediction of its kind. */
export class ContractRecord {
  readonly #kinds = new Set<string>();
  readonly #errors: string[] = [];

  note(step: string, action: Action, errors: readonly string[]): void {
    this.#kinds.add(action.kind);
    this.#errors.push(...errors.map((error) => `${step}: ${error}`));
  }

  /** Kinds with an action that ran and was compared. */
  get kinds(): readonly string[] {
    return [...this.#kinds].sort();
  }

  get errors(): readonly string[] {
    return this.#errors;
  }
}

export interface ContractWorld {
  readonly fleet: Fleet;
  /** The machine through which the cluster is read. */
  readonly observer: HostId;
  readonly steps: readonly Pick<DeployStep, 'id' | 'actions'>[];
  readonly record: ContractRecord;
}

/**
 * A fleet whose hosts read their own facts before and after every step,
 * and compare them with the predictions of the actions.
 */
export function contractFleet(world: ContractWorld): Fleet {
  return new Map([...world.fleet].map(([hostId, host]) => [hostId, contractHost(host, world)]));
}

function contractHost(host: Host, world: ContractWorld): Host {
  return {
    target: host.target,
    traffic: () => host.traffic(),
    read: (script, options) => host.read(script, options),
    follow: (run, signal) => host.follow(run, signal),
    upload: (blob, options) => host.upload(blob, options),
    share: (request, signal) => host.share(request, signal),
    unshare: (runId, signal) => host.unshare(runId, signal),
    fetch: (request) => host.fetch(request),
    download: (script, options) => host.download(script, options),
    lock: (holder, signal) => host.lock(holder, signal),
    unlock: (fence, signal) => host.unlock(fence, signal),
    run: (request, signal) => runHeld(host, request, world, signal),
  };
}

async function* runHeld(
  host: Host,
  request: RunRequest,
  world: ContractWorld,
  signal: AbortSignal,
): AsyncGenerator<HostRunEvent> {
  const step = world.steps.find(({ id }) => id === request.stepId);
  const actions = step?.actions.map(({ action }) => action) ?? [];
  const before = await look(host, actions, world, signal);
  const outputs = new Map<string, Uint8Array>();
  for await (const event of host.run(request, signal)) {
    // The engine overwrites these values with zeros at the end of the run.
    if (event.type === 'slot.provided') outputs.set(event.slot, Uint8Array.from(event.bytes));
    if (event.type === 'exited' && event.exitCode === 0) {
      const after = await look(host, actions, world, signal);
      const predicted = predictAll(actions, before);
      for (const { action, role } of step?.actions ?? []) {
        world.record.note(
          request.stepId,
          action,
          role === 'goal'
            ? predictionErrors(action, { predicted, after }, request.inputs)
            : meansErrors(action, after, { inputs: request.inputs, outputs }),
        );
      }
    }
    yield event;
  }
}

async function look(
  host: Host,
  actions: readonly Action[],
  { fleet, observer }: ContractWorld,
  signal: AbortSignal,
): Promise<View> {
  const probes = actions.flatMap((action) => [...kindOf(action).probes(), ...placed(action)]);
  const through = fleet.get(observer);
  if (through === undefined) throw new Error(`${observer} is not in the fleet`);
  const seen = await observeHost(host, probes, signal);
  const isAsked = actions.some((action) => action.kind === 'token-create' || asksCluster(action, seen));
  return {
    host: seen,
    cluster: isAsked ? await readCluster(observer, through, signal) : unknown('no action of the step asks for it'),
  };
}

/** kubewright does not read the places of secrets. */
function placed(action: Action): readonly ProbeRequest[] {
  return action.kind === 'place-secret' ? [{ probe: 'file', path: action.path, text: false }] : [];
}
