// oxlint-disable vitest/no-standalone-expect -- The rule knows helper functions, but not methods.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { clientSettled, repeatedFailures, reportOfClient, startClient, stopClient } from '../cluster-client.ts';
import { mustKubewright } from '../kubewright.ts';
import { read } from '../on-machine.ts';
import { cachedKubectl, kubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import { everyWay, untilOpen } from '../pod-reach.ts';
import { failed, inWords, sampleDuring } from '../samples.ts';
import { machinesOf, type Machine } from '../test-lab.ts';
import { logsThrough, podAddresses, strangerKeptOut } from './guarded-pods.ts';
import { beyondProtections } from '../../../src/operations/adopt/testing/first-apply.ts';

/** A cluster as one stage of its life finds it. */
export class StagedCluster {
  readonly file: string;
  readonly operator: OperatorKubectl;
  readonly #machines: readonly Machine[];

  private constructor(file: string, operator: OperatorKubectl, machines: readonly Machine[]) {
    this.file = file;
    this.operator = operator;
    this.#machines = machines;
  }

  /** Logs in as the administrator of the control plane `through`. */
  static async open(lab: string, directory: string, through: string): Promise<StagedCluster> {
    const machines = await machinesOf(lab);
    const server = machines.find(({ name }) => name === through)!;
    const kubeconfig = join(directory, 'admin.conf');
    writeFileSync(kubeconfig, await read(server, 'cat /etc/kubernetes/admin.conf'), { mode: 0o600 });
    const operator = { program: await cachedKubectl(), kubeconfig, server: `https://${server.address}:6443` };
    return new StagedCluster(join(directory, 'cluster.yaml'), operator, machines);
  }

  machine(name: string): Machine {
    return this.#machines.find((machine) => machine.name === name)!;
  }

  /** Runs a command with the cluster file, and appends its output to a log next to that. */
  async run(...words: readonly string[]): Promise<string> {
    const log = (text: string): void => appendFileSync(`${this.file}.log`, `${text}\n`);
    const { stdout, stderr, seconds } = await mustKubewright([...words, '-f', this.file], { onLine: log });
    log(stderr);
    console.log(`${words.join(' ')}: ${seconds.toFixed(0)} s`);
    return words.includes('json') ? stdout : `${stdout}${stderr}`;
  }

  edit(path: string, value: unknown): void {
    const document = parseDocument(readFileSync(this.file, 'utf8'));
    document.setIn(path.split('.'), value);
    writeFileSync(this.file, document.toString());
  }

  /** One field of each object that the words name. */
  async fields(path: string, ...words: readonly string[]): Promise<readonly string[]> {
    const listed = await kubectl(this.operator, 'get', ...words, '-o', `jsonpath={.items[*]${path}}`);
    return listed.split(' ').filter((field) => field !== '');
  }

  /** Does the work under a client on one node. No request may fail twice in a row, and the policy must hold. */
  async watched(work: () => Promise<unknown>, clientNode: string): Promise<void> {
    const { operator } = this;
    const machine = this.machine(clientNode);
    await stopClient(operator);
    // With Calico on two cores, requests reach an evicted server for 8 s, and handshakes for the API starve the client.
    await startClient(operator, machine, undefined, 'crowded');
    const policy = await strangerKeptOut(operator, machine);
    const fromMs = await clientSettled(operator);
    const { samples } = await sampleDuring(work, 100, { policy });
    const report = await reportOfClient(operator);
    await stopClient(operator);
    const failures = report.failures.filter(({ atMs }) => atMs >= fromMs);
    for (const [kind, count] of Object.entries(report.counts))
      console.log(`${kind}: ${failures.filter((failure) => failure.kind === kind).length} of ${count} failed`);
    console.log(`policy: ${inWords(samples.get('policy')!)}`);
    appendFileSync(`${this.file}.log`, failures.map((failure) => `${JSON.stringify(failure)}\n`).join(''));
    expect(repeatedFailures(failures)).toEqual([]);
    expect(failed(samples.get('policy')!)).toEqual([]);
  }

  /** Pods of all nodes reach each other, and each API server gets logs from each node. */
  async expectWorking(): Promise<void> {
    const machines = (await this.fields('.metadata.name', 'nodes')).map((name) => this.machine(name));
    await untilOpen(everyWay(machines), { machines, pods: await podAddresses(this.operator, 'echo') });
    for (const machine of machines.filter(({ role }) => role === 'control-plane'))
      expect(await logsThrough(machine), machine.name).toBe(machines.length);
  }

  async expectEmptyPlan(): Promise<void> {
    const plan = JSON.parse(await this.run('plan', '--source', 'go', '-o', 'json')) as PlanJson;
    expect(beyondProtections(plan)).toEqual([]);
  }
}
