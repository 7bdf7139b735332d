import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { testAdoption } from '../../lab-support/adoption/adoption-tests.ts';
import { backUpAndRestore } from '../../lab-support/adoption/back-up-and-restore.ts';
import { DOCUMENTED_VERSION, buildAsDocumented } from '../../lab-support/adoption/documented-cluster.ts';
import { DOCUMENTED_LAB } from '../../lab-support/adoption/foreign-cluster.ts';
import { olderArtifacts } from '../../lab-support/adoption/older-artifacts.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';

const TO = '1.34.3';
const lab = testAdoption(DOCUMENTED_LAB, buildAsDocumented);
const OF_FILE = ['-f', lab.file, '--source', 'go'];
const ofNodes = async (field: string): Promise<readonly string[]> =>
  (await kubectl(lab.operator, 'get', 'nodes', '-o', `jsonpath={.items[*].status.nodeInfo.${field}}`)).split(' ');
const oldSecret = (): Promise<string> =>
  kubectl(lab.operator, 'get', 'secret', 'before', '-o', 'jsonpath={.data.word}');
const etcdImage = (): Promise<string> => read(lab.machines[0]!, 'grep image: /etc/kubernetes/manifests/etcd.yaml');

it('has kept the packaged containerd and etcd 3.5', async () => {
  expect(
    (await ofNodes('containerRuntimeVersion')).filter((version) => version.startsWith('containerd://1.')),
  ).toHaveLength(lab.machines.length - 1);
  expect(await etcdImage()).toContain('etcd:3.5.');
});

it('upgrades to 1.34 by way of etcd 3.5.33, which replaces containerd', async () => {
  await olderArtifacts(TO, lab.directory);
  writeFileSync(lab.file, readFileSync(lab.file, 'utf8').replace(`version: ${DOCUMENTED_VERSION}`, `version: ${TO}`));
  const { steps } = JSON.parse((await mustKubewright(['plan', ...OF_FILE, '-o', 'json'])).stdout) as {
    readonly steps: readonly { readonly title: string }[];
  };
  expect(steps.map(({ title }) => title)).toContain('run etcd 3.5.33 before 3.6.5');
  await mustKubewright(['apply', ...OF_FILE, '--yes']);
  expect(await ofNodes('kubeletVersion')).toEqual(lab.machines.map(() => `v${TO}`));
  expect(
    (await ofNodes('containerRuntimeVersion')).filter((version) => !/^containerd:\/\/v?2\./.test(version)),
  ).toEqual([]);
  expect(await etcdImage()).toContain('etcd:3.6.18');
  expect(await oldSecret()).toBe(btoa('kept'));
  await mustKubewright(['audit', '-f', lab.file]);
});

it('backs up and restores, and a Secret from before the adoption stays readable', async () => {
  await backUpAndRestore(lab);
  expect(await oldSecret()).toBe(btoa('kept'));
});

it('gets a second control plane, and loses the one that kubeadm made', async () => {
  const [first, last] = [lab.machines[0]!, lab.machines.at(-1)!];
  const file = parseDocument(readFileSync(lab.file, 'utf8'));
  file.setIn(['spec', 'nodes', lab.machines.length - 1, 'role'], 'control-plane');
  writeFileSync(lab.file, String(file));
  await mustKubewright(['apply', ...OF_FILE, '--yes', '--no-verify', '--allow', `rejoin=${last.name}`]);
  await mustKubewright(['node', 'remove', first.name, ...OF_FILE, '--yes', '--allow', `remove=${first.name}`]);
  lab.operator = { ...lab.operator, server: `https://${last.address}:6443` };
  expect(await ofNodes('kubeletVersion')).toHaveLength(lab.machines.length - 1);
  expect(await oldSecret()).toBe(btoa('kept'));
});
