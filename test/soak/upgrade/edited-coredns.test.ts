import { expect, it } from 'vitest';
import { EditedCluster, KUBECTL } from '../../lab-support/edited-cluster.ts';

const DNS = `${KUBECTL} -n kube-system`;

const cluster = new EditedCluster();

it('an upgrade keeps a CoreDNS that was changed by hand, and passes an exception on to kubeadm', async () => {
  await cluster.on(
    'cp-1',
    `${DNS} scale deployment coredns --replicas 4 && ${DNS} set resources deployment coredns --limits memory=512Mi`,
  );
  await cluster.on('cp-1', `${DNS} rollout status deployment/coredns --timeout=100s`);
  await cluster.on(
    'cp-1',
    `${DNS} create quota none --hard=count/jobs.batch=0 && ${DNS} wait quota/none '--for=jsonpath={.status.hard}'`,
  );
  const spec = { kubernetes: { version: '1.36.8' } };
  expect(await cluster.tryApply({ spec })).toMatchObject({ exitCode: 5, said: expect.stringContaining('CreateJob') });
  await cluster.apply({ spec, flags: ['--allow', 'kubeadm-check'] });
  expect(await cluster.dnsSize()).toBe('4 512Mi');
});
