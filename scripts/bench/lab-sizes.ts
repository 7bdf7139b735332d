import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { round1, runTimed } from './run-timed.ts';
import { uplinkOf } from './uplink.ts';
import { timeFloor } from './floor.ts';
import { busySeconds } from './host-load.ts';

const LAB = 'kwsizes';
const SUBNET = '10.88.211.0/24';
const TOOL = 'bin/kubewright';

interface Size {
  readonly workers: number;
  /** Speed of the uplink. Default: no limit. */
  readonly megabits?: number;
}

const SIZES: readonly Size[] = [
  { workers: 1 },
  { workers: 3 },
  { workers: 3, megabits: 100 },
  { workers: 9 },
  { workers: 10 },
];

/** The plain script shows which part of the time for a large lab is that of the host. */
const SCRIPT_WORKERS = 9;

/**
 * Deploys and verifies clusters of several sizes, and counts the bytes on the uplink.
 * If no lab can be created, returns the reason.
 */
export async function measureLabSizes(): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-sizes-'));
  try {
    const clusters: object[] = [];
    for (const size of SIZES) {
      clusters.push({ ...size, ...(await deploy(size, join(directory, 'cluster.yaml'))) });
      console.log(JSON.stringify(clusters.at(-1)));
    }
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    return {
      clusters,
      script: { workers: SCRIPT_WORKERS, seconds: await timeFloor(SCRIPT_WORKERS, join(directory, 'floor')) },
    };
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    await rm(directory, { recursive: true, force: true });
  }
}

async function deploy({ workers, megabits }: Size, file: string): Promise<object> {
  await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  await runProgram(TOOL, [
    'lab',
    'up',
    '--name',
    LAB,
    '--subnet',
    SUBNET,
    '--control-planes',
    '3',
    '--workers',
    String(workers),
  ]);
  await writeFile(file, (await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB])).stdout);
  const uplink = await uplinkOf(LAB);
  if (megabits !== undefined) await uplink.limit(megabits);
  const before = { sentBytes: uplink.sentBytes(), busySeconds: busySeconds() };
  const applySeconds = round1(await runTimed(TOOL, ['apply', '-f', file, '--yes', '--no-verify']).seconds);
  const processorSeconds = round1(busySeconds() - before.busySeconds);
  return {
    applySeconds,
    processorSeconds,
    ...verify(file),
    sentMB: round1((uplink.sentBytes() - before.sentBytes) / 1e6),
  };
}

/** Runs `verify`, and prints what it finds. A finding is a result too, so it does not end the measurements. */
function verify(file: string): { readonly verifySeconds: number; readonly isVerified: boolean } {
  const beganMs = performance.now();
  const { status } = spawnSync(TOOL, ['verify', '-f', file], { stdio: ['ignore', 'inherit', 'ignore'] });
  return { verifySeconds: round1((performance.now() - beganMs) / 1000), isVerified: status === 0 };
}
