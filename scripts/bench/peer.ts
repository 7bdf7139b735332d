import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../test/lab-support/test-lab.ts';
import { awaitCluster, type ClusterPaths } from './await-cluster.ts';
import { busySeconds } from './host-load.ts';
import { ROUNDS, type Store } from './lab-work.ts';
import { K0S_DATA, writePeerWork } from './peer-work.ts';
import { round1 } from './run-timed.ts';
import { timeApply } from './time-apply.ts';

const LAB: TestLab = { name: 'kwpeer', subnet: '10.88.146.0/24', controlPlanes: 3, workers: 1 };

interface Runner {
  readonly paths: ClusterPaths;
  /** Not timed. Returns the deployment. */
  readonly prepare: (directory: string, machines: readonly Machine[]) => Promise<() => Promise<unknown>>;
}

interface Spent {
  readonly exitSeconds: number;
  readonly checkSeconds: number;
  /** Of the whole host, until the check. */
  readonly cpuSeconds: number;
}

const kubewright: Runner = {
  paths: { kubeconfig: '/etc/kubernetes/admin.conf', pki: '/etc/kubernetes/pki' },
  prepare: async (directory) => () => timeApply(join(directory, 'cluster.yaml')).seconds,
};

const k0sctl = (peer: string): Runner => ({
  paths: { kubeconfig: `${K0S_DATA}/pki/admin.conf`, pki: `${K0S_DATA}/pki` },
  prepare: async (cwd, machines) => {
    const SSH_KNOWN_HOSTS = await writePeerWork({ directory: cwd, machines, peer });
    const env = { HOME: cwd, XDG_CACHE_HOME: cwd, SSH_KNOWN_HOSTS, SSH_AUTH_SOCK: undefined };
    return () => runProgram(join(peer, 'k0sctl'), ['apply'], { cwd, env });
  },
});

/**
 * Races k0sctl from bare machines to the same check from outside. `KUBEWRIGHT_BENCH_PEER` names a folder with `k0sctl`,
 * and with `k0s-VERSION` without embedded programs.
 */
export async function measurePeer(store: Store): Promise<object> {
  const folder = process.env['KUBEWRIGHT_BENCH_PEER'];
  if (!folder) return { notMeasured: 'KUBEWRIGHT_BENCH_PEER names no folder with the programs of k0sctl and k0s' };
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const { stdout } = await runProgram(resolve(folder, 'k0sctl'), ['version']);
  const version = /\d+\.\d+\.\d+/.exec(stdout)?.[0];
  const rounds: { own: Spent; peer: Spent }[] = [];
  const [own, peer] = [(): Promise<Spent> => race(kubewright), (): Promise<Spent> => race(k0sctl(resolve(folder)))];
  // kubewright starts, because its first run compresses the images that both send.
  for (let round = 0; round < ROUNDS; round += 1) {
    rounds.push(round % 2 === 0 ? { own: await own(), peer: await peer() } : { peer: await peer(), own: await own() });
    console.log(`round ${round + 1}: ${JSON.stringify(rounds.at(-1))}`);
    store({ version, rounds });
  }
  return { version, rounds };
}

async function race({ paths, prepare }: Runner): Promise<Spent> {
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-peer-'));
  try {
    await clearLab(LAB);
    const machines = await raiseLab(LAB);
    await writeClusterFile(LAB.name, join(directory, 'cluster.yaml'));
    const deploy = await prepare(directory, machines);
    await runProgram('sync', []);
    const [began, busyBefore] = [performance.now(), busySeconds()];
    const elapsed = (): number => round1((performance.now() - began) / 1000);
    await deploy();
    const exitSeconds = elapsed();
    await awaitCluster(machines, paths);
    return { exitSeconds, checkSeconds: elapsed(), cpuSeconds: round1(busySeconds() - busyBefore) };
  } finally {
    await clearLab(LAB);
    await rm(directory, { recursive: true, force: true });
  }
}
