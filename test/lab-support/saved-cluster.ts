import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digestOf } from '../../scripts/checks/checkout.ts';
import { SAVED_LAB_NAME } from '../../scripts/checks/soak-files.ts';
import { labPaths } from '../../src/lab/lab-paths.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { ROOT, mustKubewright } from './kubewright.ts';
import { ask } from './on-machine.ts';
import {
  clearLab,
  journalDirectory,
  machinesOf,
  raiseLab,
  writeClusterFile,
  type Machine,
  type TestLab,
} from './test-lab.ts';

/** For tests that begin with a running cluster with default settings. It stays after them, switched off. */
export const SAVED_LAB: TestLab = { name: SAVED_LAB_NAME, subnet: '10.88.248.0/24', controlPlanes: 3, workers: 1 };

/** Inside the lab's directory, so that `lab down` removes it too. */
const KEPT = join(labPaths(SAVED_LAB.name).directory, 'tests');
/** Has the digest of the code that deployed the cluster. It is written last, so a lab without it is incomplete. */
const MADE_BY = join(KEPT, 'made-by');
const SERVES_WITHIN_MS = 300_000;
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 5s';

const shapesTheCluster = (path: string): boolean =>
  /^(src\/|assets\/|package-lock\.json$|test\/lab-support\/(saved-cluster|test-lab)\.ts$)/.test(path) &&
  !path.endsWith('.test.ts');

export const codeOfSavedCluster = (): Promise<string> => digestOf(ROOT, shapesTheCluster);

/**
 * Brings back a cluster that this code has deployed and verified, and writes its cluster file and lock file. Deploys
 * and saves it first if there is none. Every test gets it as after a restart of all machines, also the first one, so
 * that the order of the tests does not matter.
 */
export async function startSavedCluster(clusterFile: string): Promise<readonly Machine[]> {
  const code = await codeOfSavedCluster();
  if (!existsSync(MADE_BY) || readFileSync(MADE_BY, 'utf8') !== code) await deployAndSave(code);
  rmSync(journalDirectory(SAVED_LAB.name), { recursive: true, force: true });
  const beganMs = Date.now();
  const { seconds } = await mustKubewright(['lab', 'restore', '--name', SAVED_LAB.name]);
  const machines = await machinesOf(SAVED_LAB.name);
  await untilServing(machines[0]!, beganMs);
  console.log(
    `the saved cluster serves after ${Math.round((Date.now() - beganMs) / 1000)} s, ` +
      `of which lab restore took ${Math.round(seconds)} s`,
  );
  await writeClusterFile(SAVED_LAB.name, clusterFile);
  copyFileSync(join(KEPT, 'cluster.lock'), clusterFile.replace(/yaml$/, 'lock'));
  return machines;
}

/** Cuts the power of the machines, so that other labs get the processors. */
export async function stopSavedCluster(): Promise<void> {
  if (!existsSync(MADE_BY)) return clearLab(SAVED_LAB);
  for (const { lab, name } of await machinesOf(SAVED_LAB.name)) await mustKubewright(['lab', 'cut', `${lab}/${name}`]);
}

async function deployAndSave(code: string): Promise<void> {
  await clearLab(SAVED_LAB);
  await raiseLab(SAVED_LAB);
  mkdirSync(KEPT);
  const clusterFile = join(KEPT, 'cluster.yaml');
  await writeClusterFile(SAVED_LAB.name, clusterFile);
  const applied = await mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
  const saved = await mustKubewright(['lab', 'save', '--name', SAVED_LAB.name]);
  writeFileSync(MADE_BY, code);
  console.log(
    `deployed the cluster in ${Math.round(applied.seconds)} s, and saved it in ${Math.round(saved.seconds)} s`,
  );
}

interface Listed {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly { readonly state: { readonly running?: { readonly startedAt: string } } }[];
  };
}

/**
 * At first, the API still shows what was true when the lab was saved. So only containers that started since then count.
 */
export async function untilServing(controlPlane: Machine, sinceMs: number): Promise<void> {
  let late: readonly string[] = [];
  const serves = ({ kind, status: { conditions = [], containerStatuses = [] } }: Listed): boolean =>
    conditions.some(
      ({ type, status }) => type === (kind === 'APIService' ? 'Available' : 'Ready') && status === 'True',
    ) && containerStatuses.every(({ state }) => Date.parse(state.running?.startedAt ?? '') >= sinceMs);
  const look = async (): Promise<true | undefined> => {
    const { exitCode, stdout, stderr } = await ask(
      controlPlane,
      `${KUBECTL} get nodes,apiservices,pods --all-namespaces -o json`,
    );
    const listed = exitCode === 0 ? (JSON.parse(stdout) as { readonly items: readonly Listed[] }).items : undefined;
    late = listed?.filter((each) => !serves(each)).map(({ kind, metadata }) => `${kind} ${metadata.name}`) ?? [stderr];
    return late.length === 0 ? true : undefined;
  };
  await pollUntil(look, {
    what: 'the saved cluster to serve',
    deadlineMs: SERVES_WITHIN_MS,
    everyMs: 2000,
    why: () => late,
  });
}
