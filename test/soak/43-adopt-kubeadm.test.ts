import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { testAdoption } from '../lab-support/adoption/adoption-tests.ts';
import { DOCUMENTED_VERSION, buildAsDocumented } from '../lab-support/adoption/documented-cluster.ts';
import { DOCUMENTED_LAB } from '../lab-support/adoption/foreign-cluster.ts';
import { mustKubewright } from '../lab-support/kubewright.ts';
import { read } from '../lab-support/on-machine.ts';
import { kubectl } from '../lab-support/operator-kubectl.ts';

const TO = '1.34.3';
const lab = testAdoption(DOCUMENTED_LAB, buildAsDocumented);
const OF_FILE = ['-f', lab.file, '--source', 'go'];
const ofNodes = async (field: string): Promise<readonly string[]> =>
  (await kubectl(lab.operator, 'get', 'nodes', '-o', `jsonpath={.items[*].status.nodeInfo.${field}}`)).split(' ');
const etcdImage = (): Promise<string> => read(lab.machines[0]!, 'grep image: /etc/kubernetes/manifests/etcd.yaml');

it('has kept the packaged containerd and etcd 3.5', async () => {
  expect((await ofNodes('containerRuntimeVersion')).filter((version) => version.startsWith('containerd://1.'))).toHaveLength(lab.machines.length - 1);
  expect(await etcdImage()).toContain('etcd:3.5.');
});

it('upgrades to 1.34 by way of etcd 3.5.33, which replaces containerd', async () => {
  await mustKubewright(['artifacts', 'ensure', '--source', 'go', '--kubernetes', TO]);
  writeFileSync(lab.file, readFileSync(lab.file, 'utf8').replace(`version: ${DOCUMENTED_VERSION}`, `version: ${TO}`));
  const { steps } = JSON.parse((await mustKubewright(['plan', ...OF_FILE, '-o', 'json'])).stdout) as { readonly steps: readonly { readonly title: string }[] };
  expect(steps.map(({ title }) => title)).toContain('run etcd 3.5.33 before 3.6.5');
  await mustKubewright(['apply', ...OF_FILE, '--yes']);
  expect(await ofNodes('kubeletVersion')).toEqual(lab.machines.map(() => `v${TO}`));
  expect((await ofNodes('containerRuntimeVersion')).filter((version) => !/^containerd:\/\/v?2\./.test(version))).toEqual([]);
  expect(await etcdImage()).toContain('etcd:3.6.5');
  expect(await kubectl(lab.operator, 'get', 'secret', 'before', '-o', 'jsonpath={.data.word}')).toBe(btoa('kept'));
  await mustKubewright(['audit', '-f', lab.file]);
});
