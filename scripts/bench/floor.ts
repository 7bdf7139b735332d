import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { planSchema } from '../../src/contract/plan.ts';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { writeFloorWork } from './floor-work.ts';
import { labHosts, ROUNDS, SOURCE, type Store } from './lab-work.ts';
import { medianRatio, middle } from './median.ts';
import { round1, runTimed } from './run-timed.ts';
import { timeApply } from './time-apply.ts';

const LAB = 'kwfloor';
const SUBNET = '10.88.239.0/24';
const TOOL = 'bin/kubewright';
const CLUSTER_FILE = 'cluster.yaml';

/** Commands on the cluster that apply has just made. */
interface Afterwards {
  readonly verifySeconds: number;
  readonly planSeconds: number;
  readonly applyWithoutChangeSeconds: number;
}

interface Round extends Afterwards {
  readonly floorSeconds: number;
  readonly applySeconds: number;
  readonly applyMemoryMb: number;
}

/**
 * Compares deployments by `bench/floor.sh` and by apply. They alternate, each on new machines, with the same artifacts
 * and the same check from outside at the end. If no lab can be created, returns the reason.
 */
export async function measureFloor(store: Store): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-floor-'));
  try {
    const rounds: Round[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const floorSeconds = await onBareMachines(
        join(directory, `${round}`),
        (work) => runTimed('bench/floor.sh', [work]).seconds,
      );
      let applyMemoryMb = 0;
      const applySeconds = await onBareMachines(join(directory, `${round}-apply`), async (work) => {
        const ran = timeApply(join(work, CLUSTER_FILE));
        const [seconds, memoryMb] = await Promise.all([ran.seconds, ran.watchMb()]);
        applyMemoryMb = memoryMb;
        return seconds;
      });
      rounds.push({
        floorSeconds,
        applySeconds,
        applyMemoryMb,
        ...(await afterwards(join(directory, `${round}-apply`, CLUSTER_FILE))),
      });
      store(figuresOf(rounds));
      console.log(
        `round ${round + 1}: floor ${floorSeconds} s, apply ${applySeconds} s, ` +
          `memory of apply's processes ${applyMemoryMb} MB`,
      );
    }
    return figuresOf(rounds);
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    await rm(directory, { recursive: true, force: true });
  }
}

function figuresOf(rounds: readonly Round[]): object {
  const median = (key: keyof Round): number => round1(middle(rounds.map((round) => round[key])));
  return {
    rounds,
    medianSeconds: { floor: median('floorSeconds'), apply: median('applySeconds') },
    ratio: medianRatio(rounds, 'applySeconds', 'floorSeconds'),
  };
}

async function afterwards(clusterFile: string): Promise<Afterwards> {
  const timed = async (...words: readonly string[]): Promise<number> =>
    round1(await runTimed(TOOL, [...words, '-f', clusterFile]).seconds);
  return {
    verifySeconds: await timed('verify'),
    planSeconds: await timed('plan'),
    applyWithoutChangeSeconds: await timed('apply', '--yes'),
  };
}

/** The seconds that `bench/floor.sh` takes for three control planes and these workers. */
export async function timeFloor(workers: number, work: string): Promise<number> {
  try {
    await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--subnet', SUBNET, '--workers', String(workers)]);
    await layOut(work);
    return round1(await runTimed('bench/floor.sh', [work]).seconds);
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  }
}

/**
 * Creates new machines, prepares the input, and deploys.
 * Returns the seconds of the deployment, including the check from outside after it.
 */
async function onBareMachines(work: string, deploy: (work: string) => Promise<number>): Promise<number> {
  await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--subnet', SUBNET]);
  await layOut(work);
  return round1((await deploy(work)) + (await runTimed('bench/outside-check.sh', [work]).seconds));
}

async function layOut(work: string): Promise<void> {
  await runProgram('mkdir', ['-p', '-m', '700', work]);
  const clusterFile = join(work, CLUSTER_FILE);
  await writeFile(clusterFile, (await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB])).stdout);
  const [planned, listed, { hosts, sshConfig }] = [
    await runProgram(TOOL, ['plan', '-f', clusterFile, ...SOURCE, '-o', 'json']),
    await runProgram(TOOL, ['artifacts', 'list', ...SOURCE, '-o', 'json']),
    await labHosts(LAB, work),
  ];
  await writeFloorWork({
    directory: work,
    sshConfig,
    plan: planSchema.parse(JSON.parse(planned.stdout)),
    artifacts: JSON.parse(listed.stdout),
    nodes: hosts,
  });
}
