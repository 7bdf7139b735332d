import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { beyondProtections } from '../../../src/operations/adopt/testing/first-apply.ts';
import { reportOfClient, startClient } from '../cluster-client.ts';
import { mustKubewright } from '../kubewright.ts';
import { kubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import { scratchDirectory } from '../scratch-directory.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../test-lab.ts';
import { layoutOf, settleForeign, workloadContainers } from './foreign-cluster.ts';

export type Build = (machines: readonly Machine[], directory: string) => Promise<void>;

/** What the tests of one lab share. */
export interface AdoptedLab {
  readonly file: string;
  readonly directory: string;
  /** The words that adopt the cluster of the file. */
  readonly adopt: readonly string[];
  machines: readonly Machine[];
  /** The machines of the cluster as it was built. */
  nodes: readonly Machine[];
  operator: OperatorKubectl;
  before: {
    readonly layout: ReadonlyMap<string, string>;
    readonly containers: readonly string[];
    readonly fromMs: number;
  };
}

/** The client starts before its servers do. */
const CLIENT_SETTLES_MS = 10_000;

/**
 * Before the tests of a file, lets `build` make a cluster without kubewright, and starts a client in it.
 * The last `spareMachines` stay bare.
 */
export function foreignLab(
  lab: TestLab,
  build: Build,
  { spareMachines }: { readonly spareMachines: number },
): AdoptedLab {
  const directory = scratchDirectory();
  const file = join(directory, 'cluster.yaml');
  const adopt = ['adopt', '-f', file, '--yes', '--source', 'go', '--allow', 'adopt-untried,api-pause,readiness-pause'];
  const state: AdoptedLab = {
    file,
    directory,
    adopt,
    machines: [],
    nodes: [],
    operator: { program: '', kubeconfig: '' },
    before: { layout: new Map(), containers: [], fromMs: 0 },
  };

  beforeAll(async () => {
    await clearLab(lab);
    const machines = await raiseLab(lab);
    const nodes = machines.slice(0, machines.length - spareMachines);
    await build(nodes, directory);
    const operator = await settleForeign(nodes, directory);
    // A node that joins later has only the images of this release.
    const version = await kubectl(operator, 'get', 'nodes', '-o=jsonpath={.items[0].status.nodeInfo.kubeletVersion}');
    await startClient(operator, nodes.at(-1)!, version.slice(1));
    const before = {
      layout: await layoutOf(nodes),
      containers: await workloadContainers(operator),
      fromMs: Date.now() + CLIENT_SETTLES_MS,
    };
    Object.assign(state, { machines, nodes, operator, before });
  });
  afterAll(() => clearLab(lab));
  return state;
}

/** The steps that `apply` would run, besides the protections that an adoption leaves to it. */
export async function stepsLeft({ file }: Pick<AdoptedLab, 'file'>): Promise<readonly string[]> {
  const { stdout } = await mustKubewright(['plan', '-f', file, '--source', 'go', '-o', 'json']);
  return beyondProtections(JSON.parse(stdout) as PlanJson);
}

/** The codes of everything that the command finds, each once. Adopted clusters may have old releases. */
export async function codesOf(command: 'verify' | 'audit', { file }: AdoptedLab): Promise<readonly string[]> {
  const { findings } = JSON.parse((await mustKubewright([command, '-f', file, '-o', 'json'])).stdout) as ReportJson;
  return [...new Set(findings.map(({ code }) => code))].filter((code) => code !== 'security-fix-missing');
}

/** The containers of workloads now, and the DNS and HTTP requests that have failed since the cluster was built. */
export async function workloadsOf({
  operator,
  before,
}: AdoptedLab): Promise<{ readonly containers: readonly string[]; readonly failures: readonly object[] }> {
  const { counts, failures } = await reportOfClient(operator);
  console.log(
    `requests: ${JSON.stringify(counts)}; ` +
      `failed reads of the API: ${failures.filter(({ kind }) => kind === 'api').length}`,
  );
  return {
    containers: await workloadContainers(operator),
    failures: failures.filter(({ kind, atMs }) => kind !== 'api' && atMs > before.fromMs),
  };
}
