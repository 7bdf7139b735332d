import { expect, it } from 'vitest';
import { changesJson } from './changes-json.ts';

it('leaves out nodes that stay, and names each component of a node once', () => {
  const kubelet = (what: string) => ({ change: 'node-setting', node: 'w-2', component: 'kubelet', what }) as const;
  expect(changesJson([{ change: 'stays', node: 'w-1', role: 'worker' }, kubelet('one'), kubelet('two')])).toEqual([
    { change: 'node-setting', node: 'w-2', component: 'kubelet' },
  ]);
});

it.each([
  ['spec.controlPlane.apiServer.extraArgs', ['oidc-client-secret=hunter2']],
  ['spec.controlPlane.etcd.extraArgs', ['discovery-proxy=http://me:hunter2@proxy.example']],
  ['spec.kubelet.config.staticPodURLHeader', { 'X-Auth': ['hunter2'] }],
  ['spec.kubelet.config.staticPodURL', 'https://me:hunter2@pods.example'],
])('shows no credential of %s', (field, value) => {
  expect(JSON.stringify(changesJson([{ change: 'setting', field, wanted: value, found: value }]))).not.toContain(
    'hunter2',
  );
});
