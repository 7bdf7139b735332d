import { describe, expect, it } from 'vitest';
import { DRAINED_ANNOTATION, OUT_OF_SERVICE } from '../../facts/cluster-facts.ts';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import { writeWords, type ApiWrite } from '../../facts/writes/api-write.ts';
import { sampleList } from '../../facts/writes/samples.ts';
import { dryRunCall } from '../../facts/writes/write-calls.ts';
import { below } from '../../model/api-object.ts';
import type { Action } from '../action.ts';
import type { WriteContext } from '../effects.ts';
import { kindOf } from '../kinds.ts';
import { exampleWith } from './testing/write-examples.ts';

const [COREDNS, KUBE_PROXY] = ['kube-system/Deployment/coredns', 'kube-system/DaemonSet/kube-proxy'];
const config = [{ text: 'config' }];

const tried = (action: Action, context: Partial<WriteContext> = {}): readonly ApiWrite[] =>
  kindOf(action).writes({ texts: {}, nodes: {}, ...context });
const wordsOf = (action: Action): readonly string[] => tried(action).map(writeWords);
const bodiesOf = (words: string, writes: readonly ApiWrite[]): readonly unknown[] =>
  writes.filter((write) => writeWords(write) === words).map(({ body }) => body);
const withContainer = (container: object): object => ({ spec: { template: { spec: { containers: [container] } } } });

it.each<readonly [string, Action]>([
  ['create Service kube-system/kube-dns', { kind: 'dns-address', address: '10.96.0.3', config }],
  ['create Service kube-system/kube-dns', { kind: 'kubeadm-addon', addon: 'coredns', config }],
  ['create Deployment kube-system/coredns', { kind: 'kubeadm-addon', addon: 'coredns', config }],
  ['update ConfigMap kube-system/kube-proxy', { kind: 'kubeadm-addon', addon: 'kube-proxy', config }],
  [
    'create RoleBinding kube-public/kubeadm:bootstrap-signer-clusterinfo',
    { kind: 'cluster-info-access', isPrivate: false },
  ],
  ['create ConfigMap kube-system/kubewright', { kind: 'adoption-state', state: 'begun' }],
  ['update ClusterRole system:coredns', exampleWith('addons-upgraded', { images: { [COREDNS]: 'a' } })],
  ['delete pods', exampleWith('addon-object-absent', { ownPods: [] })],
])('tries to %s (%#)', (words, action) => expect(wordsOf(action)).toContain(words));

it.each<readonly [string, Action]>([
  ['update Deployment kube-system/coredns', { kind: 'kubeadm-addon', addon: 'coredns', config }],
  ['update ConfigMap kube-system/kube-proxy', exampleWith('addons-upgraded', { isRollback: true })],
])('does not try to %s, which the script leaves alone (%#)', (words, action) =>
  expect(wordsOf(action)).not.toContain(words),
);

it('tries the new address of the DNS service', () =>
  expect(
    bodiesOf('create Service kube-system/kube-dns', tried({ kind: 'dns-address', address: '10.96.0.3', config })),
  ).toMatchObject([{ spec: { clusterIP: '10.96.0.3' } }]));

describe('the upgrade of add-ons', () => {
  const images = { [COREDNS]: 'coredns:2', [KUBE_PROXY]: 'proxy:2' };
  const upgrade = exampleWith('addons-upgraded', { images, kubeProxyPatch: [{ text: 'patch' }] });
  const container = { name: 'kube-proxy', resources: { requests: { cpu: '1' } } };
  const texts = { patch: JSON.stringify(withContainer(container)) };

  it('tries the image of CoreDNS and the patch of kube-proxy', () => {
    const writes = tried(upgrade, { texts });
    const image = { name: 'coredns', image: 'coredns:2' };
    expect(bodiesOf('update Deployment kube-system/coredns', writes)).toEqual([withContainer(image)]);
    expect(bodiesOf('update DaemonSet kube-system/kube-proxy', writes)).toEqual([withContainer(container)]);
  });

  it('tries the image and the patch of a rollback together', () =>
    expect(
      bodiesOf('update DaemonSet kube-system/kube-proxy', tried({ ...upgrade, isRollback: true }, { texts })),
    ).toEqual([withContainer({ ...container, image: 'proxy:2' })]));
});

it('tries the restart of CoreDNS together with its settings', () => {
  const corefile = { text: '.:53 {}', content: { text: 'corefile' } };
  const action = exampleWith('dns-settings', { corefile, patch: { text: 'patch' }, isProven: true });
  const annotations = { 'kubectl.kubernetes.io/restartedAt': expect.any(String) };
  expect(
    bodiesOf('update Deployment kube-system/coredns', tried(action, { texts: { patch: '{"spec":{"replicas":3}}' } })),
  ).toEqual([{ spec: { replicas: 3, template: { metadata: { annotations } } } }]);
});

it("tries the plan's JSON patch of an entry, without the test of the old text", () => {
  const change = { op: 'replace', path: '/data/a', value: 'new' };
  const texts = { patch: JSON.stringify([{ op: 'test', path: '/data/a', value: 'old' }, change]) };
  expect(tried(exampleWith('config-map-entry', { patch: { text: 'patch' } }), { texts }).at(-1)?.body).toEqual([
    change,
  ]);
});

it.each([
  [5, 5],
  [0, 2],
])('applies a Deployment that has %i replicas with %i', (desired, replicas) => {
  const metadata = { namespace: 'kube-system', name: 'coredns' };
  const texts = {
    objects: JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 2 } }),
  };
  const workloads = { [COREDNS]: { annotations: {}, desired, ready: 0, isRolledOut: true, podNodes: [] } };
  const action = exampleWith('objects', { objects: { text: 'objects' }, digestHolder: COREDNS });
  expect(tried(action, { texts, workloads })[0]?.body).toMatchObject({ spec: { replicas } });
});

it.each<Action>([{ kind: 'tokens-revoked' }, { kind: 'kube-proxy-replaced', node: 'w-1' }])(
  '$kind takes samples only from kube-system',
  (action) => expect(sampleList(tried(action)[0]!).fields).toContain('metadata.namespace=kube-system'),
);

it.each<readonly [Action, string]>([
  [exampleWith('addon-begun'), 'kubewright.notes'],
  [exampleWith('addon-recorded', { state: 'noted' }), 'kubewright.notes'],
  [exampleWith('addon-recorded', { state: 'applied' }), 'kubewright'],
])('applies the record of an add-on with the manager of its script (%#)', (action, manager) => {
  expect(kindOf(action).script().shell).toContain(`--field-manager=${manager} `);
  expect(dryRunCall(tried(action)[0]!).path).toContain(`fieldManager=${manager}&`);
});

it("deletes an add-on's object at the path that the cluster has named", () => {
  const object = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway', namespace: 'shop', name: 'web' };
  const path = '/apis/gateway.networking.k8s.io/v1/namespaces/shop/gateways/web';
  expect(dryRunCall(tried(exampleWith('addon-object-absent', { object, path }))[0]!).path).toBe(path);
});

it.each([false, true])('writes the CAs of the API servers itself only in the last round: %s', (isLast) => {
  const own = tried({ kind: 'published-cas', isLast }).filter(({ isRough }) => isRough === undefined);
  expect(own.some(({ object }) => object.name === 'extension-apiserver-authentication')).toBe(isLast);
});

it('a drain tries its mark and its cordon in one patch', () =>
  expect(bodiesOf('update Node w-1', tried({ kind: 'node-drained', node: 'w-1' }))).toEqual([
    { metadata: { annotations: { [DRAINED_ANNOTATION]: 'begun' } }, spec: { unschedulable: true } },
  ]));

describe('a node that returns', () => {
  const specAfter = (now: Parameters<typeof nodeFact>[1]): unknown =>
    below(tried({ kind: 'node-returned', node: 'w-1' }, { nodes: { 'w-1': nodeFact('w-1', now) } })[0], 'body', 'spec');

  it('stays cordoned if a person has cordoned it', () =>
    expect(specAfter({ annotations: { [DRAINED_ANNOTATION]: 'cordoned-before' } })).toBeUndefined());

  it('loses the taint out-of-service with any effect', () => {
    const [own, other] = [OUT_OF_SERVICE, 'gpu'].map((key) => ({ key, value: '', effect: 'NoSchedule' }));
    expect(specAfter({ taints: [own!, other!] })).toEqual({ unschedulable: false, taints: [other] });
  });
});
