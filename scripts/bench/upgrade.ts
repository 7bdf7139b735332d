import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { mustKubewright } from '../../test/lab-support/kubewright.ts';
import { untilServing } from '../../test/lab-support/saved-cluster.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../test/lab-support/test-lab.ts';
import { awaitIdleHost } from './host-load.ts';
import { labHosts, ROUNDS, SOURCE, type Store } from './lab-work.ts';
import { medianRatio, middle } from './median.ts';
import { round1, runTimed } from './run-timed.ts';
import { timeApply } from './time-apply.ts';

const LAB: TestLab = { name: 'kwuptime', subnet: '10.88.230.0/24', controlPlanes: 3, workers: 2 };
const [FROM, TO] = ['1.36.3', '1.36.8'] as const;
const PROGRAMS = ['kubeadm', 'kubelet', 'kubectl'];
const ARCHIVES = { 'control-plane': ['images-control-plane', 'images-node'], worker: ['images-node'] } as const;

const artifactList = z.object({ artifacts: z.array(z.object({ name: z.string(), path: z.string().optional() })) });

interface Round {
  readonly scriptSeconds: number;
  readonly applySeconds: number;
}

/**
 * Compares an upgrade to another patch release by `bench/upgrade.sh` and by apply. They alternate, each on the same
 * saved cluster, with the same files in the cache. If it cannot be measured here, returns the reason.
 */
export async function measureUpgrade(store: Store): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-upgrade-'));
  try {
    await mustKubewright(['artifacts', 'ensure', '--kubernetes', TO, ...SOURCE]);
    const saved = await deployAndSave(join(directory, 'saved'));
    const rounds: Round[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const [ofScript, ofApply] = [join(directory, `${round}`), join(directory, `${round}-apply`)];
      await restore(saved, ofApply);
      const applySeconds = round1(await timeApply(fileIn(ofApply)).seconds);
      console.log(`round ${round + 1}: apply ${applySeconds} s`);
      await restore(saved, ofScript);
      await layOut(ofScript);
      const scriptSeconds = round1(await runTimed('bench/upgrade.sh', [ofScript, TO]).seconds);
      console.log(`round ${round + 1}: script ${scriptSeconds} s`);
      rounds.push({ scriptSeconds, applySeconds });
      store(figuresOf(rounds));
    }
    return figuresOf(rounds);
  } finally {
    await clearLab(LAB);
    await rm(directory, { recursive: true, force: true });
  }
}

function figuresOf(rounds: readonly Round[]): object {
  const median = (key: keyof Round): number => round1(middle(rounds.map((round) => round[key])));
  return {
    from: FROM,
    to: TO,
    rounds,
    medianSeconds: { script: median('scriptSeconds'), apply: median('applySeconds') },
    ratio: medianRatio(rounds, 'applySeconds', 'scriptSeconds'),
  };
}

const fileIn = (work: string): string => join(work, 'cluster.yaml');

interface Saved {
  /** Has the lock file of the deployment, and a cluster file with the new release. */
  readonly directory: string;
  readonly controlPlane: Machine;
}

async function deployAndSave(directory: string): Promise<Saved> {
  await clearLab(LAB);
  const controlPlane = (await raiseLab(LAB)).find(({ role }) => role === 'control-plane');
  if (controlPlane === undefined) throw new Error(`the lab ${LAB.name} has no control plane`);
  await mkdir(directory, { mode: 0o700 });
  await writeClusterFile(LAB.name, fileIn(directory), {}, { kubernetes: { version: FROM } });
  await timeApply(fileIn(directory)).seconds;
  await untilServing(controlPlane, 0);
  await mustKubewright(['lab', 'save', '--name', LAB.name]);
  await writeClusterFile(LAB.name, fileIn(directory), {}, { kubernetes: { version: TO } });
  return { directory, controlPlane };
}

/** Also the first upgrade gets a restored cluster, so that all start from the same state. */
async function restore({ directory, controlPlane }: Saved, work: string): Promise<void> {
  const beganMs = Date.now();
  await mustKubewright(['lab', 'restore', '--name', LAB.name]);
  await cp(directory, work, { recursive: true });
  await untilServing(controlPlane, beganMs);
  await awaitIdleHost();
  console.log(`restored the cluster in ${Math.round((Date.now() - beganMs) / 1000)} s`);
}

/** Prepares the input for `bench/upgrade.sh`. */
async function layOut(work: string): Promise<void> {
  const { stdout } = await mustKubewright(['artifacts', 'list', '--kubernetes', TO, ...SOURCE, '-o', 'json']);
  const { artifacts } = artifactList.parse(JSON.parse(stdout));
  const paths = (names: readonly string[]): string =>
    artifacts.flatMap(({ name, path }) => (path !== undefined && names.includes(name) ? [`${path}\n`] : [])).join('');
  const { hosts, sshConfig } = await labHosts(LAB.name, work);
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
