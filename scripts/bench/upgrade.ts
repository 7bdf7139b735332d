import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { labHosts, ROUNDS } from './lab-work.ts';
import { middle } from './median.ts';
import { round1, runTimed } from './run-timed.ts';

const LAB = 'kwuptime';
const SUBNET = '10.88.230.0/24';
const TOOL = 'bin/kubewright';
const [FROM, TO] = ['1.36.3', '1.36.8'] as const;
const PROGRAMS = ['kubeadm', 'kubelet', 'kubectl'];
const ARCHIVES = { 'control-plane': ['images-control-plane', 'images-node'], worker: ['images-node'] } as const;

const artifactList = z.object({ artifacts: z.array(z.object({ name: z.string(), path: z.string().optional() })) });

interface Round {
  readonly scriptSeconds: number;
  readonly applySeconds: number;
}

/**
 * Compares an upgrade to another patch release by `bench/upgrade.sh` and by apply. They alternate, each on a new
 * cluster, with the same files in the cache. If it cannot be measured here, returns the reason.
 */
export async function measureUpgrade(): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-upgrade-'));
  try {
    await runProgram(TOOL, ['artifacts', 'ensure', '--kubernetes', TO]);
    const rounds: Round[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const scriptSeconds = await onNewCluster(join(directory, `${round}`), async (work) => {
        await layOut(work);
        return runTimed('bench/upgrade.sh', [work, TO]).seconds;
      });
      const applySeconds = await onNewCluster(join(directory, `${round}-apply`), async (work) => {
        await writeClusterFile(work, TO);
        return runTimed(TOOL, ['apply', '-f', fileIn(work), '--yes', '--no-verify']).seconds;
      });
      rounds.push({ scriptSeconds, applySeconds });
      console.log(`round ${round + 1}: script ${scriptSeconds} s, apply ${applySeconds} s`);
    }
    const [script, apply] = [
      middle(rounds.map(({ scriptSeconds }) => scriptSeconds)),
      middle(rounds.map(({ applySeconds }) => applySeconds)),
    ];
    return {
      from: FROM,
      to: TO,
      rounds,
      medianSeconds: { script, apply },
      ratio: Math.round((apply / script) * 100) / 100,
    };
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    await rm(directory, { recursive: true, force: true });
  }
}

const fileIn = (work: string): string => join(work, 'cluster.yaml');

/** Deploys three control planes and two workers with the old release, and measures the upgrade. */
async function onNewCluster(work: string, upgrade: (work: string) => Promise<number>): Promise<number> {
  await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--subnet', SUBNET, '--control-planes', '3', '--workers', '2']);
  await mkdir(work, { recursive: true, mode: 0o700 });
  await writeClusterFile(work, FROM);
  await runTimed(TOOL, ['apply', '-f', fileIn(work), '--yes', '--no-verify']).seconds;
  return round1(await upgrade(work));
}

async function writeClusterFile(work: string, version: string): Promise<void> {
  const { stdout } = await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB]);
  const whole = z.looseObject({ spec: z.looseObject({}) }).parse(parse(stdout));
  await writeFile(fileIn(work), stringify({ ...whole, spec: { ...whole.spec, kubernetes: { version } } }));
}

/** Prepares the input for `bench/upgrade.sh`. */
async function layOut(work: string): Promise<void> {
  const { stdout } = await runProgram(TOOL, ['artifacts', 'list', '--kubernetes', TO, '-o', 'json']);
  const { artifacts } = artifactList.parse(JSON.parse(stdout));
  const paths = (names: readonly string[]): string =>
    artifacts.flatMap(({ name, path }) => (path !== undefined && names.includes(name) ? [`${path}\n`] : [])).join('');
  const { hosts, sshConfig } = await labHosts(LAB, work);
  const files = {
    hosts: hosts.map(({ name, role }) => `${name} ${role}\n`).join(''),
    ssh_config: sshConfig,
    programs: paths(PROGRAMS),
    ...Object.fromEntries(Object.entries(ARCHIVES).map(([role, names]) => [`images/${role}`, paths(names)])),
  };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(work, path)), { recursive: true });
    await writeFile(join(work, path), text);
  }
}
