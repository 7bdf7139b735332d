import { expect, it } from 'vitest';
import type { ApiObject } from '../../../model/api-object.ts';
import { containersOf, podSpecOf } from '../pod-template.ts';
import { downloadCalico } from './calico-source.ts';
import { raiseCalico } from './raise-calico.ts';

const object = (kind: string, name: string, rest = {}): ApiObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  ...rest,
});
const agent = (image: string, container = {}, pod = {}): ApiObject =>
  object('DaemonSet', 'calico-node', {
    spec: { template: { spec: { containers: [{ name: 'node', image, ...container }], ...pod } } },
  });
const [OWN, BASE, NEXT] = [
  'example.com/calico-node:v3.1.0',
  'docker.io/calico/node:v3.1.0',
  'quay.io/calico/node:v3.2.0',
];
const env = (values: Record<string, string>): object => ({
  env: Object.entries(values).map(([name, value]) => ({ name, value })),
});
const command = (line: string): object => ({ command: line.split(' ') });

it.each<[string, object, object, object, object]>([
  ['keeps a setting whose default changes', env({ A: '1' }), env({ A: '1' }), env({ A: '2' }), env({ A: '1' })],
  ['adds only new variables', env({ O: '1' }), env({ A: '1' }), env({ A: '2', N: '1' }), env({ N: '1', O: '1' })],
  ['drops only unchanged variables', env({ A: '1', B: '2' }), env({ A: '1', B: '1' }), {}, env({ B: '2' })],
  [
    'takes a new command with the own flags',
    command('node -felix -own'),
    command('node -felix -bird'),
    command('calico health --felix --bird'),
    command('calico health --felix -own'),
  ],
  [
    'takes another kind of probe',
    { probe: { exec: {}, seconds: 9 } },
    { probe: { exec: {}, seconds: 1 } },
    { probe: { httpGet: {}, seconds: 2 } },
    { probe: { httpGet: {}, seconds: 9 } },
  ],
  [
    'follows a renamed container',
    command('init'),
    command('init'),
    { name: 'new', ...command('init') },
    { name: 'new', ...command('init') },
  ],
])('%s', (_title, ...[own, base, next, wanted]) => {
  const [raised] = raiseCalico({ own: [agent(OWN, own)], base: [agent(BASE, base)], next: [agent(NEXT, next)] });
  expect(containersOf(raised)).toEqual([{ name: 'node', image: 'example.com/calico-node:v3.2.0', ...wanted }]);
});

it('a new container gets its volume, its setting and the own registry', () => {
  const volumes = [{ name: 'sys' }];
  const variable = { name: 'MTU', valueFrom: { configMapKeyRef: { name: 'config', key: 'mtu' } } };
  const added = { name: 'init', image: 'quay.io/calico/init:v3.2.0', volumeMounts: volumes, env: [variable] };
  const config = object('ConfigMap', 'config', { data: { mtu: '0', backend: 'bird', unused: '' } });
  const [workload, settings] = raiseCalico({
    own: [agent(OWN), { ...config, data: { backend: 'vxlan' } }],
    base: [agent(BASE, {}, { volumes }), config],
    next: [agent(NEXT, {}, { volumes, initContainers: [added] }), config],
  });
  expect(podSpecOf(workload)).toMatchObject({ volumes, initContainers: [{ image: 'example.com/calico-init:v3.2.0' }] });
  expect(settings?.['data']).toEqual({ backend: 'vxlan', mtu: '0' });
});

it('a role gets the new rights, loses the old ones, and keeps its own', () => {
  const rule = (...resources: string[]): object => ({ apiGroups: [''], verbs: ['get'], resources });
  const role = (...rules: object[]): ApiObject[] => [object('ClusterRole', 'calico-node', { rules })];
  const raised = raiseCalico({ own: role(rule('old', 'own')), base: role(rule('old')), next: role(rule('new')) });
  expect(raised).toEqual(role(rule('new'), rule('own')));
});

it.each([
  ['3.32.1', 'has the sha256'],
  ['3.99.0', 'names no image'],
])('rejects another file in the place of the manifest of %s', async (version, words) => {
  const download = async (): Promise<Buffer> => Buffer.from('image: calico/node:v3.32.1');
  await expect(downloadCalico({ base: '3.31.7', version, hasApiServer: false }, download)).rejects.toThrow(words);
});
