import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { withFaults } from './testing/meet-faults.ts';

vi.setConfig({ testTimeout: 300_000 });
// `verify` looks into the cache for the names of images.
beforeAll(() => void vi.stubEnv('KUBEWRIGHT_CACHE', '/none/cache'));
afterAll(() => void vi.unstubAllEnvs());

it.each([
  [['lost worker', 'full etcd'], 'node remove --dead w-1', 'etcd defrag -f cluster.yaml'],
  [['control plane that is off'], 'node remove cp-3', 'verify -f cluster.yaml'],
  [
    ['moved kube-scheduler', 'reinstalled control plane'],
    'apply --allow reinstalled=cp-3',
    'apply --allow reinstalled=cp-3 --allow repair=cp-2',
  ],
])('a refusal advises the first cure: %j, %s', async (faults, given, next) => {
  const { exitCode, stderr } = await withFaults(...faults).run([...given.split(' '), '--yes']);
  expect([exitCode, stderr.trimEnd().split('\n').at(-1)], stderr).toEqual([5, `next: kubewright ${next}`]);
});

it('plan advises apply for a repair, because it does not take that flag', async () => {
  const { run, file } = withFaults('moved kube-scheduler', 'control plane that is off');
  file.remove(['cp-1']);
  const { stderr } = await run(['plan']);
  expect(stderr).toContain('\nnext: kubewright apply --allow repair=cp-2');
});

it('advises apply for a node that was deleted from the file before an edit', async () => {
  const { run, file } = withFaults('lost worker');
  file.remove(['w-1']);
  const { stderr } = await run(['node', 'remove', 'cp-3', '--yes']);
  expect(stderr).toContain('kubewright apply -f cluster.yaml --dead w-1');
});

it('a failed run ends with the advice of its first failure', async () => {
  const { run } = withFaults('lost control plane', 'full etcd');
  expect((await run(['node', 'remove', '--dead', 'cp-2', '--yes'])).stdout).toContain(
    '\nnext: run kubewright etcd defrag. Then continue with kubewright apply --allow remove=cp-2 --dead cp-2\n',
  );
});

it('one apply removes a dead control plane, and makes the repair that its member blocks', async () => {
  const { file, ill, run } = withFaults('lost containerd unit', 'lost control plane');
  file.remove(['cp-3']);
  const { exitCode, stdout, stderr } = await run(['apply', '--dead', 'cp-3', '--yes']);
  expect([exitCode, ill.world.violations], `${stderr}${stdout}`).toEqual([0, []]);
  expect(stderr.split('the repair has ended')[0]).toContain('stops all writes');
});
