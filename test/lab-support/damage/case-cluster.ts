import { appendFileSync, copyFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, beforeEach } from 'vitest';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { complaintOf, mustKubewright, startKubewright, type Ended, type RunOptions } from '../kubewright.ts';
import { untilServing } from '../saved-cluster.ts';
import { journalDirectory, type TestLab } from '../test-lab.ts';
import { UpgradedCluster, type Beginning } from '../upgraded-cluster.ts';
import { restore } from './meet-damages.ts';
import { shell } from './procedures.ts';

/** A cluster for cases that break it. After one that has failed or spent it, the next one gets the saved state. */
export class CaseCluster extends UpgradedCluster {
  readonly directory = dirname(this.file);
  readonly lab: TestLab;
  /** It exists while the cluster may be broken, so that it also outlasts a killed test. */
  readonly #mark = join(this.directory, 'broken');
  readonly #files: readonly string[];
  #isSpent = false;

  constructor(lab: TestLab, beginning: Beginning) {
    super(lab, beginning);
    this.lab = lab;
    this.#files = [labPaths(lab.name).knownHostsFile, this.file.replace(/yaml$/, 'lock'), this.file];
    beforeAll(async () => {
      if (existsSync(`${this.file}.saved`)) return;
      await untilServing(this.machine('cp-1'), 0);
      await mustKubewright(['lab', 'save', '--name', lab.name]);
      for (const path of this.#files) copyFileSync(path, `${path}.saved`);
    });
    beforeEach(({ task }) => this.begin(task.name));
    afterEach(async ({ task }) => {
      this.log(`== ${task.result?.state} ${task.result?.errors?.map(({ message }) => message).join('\n') ?? ''}`);
      if (task.result?.state === 'pass' && !this.#isSpent) await this.end();
    });
  }

  async begin(name: string): Promise<void> {
    if (existsSync(this.#mark)) {
      this.log('== restoring the lab');
      for (const path of this.#files) copyFileSync(`${path}.saved`, path);
      rmSync(journalDirectory(this.lab.name), { recursive: true, force: true });
      await restore(this);
    }
    this.#isSpent = false;
    writeFileSync(this.#mark, name);
    this.log(`== ${name}`);
  }

  /** The next case can use the cluster as it is. */
  async end(): Promise<void> {
    await untilServing(this.machine('cp-1'), 0);
    rmSync(this.#mark, { force: true });
  }

  /** For a case that does not bring the cluster back. */
  spend(): void {
    this.#isSpent = true;
  }

  #write(text: string | Uint8Array): void {
    appendFileSync(join(this.directory, 'commands.log'), text);
  }

  log(line: string): void {
    this.#write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);
  }

  /** Runs kubewright next to the cluster file. */
  readonly kubewright = async (words: readonly string[], options: RunOptions = {}): Promise<Ended> => {
    this.log(`$ kubewright ${words.join(' ')}`);
    const running = startKubewright(words, { ...options, cwd: this.directory });
    for (const stream of [running.child.stdout, running.child.stderr])
      stream?.on('data', (chunk: string | Uint8Array) => this.#write(chunk));
    const ended = await running.ended;
    this.log(`exit code ${ended.exitCode} after ${Math.round(ended.seconds)} s`);
    return ended;
  };

  async #must(words: readonly string[], exitCodes: readonly number[] = [0]): Promise<Ended> {
    const ended = await this.kubewright(words);
    if (exitCodes.some((code) => code === ended.exitCode)) return ended;
    throw new Error(`expected exit code ${exitCodes.join(' or ')}, but ${complaintOf(words.join(' '), ended)}`);
  }

  /** Runs a command that changes something. Returns its output as one line. */
  async ends(exitCodes: readonly number[], words: string): Promise<string> {
    const { stdout, stderr } = await this.#must([...words.split(' '), '--yes', '--no-verify'], exitCodes);
    return (stderr + stdout).replaceAll(/\s+/g, ' ');
  }

  async plan(): Promise<PlanJson> {
    return JSON.parse((await this.#must(['plan', '--source', 'go', '-o', 'json'])).stdout) as PlanJson;
  }

  async on(node: string, ...lines: readonly string[]): Promise<string> {
    this.log(`${node}$ ${lines.join('; ').slice(0, 300)}`);
    return (await shell(this.machine(node), ...lines)).trim();
  }

  kubectl(...commands: readonly string[]): Promise<string> {
    return this.on('cp-1', ...commands.map((words) => `kubectl ${words}`));
  }

  async power(verb: 'cut' | 'start', node: string): Promise<void> {
    await this.#must(['lab', verb, `${this.lab.name}/${node}`]);
  }

  async untilNotReady(node: string): Promise<void> {
    const look = async (): Promise<true | undefined> =>
      (await this.kubectl(`get node ${node}`).catch(String)).includes('NotReady') || undefined;
    await pollUntil(look, { what: `${node} to be NotReady`, deadlineMs: 420_000, everyMs: 5000 });
  }

  /** The pods of a namespace, with all that changes if one of them ends. */
  podsIn(namespace: string): Promise<string> {
    const fields = '{.metadata.name} {.spec.nodeName} {.status.phase} {.status.containerStatuses[0].containerID}';
    return this.kubectl(`-n ${namespace} get pods -o 'jsonpath={range .items[*]}${fields}{"\\n"}{end}'`);
  }
}

/** A hundredth of it must be more than the free pages of an idle database, or that counts as fragmented. */
export const ETCD_QUOTA_MIB = 192;

/** Three control planes and a worker, with an etcd that a case can fill. */
export function threeControlPlanes(): CaseCluster {
  const cluster: CaseCluster = new CaseCluster(
    { name: 'kwways', subnet: '10.88.202.0/24', controlPlanes: 3, workers: 1 },
    {
      versions: [defaultVersion],
      prepare: async () => cluster.set('controlPlane.etcd.extraArgs.quota-backend-bytes', ETCD_QUOTA_MIB * 1024 ** 2),
    },
  );
  return cluster;
}
