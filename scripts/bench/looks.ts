import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PROBE_NAMESPACE } from '../../src/facts/pod-view/probe-manifest.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { kubectl } from '../../src/shell/kubectl.ts';
import { countProcesses } from '../../test/lab-support/count-processes.ts';
import { ROOT } from '../../test/lab-support/kubewright.ts';
import { askEach, read } from '../../test/lab-support/on-machine.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../test/lab-support/test-lab.ts';
import { ROUNDS } from './lab-work.ts';
import { runTimed } from './run-timed.ts';

const LAB: TestLab = { name: 'kwlooks', subnet: '10.88.145.0/24', controlPlanes: 3, workers: 1 };

const COMMANDS = {
  plan: ['plan', '--source', 'go', '--exit-code'],
  status: ['status'],
  audit: ['audit'],
  verify: ['verify'],
};

const AWAIT_CLEANUP = kubectl('wait', '--for=delete', '--timeout=90s', 'namespace', PROBE_NAMESPACE);

interface Figures {
  readonly seconds: number[];
  readonly processes: number[];
}

const toolOf = (checkout: string): string => resolve(checkout, 'bin/kubewright');

/**
 * The time of the commands that only look, and their processes on the nodes. `KUBEWRIGHT_BENCH_AGAINST` names an older
 * checkout to compare with, which deploys the cluster.
 * Their files on the nodes differ, so each applies before it plans.
 */
export async function measureLooks(): Promise<object> {
  const against = process.env['KUBEWRIGHT_BENCH_AGAINST'] || undefined;
  const commit = against && (await runProgram('git', ['-C', against, 'rev-parse', '--short=8', 'HEAD'])).stdout.trim();
  const checkouts = against === undefined ? [ROOT] : [ROOT, against];
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-bench-'));
  const file = join(directory, 'cluster.yaml');
  try {
    await clearLab(LAB);
    const machines = await raiseLab(LAB);
    await writeClusterFile(LAB.name, file);
    const apply = (checkout: string, ...flags: readonly string[]): Promise<unknown> =>
      runTimed(toolOf(checkout), ['apply', '--yes', '--source', 'go', '-f', file, ...flags]).seconds;
    await apply(against ?? ROOT);
    const prepare = async (name: string, checkout: string): Promise<void> => {
      if (name === 'plan') await apply(checkout, '--no-verify');
      // Otherwise, a verification would wait for the namespace of the one before.
      await askEach(machines.slice(0, 1), (machine) => read(machine, AWAIT_CLEANUP));
    };
    const commands: Record<string, object> = {};
    for (const [name, words] of Object.entries(COMMANDS)) {
      const [own, other] = await inTurn(checkouts, [...words, '-f', file], machines, (each) => prepare(name, each));
      commands[name] = { own, other };
    }
    return { against: commit, commands };
  } finally {
    await clearLab(LAB);
    await rm(directory, { recursive: true, force: true });
  }
}

/** Processes are counted in runs of their own, because that is slow. These come first, and fill all caches. */
async function inTurn(
  checkouts: readonly string[],
  words: readonly string[],
  machines: readonly Machine[],
  prepare: (checkout: string) => Promise<void>,
): Promise<readonly Figures[]> {
  const figures = new Map<string, Figures>(checkouts.map((checkout) => [checkout, { seconds: [], processes: [] }]));
  const turns = Array.from({ length: ROUNDS }, () => [...figures]).flat();
  for (const [checkout, { processes }] of turns) {
    await prepare(checkout);
    processes.push(await countProcesses(machines, () => runTimed(toolOf(checkout), words).seconds));
  }
  for (const [checkout, { seconds }] of turns) {
    await prepare(checkout);
    seconds.push(Number((await runTimed(toolOf(checkout), words).seconds).toFixed(2)));
  }
  return [...figures.values()];
}
