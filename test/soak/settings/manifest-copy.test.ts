import { expect, it } from 'vitest';
import { EditedCluster } from '../../lab-support/edited-cluster.ts';
import { kubewright } from '../../lab-support/kubewright.ts';

const SCHEDULER = '/etc/kubernetes/manifests/kube-scheduler.yaml';

const cluster = new EditedCluster();

it('a copy of a manifest stops a change of its component', async () => {
  await cluster.on('cp-1', `cp -p ${SCHEDULER} ${SCHEDULER}.bak`);
  const spec = { controlPlane: { scheduler: { extraArgs: { v: '2' } } } };
  expect(await cluster.tryApply({ spec })).toMatchObject({
    exitCode: 5,
    said: expect.stringContaining('kube-scheduler.yaml.bak'),
  });
  expect((await kubewright(['audit', '-f', cluster.file])).stdout).toContain('manifest-twice');
});
