import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reportOfClient, startClient } from '../cluster-client.ts';
import { kubewright, mustKubewright, startKubewright } from '../kubewright.ts';
import { kubectl } from '../operator-kubectl.ts';
import type { OperatorKubectl } from '../operator-kubectl.ts';
import { scratchDirectory } from '../scratch-directory.ts';
import { clearLab, raiseLab } from '../test-lab.ts';
import type { Machine, TestLab } from '../test-lab.ts';
import { hostFlags, layoutOf, settleForeign, workloadContainers } from './foreign-cluster.ts';

/** Every layout has these steps, also after an undo, which leaves images and certificates. */
const COMMON_STEPS = ['/prepare', '/proxy', '/kube-controller-manager', '/kubelet', 'cluster/record-settings'];

/** What the tests of one lab share. */
export interface AdoptedLab {
  readonly file: string;
  readonly directory: string;
  machines: readonly Machine[];
  operator: OperatorKubectl;
}

const stepsOf = (stdout: string): readonly string[] => (JSON.parse(stdout) as { readonly steps: readonly { readonly id: string }[] }).steps.map(({ id }) => id);

/** Defines the tests for a cluster that `build` makes: adopt, undo, adopt with kills, finish, and add a node. A run is killed when one of `killedAt` starts. */
export function testAdoption(lab: TestLab, build: (machines: readonly Machine[]) => Promise<void>, killedAt = COMMON_STEPS): AdoptedLab {
  const directory = scratchDirectory();
  const state: AdoptedLab = { file: join(directory, 'cluster.yaml'), directory, machines: [], operator: { program: '', kubeconfig: '' } };
  const adopt = ['adopt', '-f', state.file, '--yes', '--source', 'go', '--allow', 'adopt-untried,api-pause,readiness-pause'];
  const nodes = (): readonly Machine[] => state.machines.slice(0, -1);
  let before: { readonly layout: ReadonlyMap<string, string>; readonly containers: readonly string[]; readonly fromMs: number };

  beforeAll(async () => {
    await clearLab(lab);
    state.machines = await raiseLab(lab);
    await build(nodes());
    state.operator = await settleForeign(nodes(), directory);
    // A node that joins later has only the images of this release.
    const version = await kubectl(state.operator, 'get', 'nodes', '-o', 'jsonpath={.items[0].status.nodeInfo.kubeletVersion}');
    await startClient(state.operator, nodes().at(-1)!, nodes(), version.slice(1));
    before = { layout: await layoutOf(nodes()), containers: await workloadContainers(state.operator), fromMs: Date.now() + 10_000 };
  });
  afterAll(() => clearLab(lab));

  it('adopts the cluster through one host, and then plans nothing', async () => {
    await mustKubewright([...adopt, ...hostFlags(nodes()[0]!)]);
    expect(stepsOf((await mustKubewright(['plan', '-f', state.file, '--source', 'go', '-o', 'json'])).stdout)).toEqual([]);
  });

  it('restores the old layout, and keeps a write from in between', async () => {
    await kubectl(state.operator, 'create', 'secret', 'generic', 'between', '--from-literal=word=kept');
    await mustKubewright(['adopt', '--undo', '-f', state.file, '--yes']);
    expect(await layoutOf(nodes())).toEqual(before.layout);
    expect(await kubectl(state.operator, 'get', 'secret', 'between', '-o', 'jsonpath={.data.word}')).toBe(btoa('kept'));
    expect((await kubewright(['plan', '-f', state.file, '--source', 'go'])).exitCode).toBe(5);
  });

  it('continues after five kills, and no workload notices any of it', async () => {
    for (const step of killedAt) await killAt(adopt, step);
    await mustKubewright(adopt);
    expect(await workloadContainers(state.operator)).toEqual(before.containers);
    expect((await reportOfClient(state.operator)).failures.filter(({ kind, atMs }) => kind !== 'api' && atMs > before.fromMs)).toEqual([]);
  });

  it('adds a node only after --finish', async () => {
    const { name, address } = state.machines.at(-1)!;
    const add = ['node', 'add', `${name}=${address}`, '-f', state.file, '--yes', '--source', 'go'];
    expect((await kubewright(add)).exitCode).toBe(5);
    await mustKubewright(['adopt', '--finish', '-f', state.file, '--yes']);
    await mustKubewright(add);
    await mustKubewright(['audit', '-f', state.file]);
  });
  return state;
}

async function killAt(words: readonly string[], step: string): Promise<void> {
  const onLine = (line: string): void => void (line.includes('"step.started"') && line.includes(`${step}"`) && child.kill('SIGKILL'));
  const { child, ended } = startKubewright([...words, '-o', 'json'], { onLine });
  const { exitCode, stderr } = await ended;
  expect(exitCode, `${step}: ${stderr}`).toBeNull();
}
