import { expect, it } from 'vitest';
import { EditedCluster, KUBECTL } from '../../lab-support/edited-cluster.ts';

const DNS = `${KUBECTL} -n kube-system`;

const cluster = new EditedCluster();
const corefile = (): Promise<string> =>
  cluster.on('cp-1', `${DNS} get configmap coredns -o 'jsonpath={.data.Corefile}'`);

it('settings of DNS come and go, and a broken Corefile goes back', async () => {
  const before = await corefile();
  const dns = {
    replicas: 3,
    resources: { limits: { memory: '1024Mi' } },
    stubDomains: { 'corp.example': [cluster.machines[0]!.address] },
    extraPlugins: 'log',
  };
  await cluster.apply({ spec: { dns } });
  const changed = await corefile();
  expect([await cluster.dnsSize(), changed]).toEqual(['3 1Gi', expect.stringContaining('corp.example:53')]);
  expect(await cluster.tryApply({ spec: { dns: { ...dns, extraPlugins: 'nonsense' } } })).toMatchObject({
    said: expect.stringMatching(/restored the old ones[^]*Unknown directive 'nonsense'/),
  });
  expect(await corefile()).toBe(changed);
  await cluster.apply({});
  expect([await cluster.dnsSize(), await corefile()]).toEqual(['2 170Mi', before]);
});
