import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodesOf } from '../../lab-support/cluster-objects.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { authorityOf, killApplyAt, runsKubeadm, timesAdded, timesStarted } from '../../lab-support/kill-tool.ts';
import { kubewright, mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { cachedKubectl } from '../../lab-support/operator-kubectl.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { isControlPlane } from '../../lab-support/shared-cluster.ts';
import { raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

/** A fourth control plane joins the saved cluster. The next `lab restore` removes its machine. */
describe('the tool is killed while kubeadm join runs', () => {
  const directory = scratchDirectory();
  const [clusterFile, kubeconfig] = [join(directory, 'cluster.yaml'), join(directory, 'kubeconfig')];
  let joining: Machine;
  let others: readonly Machine[];
  let authority: string;
  let isRunningAfterwards: boolean;
  let again: Ended;

  beforeAll(async () => {
    others = (await startSavedCluster(clusterFile)).filter(isControlPlane);
    const machines = await raiseLab({ ...SAVED_LAB, controlPlanes: 4 });
    joining = machines.find(({ name }) => name === 'cp-4')!;
    authority = await authorityOf(others[0]!);
    await writeClusterFile(SAVED_LAB.name, clusterFile);
    await killApplyAt(clusterFile, { look: () => runsKubeadm(joining, 'join') });
    isRunningAfterwards = await runsKubeadm(joining, 'join');
    again = await kubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', '-o', 'json']);
    console.log(`apply after the kill: ${again.seconds.toFixed(1)} s`);
  });
  afterAll(stopSavedCluster);

  it('the join goes on without it', () => expect(isRunningAfterwards).toBe(true));

  it('the next apply ends with 0', () =>
    expect(again.exitCode, `${again.stderr}\n${again.stdout.slice(-2000)}`).toBe(0));

  it('kubeadm join ran once, and etcd was given the member once', async () => {
    expect(await timesStarted(joining, `${joining.name}/join`)).toBe(1);
    expect(await timesAdded(others[0]!, joining)).toBe(1);
    const members = await etcdMembers(others[0]!);
    expect(members.map(({ name, isLearner }) => ({ name, isLearner }))).toEqual(
      [...others, joining].map(({ name }) => ({ name, isLearner: false })),
    );
  });

  it('the cluster is the same, with one node more', async () => {
    expect(await authorityOf(joining)).toBe(authority);
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    const nodes = await nodesOf({ program: await cachedKubectl(), kubeconfig });
    expect(nodes.find(({ name }) => name === joining.name)).toEqual({
      name: joining.name,
      isReady: true,
      isControlPlane: true,
      addresses: [joining.address],
    });
  });

  it('nothing is left to do', async () => {
    expect((await kubewright(['plan', '-f', clusterFile, '--exit-code'])).exitCode).toBe(0);
  });
});
