// test/artifacts/webhooks.test.ts has the cases with a real API server.
import { describe, expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import { predictedNode } from '../../actions/predict.ts';
import { actionExamples } from '../../actions/testing/action-examples.ts';
import { exampleWith } from '../../actions/writes/testing/write-examples.ts';
import type { AppError } from '../../errors/app-error.ts';
import { toHostId } from '../../plan/plan.ts';
import { goal, type DeployStep } from '../../planners/board/step-types.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import { judgingReplies, type Admission } from '../../sim/encode-answers.ts';
import { asLines } from '../../util/progress.ts';
import { readingHost } from '../testing/reading-host.ts';
import { refuseRejectedWrites } from './refuse-rejected-writes.ts';

/** Actions that run elsewhere than on cp-1. */
const hosts = new Map<Action, string>();
const stepOf = (action: Action): DeployStep => ({
  ...{ id: 'cluster/any', title: '', why: '', needs: [], provides: [], gates: [] },
  on: { hostId: toHostId(hosts.get(action) ?? 'cp-1') },
  actions: [goal(action)],
});
const worker = (name: string) => ({ ...predictedNode(name, { isControlPlane: false }), isReady: true });
const nodes = {
  'w-1': worker('w-1'),
  'w-2': { ...worker('w-2'), isCordoned: true as const },
  'w-3': { ...worker('w-3'), isReady: false },
};

const manifestWith = (flag: string): string => `spec:\n  command:\n    - kube-apiserver\n    - ${flag}\n`;
const texts = { logs: manifestWith('--v=3'), routing: manifestWith('--enable-aggregator-routing=true') };

async function attempt(actions: readonly Action[], answer: (call: ApiCall) => ApiReply) {
  const [paths, said]: [string[], string[]] = [[], []];
  const error = await refuseRejectedWrites({
    plan: { steps: actions.map(stepOf), texts },
    nodes,
    host: { ...readingHost('cp-1', () => ''), api: async (call) => (paths.push(call.path), answer(call)) },
    signal: new AbortController().signal,
    onProgress: asLines((line) => said.push(line)),
  }).then(
    () => undefined,
    (thrown: unknown) => thrown as AppError,
  );
  return { error, paths, said };
}

const judging = (admission: Admission) => judgingReplies(admission);
const record: Action = { kind: 'entry-recorded', entry: 'a', text: 'b' };
const DOWN = 'Internal error occurred: failed calling webhook "maps.example.com": service "gone" not found';
const DENIED = 'admission webhook "maps.example.com" denied the request: exceeded quota: own';
const forMaps = (message: string) => judging((request) => (request.includes('/configmaps/') ? message : undefined));

it.each([
  [DOWN, 'repair the service of the webhook maps.example.com'],
  [DENIED, 'exempt the namespace kube-system from the webhook maps.example.com'],
  ["ValidatingAdmissionPolicy 'p' with binding 'b' denied request", 'edit validatingadmissionpolicybinding b'],
  ["policy 'p' with binding 'b' denied request: no", 'edit mutatingadmissionpolicy p'],
  ['policy "p" denied request: failed to configure policy', 'edit mutatingadmissionpolicy p'],
  ["ValidatingAdmissionPolicy 'kubewright-restore' with binding 'b' denied request", 'finish the restore'],
  ['pods "c" is forbidden: maximum cpu usage per Container is 50m, but limit is 1', 'edit limitranges'],
  ['pods "c" is forbidden: exceeded quota: small, requested: cpu=100m', 'kube-system edit resourcequota small'],
  ['pods "c" is forbidden: failed quota: small: must specify limits.cpu', 'kube-system edit resourcequota small'],
  ['pods "c" is forbidden: violates PodSecurity "baseline:latest"', 'label namespace kube-system'],
  ['pods "c" is forbidden: no PriorityClass with name high was found', 'create the PriorityClass high'],
])('refuses for %j', async (message, hint) => {
  const { error } = await attempt([record], forMaps(message));
  expect(error).toMatchObject({ code: 'refused', details: [`update ConfigMap kube-system/kubewright: ${message}`] });
  expect(error?.hint).toContain(hint);
});

it.each([
  'admission webhook "x" does not support dry run',
  'configmaps "kubewright" is forbidden: User "admin" cannot patch resource "configmaps"',
  'etcdserver: request timed out',
])('only reports %j', async (message) => {
  const { error, said } = await attempt([record], forMaps(message));
  expect([error, said]).toEqual([undefined, [expect.stringMatching(/^notice: kubewright could not check .*1 change/)]]);
});

it.each([
  ['a missing answer', () => ({ status: 0, text: 'the answer of the API server broke off' })],
  ['a lost connection', () => JSON.parse('') as ApiReply],
])('only reports %s', async (_what, answer) => {
  const { error, said } = await attempt([record], answer);
  expect([error, said]).toEqual([undefined, [expect.stringContaining('could not check')]]);
});

it('quotes a rejection in one short line, without secrets', async () => {
  const { error } = await attempt(
    [record],
    forMaps(`${DENIED}\nAuthorization: Bearer abcdefghijklmnop1234 ${'x '.repeat(900)}`),
  );
  expect(error?.details).toEqual([expect.stringMatching(/^[^\n]{1,700}$/)]);
  expect(error?.details[0]).not.toContain('abcdefghijklmnop1234');
});

it('asks nothing for a plan that writes nothing', async () =>
  expect((await attempt([{ kind: 'swap-off' }], forMaps(DOWN))).paths).toEqual([]));

it('sends as many requests for 1000 nodes as for 5', async () => {
  const cordons = Array.from({ length: 1000 }, (_, n): Action => ({
    kind: 'node-cordon',
    node: `w-${n}`,
    isCordoned: true,
  }));
  let requests = 0;
  await attempt(
    cordons,
    judging(() => void (requests += 1)),
  );
  expect(requests).toBe(5);
});

describe('an earlier step', () => {
  const uncordon = (node: string): Action => ({ kind: 'node-returned', node });
  const join: Action = { kind: 'kubeadm-join', node: 'w-4', role: 'worker', config: [] };

  const label = { ...actionExamples.find((each) => each.kind === 'node-settings')!, dropTaints: [] };
  const setting = (text: keyof typeof texts): Action => ({
    ...actionExamples.find((each) => each.kind === 'component-settings')!,
    ...{ component: 'kube-apiserver', content: { text }, was: { sha256: '', text: manifestWith('--v=1') } },
  });

  it.each<readonly [string, readonly Action[], string, boolean]>([
    ['changes the way of the API server to webhooks', [setting('routing'), record], DOWN, false],
    ['only changes its log', [setting('logs'), record], DOWN, true],
    ['gives the webhook its node back', [uncordon('w-2'), record], DOWN, false],
    ['adds a node', [join, record], DOWN, false],
    ['is in fact later', [record, uncordon('w-2'), record], DOWN, true],
    ['uncordons a node that takes pods now', [uncordon('w-1'), record], DOWN, true],
    ['only sets a label', [label, record], DOWN, true],
    ['removes a taint', [{ ...label, dropTaints: ['a:NoSchedule'] }, record], DOWN, false],
    ['cannot change a policy', [uncordon('w-2'), record], DENIED, true],
  ])('that %s', async (_what, actions, message, isRefused) => {
    const forRecord = judging((request) => (request.includes('/configmaps/kubewright?') ? message : undefined));
    const { error, said } = await attempt(actions, forRecord);
    expect(error !== undefined).toBe(isRefused);
    expect(said.join().includes('an earlier step may fix that')).toBe(!isRefused);
  });
});

it.each<readonly [Action, boolean]>([
  [{ kind: 'node-out-of-service', node: 'w-1' }, false],
  [{ kind: 'node-absent', node: 'w-3' }, false],
  [{ kind: 'member-absent', node: 'cp-9', peerURL: '' }, false],
  [{ kind: 'node-absent', node: 'w-1' }, true],
])('never refuses the removal of a dead node: %j', async (action, isRefused) =>
  expect((await attempt([record, action], forMaps(DOWN))).error !== undefined).toBe(isRefused),
);

it.each([
  [DOWN, false],
  [DENIED, true],
])('still asks if the plan also drains a healthy node: %j', async (message, isRefused) => {
  const actions: readonly Action[] = [
    { kind: 'node-absent', node: 'w-3' },
    { kind: 'node-drained', node: 'w-1' },
    record,
  ];
  expect((await attempt(actions, forMaps(message))).error !== undefined).toBe(isRefused);
});

describe('while a webhook does not answer', () => {
  function on(node: string, kind: Action['kind']): Action {
    const action = { ...actionExamples.find((each) => each.kind === kind)! };
    hosts.set(action, node);
    return action;
  }
  const drain = (node: string): Action => ({ kind: 'node-drained', node });

  it.each<readonly [string, readonly Action[], string, boolean]>([
    ['a broken node reboots', [record, drain('w-3'), on('w-3', 'reboot')], DOWN, false],
    ['a broken node gets other settings', [on('w-3', 'kubelet-settings'), record], DOWN, false],
    ['no healthy node reboots', [record, drain('w-1'), on('w-1', 'reboot')], DOWN, true],
    ['no healthy node is drained first', [record, drain('w-1'), on('w-3', 'reboot')], DOWN, true],
    ['a policy still counts', [record, on('w-3', 'reboot')], DENIED, true],
  ])('%s', async (_what, actions, message, isRefused) =>
    expect((await attempt(actions, forMaps(message))).error !== undefined).toBe(isRefused),
  );
});

describe('a creation', () => {
  const denying = (resource: string, message: string, existing = '') =>
    judgingReplies(
      (request) => (request.startsWith('POST') && request.includes(`/${resource}?`) ? message : undefined),
      ({ method, path }) => (method === 'GET' && path === existing ? { status: 200, body: {} } : undefined),
    );
  const POLICY = "ValidatingAdmissionPolicy 'p' with binding 'b' denied request";
  const address: Action = { kind: 'dns-address', address: '10.96.0.3', config: [] };
  const SERVICE = '/api/v1/namespaces/kube-system/services/kube-dns';

  it('of the DNS service is tried before the old one is deleted', async () =>
    expect((await attempt([address], denying('services', POLICY, SERVICE))).error?.details).toEqual([
      `create Service kube-system/kube-dns: ${POLICY}`,
    ]));

  it('fits into the part of a quota that the deleted object frees', async () => {
    const full = denying('services', 'services "kube-dns" is forbidden: exceeded quota: few', SERVICE);
    expect(await attempt([address], full)).toMatchObject({ error: undefined, said: [] });
  });

  it.each([
    ['', true],
    ['/api/v1/namespaces/shop', false],
  ])("of an add-on's namespace is tried only if it is missing: %j", async (existing, isRefused) => {
    const example = exampleWith('addon-begun', { namespace: 'plain' });
    const begun = { ...example, about: { ...example.about, namespace: 'shop' } };
    const { error, said } = await attempt([begun], denying('namespaces', POLICY, existing));
    expect([error !== undefined, said]).toEqual([isRefused, []]);
  });
});
