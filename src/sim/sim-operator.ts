import { compileActions } from '../actions/compile.ts';
import type { Fleet } from '../app/fleet/fleet.ts';
import { AppError } from '../errors/app-error.ts';
import type { ApiTopic } from '../facts/question.ts';
import { topicIn } from '../facts/testing/topic-in.ts';
import { hostPrograms } from '../hosts/host-programs.ts';
import type { Host, HostRunEvent, LockAnswer, LockHolder, RunRequest } from '../hosts/host.ts';
import type { FetchOutcome, FetchRequest } from '../hosts/shared-files.ts';
import { TrafficMeter } from '../hosts/traffic-meter.ts';
import type { HostId } from '../plan/plan.ts';
import { hostLayout } from '../shell/remote-paths.ts';
import { answerTo } from './answers.ts';
import { repliesTo, type Replies } from './api-answers.ts';
import { startScript } from './run-script.ts';
import type { SimJob } from './sim-job.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** Higher than every process id of Linux, so its process counts as dead. */
const DEAD_PID = 'pid 4194305';

const PROGRAMS = hostPrograms(hostLayout);

/** One process of kubewright. It has its own connections to the machines until it is killed. */
export class SimOperator {
  readonly fleet: Fleet;
  readonly #world: SimWorld;
  readonly #unreached = new Set<SimMachine>();
  readonly #attached = new Map<SimJob, SimMachine>();
  readonly #connections = new Set<Connection>();
  #isAlive = true;

  constructor(world: SimWorld) {
    this.#world = world;
    this.fleet = new Map(
      [...world.machines].map(([hostId, machine]) => [hostId, world.disguise(this.#host(hostId, machine))]),
    );
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /**
   * Ends the process. Scripts within its connections end, and all others continue.
   * Its locks then belong to a dead process.
   */
  kill(): void {
    this.#isAlive = false;
    for (const machine of this.#world.machines.values()) {
      this.#lose(machine, new Error('the operator was killed'));
      if (machine.lock !== undefined)
        machine.lock = { ...machine.lock, owner: machine.lock.owner.replace(/pid \d+$/, DEAD_PID) };
    }
  }

  /** Makes the machine unreachable for this process. The machine itself continues. */
  lose(machine: SimMachine): void {
    this.#unreached.add(machine);
    this.#lose(machine, new AppError('host-unreachable', `${machine.name}: the connection was lost`));
  }

  #lose(machine: SimMachine, error: Error): void {
    for (const connection of this.#connections) if (connection.machine === machine) connection.fail(error);
    for (const [job, on] of this.#attached) if (on === machine) job.die();
  }

  #host(hostId: HostId, machine: SimMachine): Host {
    const meter = new TrafficMeter();
    const servers = new WeakMap<object, Replies>();
    return {
      target: { name: hostId, address: machine.address, user: 'root' },
      traffic: () => meter.traffic(),
      read: async (script, options) => (
        meter.sent(PROGRAMS.read.length + script.length),
        await this.#reach(machine),
        answerTo(topicIn(options), this.#world, machine, script)
      ),
      api: async (call, options) => {
        meter.sent(call.path.length);
        await this.#reach(machine);
        if (call.path === '/readyz') return { status: this.#world.isServing(machine) ? 200 : 500, text: '' };
        const topic = options.topic as ApiTopic;
        const replies = servers.get(topic) ?? repliesTo(topic, this.#world, machine);
        servers.set(topic, replies);
        return replies(call);
      },
      run: (request) => (meter.sent(sizeOf(request)), this.#run(machine, request)),
      follow: (run) => this.#follow(machine, run),
      logInAgain: async () => {
        await this.#reach(machine);
        const obstacle = this.#world.obstacleToLogin(machine);
        machine.newLogin = obstacle === undefined ? 'yes' : 'no';
        if (obstacle !== undefined) throw new AppError('host-unreachable', obstacle);
      },
      upload: async ({ sha256 }, { onKept }) => {
        meter.sent(PROGRAMS.upload.length);
        await this.#reach(machine);
        this.#world.uploads.push(sha256);
        machine.blobs.add(sha256);
        if (onKept === undefined || machine.sharing === undefined) return;
        machine.sharing.copies.add(sha256);
        onKept();
      },
      share: async ({ runId, allowed }) => {
        meter.sent(PROGRAMS.share.length + allowed.join(' ').length);
        await this.#reach(machine);
        machine.sharing = { runId, copies: new Set() };
        return 'open';
      },
      unshare: async () => {
        meter.sent(PROGRAMS.unshare.length);
        await this.#reach(machine);
        machine.sharing = undefined;
      },
      fetch: async (request) => (
        meter.sent(PROGRAMS.fetch.length + request.files.length * FETCH_LINE_BYTES),
        await this.#reach(machine),
        this.#fetch(machine, request)
      ),
      download: () => Promise.reject(new Error('simulated machines have no files to send')),
      lock: async (holder, _signal, over) => (await this.#reach(machine), this.#lock(machine, holder, over)),
      unlock: async ({ runId, token }) => {
        await this.#reach(machine);
        if (machine.lock?.runId === runId && machine.lock.token === token)
          machine.lock = { ...machine.lock, untilMs: 0 };
      },
    };
  }

  #fetch(machine: SimMachine, { from, files, onStored }: FetchRequest): FetchOutcome {
    const neighbour = [...this.#world.machines.values()].find((each) => each.isUp && each.hasAddress(from.address));
    for (const { sha256, isKept } of files) {
      if (neighbour?.sharing?.copies.has(sha256) !== true) return 'silent';
      machine.blobs.add(sha256);
      if (isKept) machine.sharing?.copies.add(sha256);
      onStored(sha256, isKept && machine.sharing !== undefined);
    }
    return 'done';
  }

  async #reach(machine: SimMachine): Promise<void> {
    await Promise.resolve();
    if (!this.#isAlive) throw new Error('the operator was killed');
    if (!machine.isUp || this.#unreached.has(machine))
      throw new AppError('host-unreachable', `${machine.name}: no route to host`);
  }

  /** Like the host's lock program. Numbers only increase, and the expiry is a duration, not a time. */
  #lock(machine: SimMachine, holder: LockHolder, over?: string): LockAnswer {
    const nowMs = this.#world.clock.now();
    const { lock } = machine;
    const isOwn = lock?.runId === holder.runId && lock.token <= holder.token;
    if (lock !== undefined && !isOwn) {
      if (lock.untilMs > nowMs && lock.runId !== over) return { taken: false, held: true, holder: lock };
      if (holder.token <= lock.token) return { taken: false, held: false, holder: lock };
    }
    machine.lock = { ...holder, untilMs: nowMs + Date.parse(holder.expires) - Date.now() };
    return { taken: true, ...(lock !== undefined && !isOwn && { before: lock.token }) };
  }

  async *#run(machine: SimMachine, request: RunRequest): AsyncGenerator<HostRunEvent> {
    await this.#reach(machine);
    const { lock } = machine;
    if (lock !== undefined && lock.token > request.fence.token)
      throw new AppError('locked', `another run has locked ${machine.name}`);
    if (machine.jobs.some(({ isRunning }) => isRunning))
      throw new AppError('locked', `another script is still running on ${machine.name}`);
    const step = this.#world.steps.get(request.stepId);
    if (step === undefined || compileActions(step.actions, this.#world.name).script !== request.script)
      throw new Error(`${request.stepId} is not the script of a step that was planned`);
    const job = startScript(this.#world, machine, { request, actions: step.actions.map(({ action }) => action) });
    if (request.mode === 'attached') this.#attached.set(job, machine);
    yield* this.#followJob(machine, job);
  }

  async *#follow(
    machine: SimMachine,
    run: { readonly runId: string; readonly stepId: string },
  ): AsyncGenerator<HostRunEvent> {
    await this.#reach(machine);
    const job = machine.jobs.find(({ request }) => request.fence.runId === run.runId && request.stepId === run.stepId);
    if (job === undefined)
      throw new AppError('step-failed', `${run.stepId} was lost because the machine restarted`, { retry: 'safe' });
    yield* this.#followJob(machine, job);
  }

  async *#followJob(machine: SimMachine, job: SimJob): AsyncGenerator<HostRunEvent> {
    const connection: Connection = { machine, fail: () => undefined };
    const events = job.follow();
    connection.fail = (error) => events.fail(error);
    this.#connections.add(connection);
    try {
      yield* events;
    } finally {
      this.#connections.delete(connection);
      // Nobody reads the output any more, so a script within the connection ends.
      if (this.#attached.delete(job)) job.die();
    }
  }
}

/** Two digests, two sizes and two words. */
const FETCH_LINE_BYTES = 160;

function sizeOf({ script, inputs }: RunRequest): number {
  return (
    PROGRAMS.start.length +
    PROGRAMS.runner.length +
    script.length +
    [...inputs.values()].reduce((sum, { length }) => sum + length, 0)
  );
}

/** A connection that follows one script. */
interface Connection {
  readonly machine: SimMachine;
  fail: (error: Error) => void;
}
