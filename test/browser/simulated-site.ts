import { setMaxListeners } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { compareWithFile } from '../../src/app/deploy/compare-with-file.ts';
import { withEstimate } from '../../src/app/estimates/estimate.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { verifyCluster } from '../../src/app/inspect/verify.ts';
import type { PageFiles } from '../../src/app/web-ui/page-files.ts';
import * as runRecords from '../../src/app/web-ui/run-records.ts';
import { openJournal } from '../../src/app/journal/journal-file.ts';
import { journalDirectory } from '../../src/app/journal/run-journal.ts';
import { applyCluster } from '../../src/app/run/apply-cluster.ts';
import { NO_PACKING } from '../../src/artifacts/packed-artifacts.ts';
import { exitCodes } from '../../src/errors/codes.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { runOnBench, undisturbed } from '../../src/cli/testing/cli-bench.ts';
import { reportJson, withNext, type ReportJson } from '../../src/contract/report.ts';
import type { RunEvent } from '../../src/engine/events.ts';
import { encodeRecord } from '../../src/engine/journal.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { verbs as realVerbs } from '../../src/app/verbs.ts';
import type { SimMachine } from '../../src/sim/sim-machine.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { bundlePage } from '../../scripts/bundle.js';
import { simulatedVerbs } from '../docs/simulated-verbs.ts';

/** The simulation takes milliseconds for what takes seconds on machines. */
const SLOWER = 100;

export async function buildPage(folder: string): Promise<PageFiles> {
  await bundlePage(join(import.meta.dirname, '../..'), folder);
  return {
    script: readFileSync(join(folder, 'page.js'), 'utf8'),
    style: readFileSync(join(folder, 'page.css'), 'utf8'),
  };
}

/** The simulation has no pods, no network and only some certificates, so the checks of these always fail in it. */
function withinSimulation(report: ReportJson): ReportJson {
  const findings = report.findings.filter(({ code }) => !['network-policies', 'replicas-spread'].includes(code));
  const unknown = report.unknown.filter(({ what }) => !/^(what it reaches of the API|certificate in)/.test(what));
  return withNext(reportJson(findings, unknown));
}

/**
 * Simulated machines list only the processes that planners read.
 * `status` also looks for those of the runtime and the proxy.
 */
function showServices(machine: SimMachine): void {
  if (Object.hasOwn(machine, 'observed')) return;
  const observed = machine.observed.bind(machine);
  machine.observed = (nowMs) => {
    const facts = observed(nowMs);
    const kubelets = facts.processes.filter(({ name }) => name === 'kubelet');
    const services = kubelets.flatMap((kubelet) =>
      ['containerd', 'haproxy'].map((name, index) => ({ ...kubelet, name, pid: 9000 + index, args: [name] })),
    );
    return { ...facts, processes: [...facts.processes, ...services] };
  };
}

export interface Shape {
  readonly workers: number;
  /** More settings below `spec`. */
  readonly spec?: object;
}

/** A cluster file with three control planes, its simulated machines, and the real commands. */
export class SimulatedSite {
  readonly file: string;
  readonly #name: string;
  readonly #files: PageFiles;
  #world: SimWorld | undefined;

  constructor(name: string, folder: string, files: PageFiles) {
    this.#name = name;
    this.#files = files;
    this.file = join(folder, `${name}.yaml`);
  }

  get world(): SimWorld {
    return this.#world!;
  }

  /** Writes the file. The first call also creates the machines. */
  async describe({ workers, spec }: Shape): Promise<void> {
    const nodes = [
      ...[1, 2, 3].map((number) => ({
        name: `cp-${number}`,
        address: `172.16.0.${10 + number}`,
        role: 'control-plane',
      })),
      ...Array.from({ length: workers }, (_, index) => ({
        name: `w-${index + 1}`,
        address: `172.16.1.${index + 1}`,
        role: 'worker',
      })),
    ];
    const network = { podCIDR: '10.0.0.0/10', serviceCIDR: '10.128.0.0/16' };
    const file = {
      apiVersion: 'kubewright.dev/v1alpha1',
      kind: 'Cluster',
      metadata: { name: this.#name },
      spec: { kubernetes: { version: '1.36.3' }, network, nodes, ...spec },
    };
    writeFileSync(this.file, stringify(file));
    const { cluster } = await readClusterFile(this.file);
    this.#world ??= new SimWorld(cluster, new VirtualClock());
  }

  verbs(): FakeVerbs {
    for (const machine of this.world.machines.values()) showServices(machine);
    return {
      ...simulatedVerbs(this.world),
      // Closing the connections for an old file must not end those for the new one.
      openFleet: async () => ({
        openFleet: () => ({
          fleet: new SimOperator(this.world).fleet,
          reach: () => new Map(),
          [Symbol.asyncDispose]: async () => undefined,
        }),
      }),
      status: realVerbs.status,
      verify: async () => ({ verifyCluster: async (request) => withinSimulation(await verifyCluster(request)) }),
      // The real advice needs the artifacts in the cache.
      advice: async () => ({ adviseFromPlan: async (report) => report, compareWithFile }),
      certs: realVerbs.certs,
      estimate: async () => ({ withEstimate }),
      page: async () => ({ ...runRecords, readPageFiles: async () => this.#files }),
    };
  }

  /** Runs `apply`, and returns its events. They are in no journal yet. */
  async apply(): Promise<readonly RunEvent[]> {
    const { stdout, stderr } = await runOnBench(['apply', '-f', this.file, '--yes', '-o', 'json'], {
      verbs: simulatedVerbs(this.world),
    });
    const events = stdout
      .split('\n')
      .flatMap((line) => (line.includes('"Event"') ? [JSON.parse(line) as RunEvent] : []));
    if (events.length === 0) throw new Error(`${stdout}${stderr}`);
    return events;
  }

  /** Runs `apply` with its real journal, and with these checks after it. Returns its exit code. */
  async applyAndCheck(check: () => Promise<ReportJson>): Promise<number> {
    const { world } = this;
    const inRealTime: typeof openJournal = (directory, run) => {
      const file = openJournal(directory, run);
      return { ...file, append: (event) => file.append({ ...event, time: new Date().toISOString() }) };
    };
    const verbs: FakeVerbs = {
      ...simulatedVerbs(world),
      apply: async () => ({
        applyCluster: (planned, context) => {
          world.steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
          const simulated = { clock: world.clock, openJournal: inRealTime, packing: NO_PACKING };
          return world.clock.drive(applyCluster(planned, { ...context, ...simulated }));
        },
      }),
      verifyApplied: async () => ({
        verifyApplied: () => check().then((report) => ({ report, exitCode: report.ok ? 0 : exitCodes.findings })),
      }),
    };
    return (await runOnBench(['apply', '-f', this.file, '--yes'], { verbs })).exitCode;
  }

  /** Returns a function that writes events to a new journal, as if the run had started `agoMs` ago. */
  journal(agoMs: number): (events: readonly RunEvent[]) => void {
    const startedAt = new Date(Date.now() - agoMs);
    const file = openJournal(journalDirectory(this.#name), { startedAt, runId: 'simulated' });
    file.close();
    let firstMs: number | undefined;
    const slowed = (event: RunEvent): RunEvent => {
      firstMs ??= Date.parse(event.time);
      const time = new Date(startedAt.getTime() + (Date.parse(event.time) - firstMs) * SLOWER).toISOString();
      return { ...event, time, ...('durationMs' in event && { durationMs: event.durationMs * SLOWER }) };
    };
    return (events) => appendFileSync(file.path, events.map((event) => encodeRecord(slowed(event))).join(''));
  }

  /** Runs `kubewright ui` until it is disposed. */
  async ui(verbs = this.verbs()): Promise<AsyncDisposable & { readonly url: string }> {
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    let ended: Promise<unknown> = Promise.resolve();
    const url = await new Promise<string>((onStdout, reject) => {
      ended = runOnBench(['ui', '-f', this.file], {
        verbs,
        onStdout,
        interruption: { ...undisturbed, signal: stop.signal },
      }).then(({ stderr }) => reject(new Error(stderr)));
    });
    return { url: url.trim(), [Symbol.asyncDispose]: async () => (stop.abort(), void (await ended)) };
  }
}
