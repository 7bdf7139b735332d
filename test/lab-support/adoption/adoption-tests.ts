import { expect, it } from 'vitest';
import { kubewright, mustKubewright, startKubewright } from '../kubewright.ts';
import { read } from '../on-machine.ts';
import { kubectl } from '../operator-kubectl.ts';
import type { TestLab } from '../test-lab.ts';
import { hostFlags, layoutOf } from './foreign-cluster.ts';
import { foreignLab, stepsLeft, workloadsOf, type AdoptedLab, type Build } from './foreign-lab.ts';

/** Every layout has these steps, also after an undo, which leaves images and certificates. */
const COMMON_STEPS = ['/prepare', '/proxy', '/kube-controller-manager', '/kubelet', 'cluster/record-settings'];

/**
 * Defines the tests for a cluster that `build` makes: adopt, undo, adopt with kills, finish, and add a node.
 * A run is killed when one of `killedAt` starts.
 */
export function testAdoption(lab: TestLab, build: Build, killedAt = COMMON_STEPS): AdoptedLab {
  const state = foreignLab(lab, build, { spareMachines: 1 });
  const { adopt } = state;

  it('adopts the cluster through one host, and then plans only the protections', async () => {
    await mustKubewright([...adopt, ...hostFlags(state.machines[0]!)]);
    expect(await stepsLeft(state)).toEqual([]);
    for (const node of state.nodes)
      expect(await read(node, 'readlink /proc/$(systemctl show -p MainPID --value kubelet)/exe')).toContain(
        '/kubewright/store/',
      );
  });

  it('restores the old layout, and keeps a write from in between', async () => {
    await kubectl(state.operator, 'create', 'secret', 'generic', 'between', '--from-literal=word=kept');
    await mustKubewright(['adopt', '--undo', '-f', state.file, '--yes']);
    expect(await layoutOf(state.nodes)).toEqual(state.before.layout);
    expect(await kubectl(state.operator, 'get', 'secret', 'between', '-o', 'jsonpath={.data.word}')).toBe(btoa('kept'));
    expect((await kubewright(['plan', '-f', state.file, '--source', 'go'])).exitCode).toBe(5);
  });

  it('continues after five kills, and no workload notices any of it', async () => {
    for (const step of killedAt) await killAt(adopt, step);
    await mustKubewright(adopt);
    expect(await workloadsOf(state)).toEqual({ containers: state.before.containers, failures: [] });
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
  const onLine = (line: string): void =>
    void (line.includes('"step.started"') && line.includes(`${step}"`) && child.kill('SIGKILL'));
  const { child, ended } = startKubewright([...words, '-o', 'json'], { onLine });
  const { exitCode, stderr } = await ended;
  expect(exitCode, `${step}: ${stderr}`).toBeNull();
}
