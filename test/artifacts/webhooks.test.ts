// Dry runs and drains against a real API server that calls a real webhook.
// No kubelet and no controller runs, so the tests create pods and set their status.
import { writeFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { predictedNode } from '../../src/actions/predict.ts';
import { actionExamples } from '../../src/actions/testing/action-examples.ts';
import { readLists } from '../../src/app/look/read-lists.ts';
import { refuseRejectedWrites } from '../../src/app/refusals/refuse-rejected-writes.ts';
import type { Consent } from '../../src/app/consents/consents.ts';
import { readingHost } from '../../src/app/testing/reading-host.ts';
import type { AppError } from '../../src/errors/app-error.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../../src/facts/workloads/parse-workloads.ts';
import type { Host } from '../../src/hosts/host.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { goal, type DeployPlan, type DeployStep } from '../../src/planners/board/step-types.ts';
import { judgeBackends, type Outage } from '../../src/app/workloads/judge-backends.ts';
import { asLines } from '../../src/util/progress.ts';
import { hostOn, readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';
import { startWebhook, type LocalWebhook } from './local-webhook.ts';

const local = new LocalPrograms();
const { root } = local;
let webhook: LocalWebhook;

function create(...items: readonly object[]): void {
  writeFileSync(root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', root.at('objects.json'));
}

const core = (kind: string, name: string, namespace?: string, rest: object = {}): object => ({
  ...{ apiVersion: 'v1', kind, metadata: { name, namespace } },
  ...rest,
});
const SPEC = {
  terminationGracePeriodSeconds: 0,
  containers: [{ name: 'p', image: 'p', resources: { requests: { cpu: '100m' } } }],
};
const workload = (kind: string, namespace: string, name: string, more: object = {}) => ({
  ...{ apiVersion: 'apps/v1', kind, metadata: { name, namespace } },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: SPEC },
    ...more,
  },
});

function setStatus(namespace: string, object: string, status: object): void {
  local.kubectl(
    '-n',
    namespace,
    'patch',
    object,
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status }),
  );
}

function createPod(namespace: string, owner: string, nodeName: string, kind = 'ReplicaSet'): void {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: owner, uid: '1', controller: true }];
  const metadata = { name: `${owner}-0`, namespace, labels: { app: owner }, ownerReferences };
  create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...SPEC, nodeName } });
  setStatus(namespace, `pod/${owner}-0`, { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] });
}

const exists = (...words: readonly string[]): boolean =>
  local.kubectl('get', ...words, '--ignore-not-found', '-o', 'name') !== '';

/** No test is about ServiceAccounts, so one of them shows whether a webhook or a policy is in force. */
function isMarkRejected(): boolean {
  try {
    local.kubectl('create', 'serviceaccount', 'mark', '--dry-run=server');
    return false;
  } catch {
    return true;
  }
}

const rule = (resources: readonly string[], operations = ['*']) => ({
  apiGroups: ['*'],
  apiVersions: ['*'],
  resources,
  operations,
});

/** Returns when the API server uses it. A second webhook of the same configuration shows that. */
async function intercept(resources: readonly string[], path: 'allow' | 'deny', more: object = {}): Promise<void> {
  const common = { admissionReviewVersions: ['v1'], sideEffects: 'None', failurePolicy: 'Fail' };
  create({
    ...{
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'test' },
    },
    webhooks: [
      {
        ...common,
        name: 'guard.example.com',
        clientConfig: webhook.clientConfig(path),
        rules: [rule(resources)],
        ...more,
      },
      {
        ...common,
        name: 'mark.example.com',
        clientConfig: webhook.clientConfig('deny'),
        rules: [rule(['serviceaccounts'])],
      },
    ],
  });
  await local.waitFor('the webhook to be in force', isMarkRejected);
  webhook.takeReviews();
}

const stepOf = (action: Action): DeployStep => ({
  ...{ id: action.kind, title: '', why: '', on: { hostId: toHostId('cp-1') }, needs: [], provides: [], gates: [] },
  actions: [goal(action)],
});
const worker = (name: string) => ({ ...predictedNode(name, { isControlPlane: false }), isReady: true });
const nodes = { 'w-1': worker('w-1'), 'w-9': { ...worker('w-9'), isCordoned: true as const } };
const COREDNS = 'kube-system/Deployment/coredns';
const workloads = { [COREDNS]: { annotations: {}, desired: 1, ready: 1, isRolledOut: true, podNodes: ['w-1'] } };

/** `answers`: all that has left the node. */
async function ask(
  actions: readonly Action[],
  texts: Readonly<Record<string, string>> = {},
  allowed: readonly Consent[] = [],
) {
  const said: string[] = [];
  let answers = '';
  const scripted = readingHost('cp-1', (script, { id }) => {
    const answer = readOn(local, script);
    answers += id === 'api-requests' ? gunzipSync(Buffer.from(answer, 'base64')).toString() : answer;
    return answer;
  });
  const client = hostOn(local);
  const api: Host['api'] = async (call, options) => {
    const reply = await client.api(call, options);
    answers += reply.text;
    return reply;
  };
  const host = { ...scripted, api };
  const error = await refuseRejectedWrites({
    ...{ plan: { steps: actions.map(stepOf), texts }, nodes, workloads, allowed, host },
    ...{ signal: new AbortController().signal, onProgress: asLines((line) => said.push(line)) },
  }).then(
    () => undefined,
    (thrown: unknown) => thrown as AppError,
  );
  return { error, said, answers };
}

const ADMITTED = { error: undefined, said: [] };
const SECRET = Buffer.from('only-on-the-node').toString('base64');
const drain: Action = { kind: 'node-drained', node: 'w-1' };
const upgrade = actionExamples.find((each) => each.kind === 'addons-upgraded' && !each.isRollback)!;
const dnsAddress: Action = { kind: 'dns-address', address: '10.96.0.3', config: [] };
const encrypt: Action = { kind: 'secrets-encrypted', key: 'k' };
const record: Action = { kind: 'entry-recorded', entry: 'a', text: 'b' };
const join: Action = { kind: 'kubeadm-join', node: 'w-2', role: 'worker', config: [] };

beforeAll(async () => {
  // The API server then calls a service only at its endpoints, and here none has any.
  await serveAsControlPlane(local, { 'enable-aggregator-routing': 'true' });
  webhook = await startWebhook(local);
  const secret = (name: string, namespace: string): object => core('Secret', name, namespace, { data: { a: SECRET } });
  const mounting = { containers: [{ name: 'p', image: 'p', volumeMounts: [{ name: 'data', mountPath: '/d' }] }] };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  create(
    ...['shop', 'data'].map((name) => core('Namespace', name)),
    core('Node', 'w-1'),
    core('ConfigMap', 'kubewright', 'kube-system'),
    ...[secret('a', 'shop'), secret('b', 'shop'), secret('c', 'data'), secret('bootstrap-token-abcdef', 'kube-system')],
    workload('Deployment', 'kube-system', 'coredns'),
    workload('DaemonSet', 'kube-system', 'kube-proxy'),
    workload('ReplicaSet', 'shop', 'web'),
    workload('StatefulSet', 'data', 'db', {
      template: { metadata: { labels: { app: 'db' } }, spec: mounting },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    }),
  );
  setStatus('kube-system', 'daemonset/kube-proxy', { desiredNumberScheduled: 1 });
  setStatus('shop', 'replicaset/web', { replicas: 1, readyReplicas: 1 });
  setStatus('data', 'statefulset/db', { replicas: 1, readyReplicas: 1 });
  createPod('shop', 'web', 'w-1');
  createPod('data', 'db', 'w-1', 'StatefulSet');
});

afterEach(async () => {
  webhook.setDown(false);
  local.kubectl('delete', 'validatingwebhookconfigurations,validatingadmissionpolicybindings', '--all');
  await local.waitFor('the end of the webhook', () => !isMarkRejected());
});

afterAll(() => local.remove());

describe('before the first change', () => {
  it('the API server accepts the writes of every kind, and stores nothing', async () => {
    await intercept(['*/*'], 'allow', {
      matchConditions: [{ name: 'a', expression: "!request.userInfo.username.contains('apiserver')" }],
    });
    const everything = (): string =>
      local.kubectl('get', 'nodes,pods,secrets,deployments,daemonsets,configmaps,namespaces', '-A', '-o', 'yaml');
    const before = everything();
    const object = JSON.stringify(core('ConfigMap', 'applied', 'kube-system'));
    const texts = new Proxy({}, { get: () => object });
    const others: readonly Action[] = [
      { kind: 'node-absent', node: 'w-1' },
      { kind: 'cluster-info-access', isPrivate: false },
    ];
    const leftOut = ['node-absent', 'member-absent', 'node-out-of-service', 'dns-settings'];
    const actions = actionExamples.filter(({ kind }) => !leftOut.includes(kind));
    expect(await ask([...actions, ...others], texts)).toMatchObject(ADMITTED);
    expect(everything()).toBe(before);
    const reviews = webhook.takeReviews();
    expect(reviews.filter(({ dryRun }) => !dryRun)).toEqual([]);
    expect(reviews.map(({ operation, resource }) => `${operation} ${resource.resource}`)).toEqual(
      expect.arrayContaining([
        ...['UPDATE nodes', 'DELETE nodes', 'CREATE configmaps', 'UPDATE configmaps', 'UPDATE daemonsets'],
        ...['CREATE secrets', 'UPDATE secrets', 'DELETE secrets', 'CREATE pods', 'CREATE rolebindings'],
      ]),
    );
  });

  it.each<readonly [string, Action, string]>([
    ['nodes', drain, 'update Node w-1'],
    ['nodes', { kind: 'node-absent', node: 'w-1' }, 'delete Node w-1'],
    ['nodes', join, 'write Node w-2'],
    ['configmaps', record, 'update ConfigMap kube-system/kubewright'],
    ['secrets', encrypt, 'update Secret shop/a'],
    ['secrets', { kind: 'token-create', minutes: 1 } as Action, 'create Secret kube-system/bootstrap-token-000000'],
    ['pods', drain, 'create a pod of Deployment kube-system/coredns'],
    ['pods', drain, 'create a pod of StatefulSet data/db'],
    ['pods', join, 'create a pod of DaemonSet kube-system/kube-proxy'],
    ['pods', drain, 'delete Pod shop/web-0'],
    ['pods', upgrade, 'create a pod of DaemonSet kube-system/kube-proxy'],
    ['services', dnsAddress, 'create Service kube-system/kube-dns'],
    ['pods/eviction', drain, 'evict Pod shop/web-0'],
  ])('a webhook for %s refuses only while it is down (%#)', async (resource, action, write) => {
    await intercept([resource], 'allow');
    expect(await ask([action])).toMatchObject(ADMITTED);
    webhook.setDown(true);
    const { error } = await ask([action]);
    expect(error?.details).toContainEqual(
      expect.stringMatching(`^${write}: .*failed calling webhook "guard.example.com"`),
    );
    expect(error?.hint).toContain('repair the service of the webhook guard.example.com');
  });

  it('a webhook that fails open refuses nothing', async () => {
    await intercept(['nodes', 'pods'], 'allow', { failurePolicy: 'Ignore' });
    webhook.setDown(true);
    expect(await ask([drain, record])).toMatchObject(ADMITTED);
  });

  it('the pod of a StatefulSet has its ordinal, and a webhook that is down needs more than a flag', async () => {
    await intercept(['pods'], 'allow', {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'data' } },
    });
    expect(await ask([drain])).toMatchObject(ADMITTED);
    expect(webhook.takeReviews().filter(({ operation }) => operation === 'CREATE')).toMatchObject([
      { object: { metadata: { name: 'db-0' }, spec: { hostname: 'db-0' } } },
    ]);
    webhook.setDown(true);
    expect((await ask([drain], {}, [{ code: 'pod-loss' }])).error?.hint).toMatch(/run the command again$/);
  });

  it('a drain tries the pods of its own nodes: also of the sixth, which a person has cordoned', async () => {
    create(core('Namespace', 'late'), workload('ReplicaSet', 'late', 'app'));
    setStatus('late', 'replicaset/app', { replicas: 1, readyReplicas: 1 });
    createPod('late', 'app', 'w-9');
    await intercept([], 'deny', { rules: [rule(['pods'], ['CREATE'])] });
    const drains = ['w-4', 'w-5', 'w-6', 'w-7', 'w-8', 'w-9'].map((node): Action => ({ ...drain, node }));
    expect(await ask(drains.slice(0, -1))).toMatchObject(ADMITTED);
    expect((await ask(drains)).error?.details).toEqual([expect.stringMatching(/^create a pod of ReplicaSet late/)]);
  });

  it('a drain tries each workload of a namespace that has got Pod Security later', async () => {
    const withPod = (name: string, node: string, spec: object): void => {
      create(workload('ReplicaSet', 'later', name, { template: { metadata: { labels: { app: name } }, spec } }));
      setStatus('later', `replicaset/${name}`, { replicas: 1, readyReplicas: 1 });
      createPod('later', name, node);
    };
    create(core('Namespace', 'later'));
    for (const [name, node] of [
      ['a', 'w-20'],
      ['b', 'w-21'],
      ['c', 'w-21'],
    ] as const)
      withPod(name, node, SPEC);
    withPod('old', 'w-20', { ...SPEC, hostNetwork: true });
    local.kubectl('label', 'namespace', 'later', 'pod-security.kubernetes.io/enforce=baseline');
    expect((await ask([{ ...drain, node: 'w-20' }])).error?.details).toEqual([
      expect.stringMatching(/^create a pod of ReplicaSet later\/old: .*violates PodSecurity/),
    ]);
    expect(await ask([{ ...drain, node: 'w-21' }])).toMatchObject(ADMITTED);
  });

  it('the defaults of kube-proxy are tried on its template, and not while it is missing', async () => {
    const changing = (name: string) => {
      const containers = [{ name: 'p', resources: { requests: { cpu: '123m' } } }];
      const { spec: _whole, ...head } = workload('DaemonSet', 'kube-system', name);
      const digestHolder = `kube-system/DaemonSet/${name}`;
      const text = JSON.stringify({ ...head, spec: { template: { spec: { containers } } } });
      return ask([{ kind: 'objects', title: '', objects: { text: 't' }, digestHolder, digest: '' }], { t: text });
    };
    await intercept(['pods'], 'allow');
    expect(await changing('kube-proxy')).toMatchObject(ADMITTED);
    expect(webhook.takeReviews()).toMatchObject([
      { object: { spec: { containers: [{ image: 'p', resources: { requests: { cpu: '123m' } } }] } } },
    ]);
    expect(await changing('deleted')).toMatchObject(ADMITTED);
  });

  it('a rotation needs room in a quota for a Deployment that adds its new pod first', async () => {
    const names = ['one', 'four'];
    create(
      core('Namespace', 'full'),
      core('ResourceQuota', 'pods', 'full', { spec: { hard: { pods: '5' } } }),
      workload('Deployment', 'full', 'one'),
      workload('Deployment', 'full', 'four', { replicas: 4 }),
    );
    setStatus('full', 'resourcequota/pods', { hard: { pods: '5' }, used: { pods: '5' } });
    for (const name of names) setStatus('full', `deployment/${name}`, { replicas: 1, readyReplicas: 1 });
    const restart: Action = {
      kind: 'api-clients-restarted',
      workloads: names.map((name) => `full/Deployment/${name}`),
      digest: 'a',
    };
    const { error } = await ask([restart], {}, [{ code: 'pod-loss' }]);
    expect(error?.details).toEqual([expect.stringMatching(/^create a pod of Deployment full\/one: .*exceeded quota/)]);
    expect(error?.hint).toMatch(/add --allow old-pods=full.one$/);
    expect((await ask([restart], {}, [{ code: 'old-pods', node: 'full.one' }])).error).toBeUndefined();
  });

  it('a policy whose parameters have no kind is a rejection', async ({ onTestFinished }) => {
    const api = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'broken' } };
    const spec = {
      paramKind: { apiVersion: 'gone.example.com/v1', kind: 'Gone' },
      matchConstraints: { resourceRules: [rule(['secrets', 'serviceaccounts'])] },
      validations: [{ expression: 'true' }],
    };
    const binding = { policyName: 'broken', validationActions: ['Deny'] };
    create(
      { ...api, kind: 'ValidatingAdmissionPolicy', spec },
      { ...api, kind: 'ValidatingAdmissionPolicyBinding', spec: binding },
    );
    onTestFinished(() => void local.kubectl('delete', 'validatingadmissionpolicy', 'broken'));
    await local.waitFor('the policy', isMarkRejected);
    expect((await ask([encrypt])).error?.hint).toContain('kubectl edit validatingadmissionpolicy broken');
  });

  it('a Secret that has outlived its namespace refuses a rewrite, until the namespace is back', async () => {
    create(core('Namespace', 'gone'), core('Secret', 'orphan', 'gone'));
    local.kubectl('delete', 'namespace', 'gone', '--wait=false');
    expect(await ask([encrypt])).toMatchObject(ADMITTED);
    writeFileSync(root.at('objects.json'), JSON.stringify(core('Namespace', 'gone')));
    local.kubectl('replace', '--raw', '/api/v1/namespaces/gone/finalize', '-f', root.at('objects.json'));
    await local.waitFor('the end of the namespace', () => !exists('namespace', 'gone'));
    const { error } = await ask([encrypt]);
    expect(error?.details).toEqual(['update Secret gone/orphan: namespaces "gone" not found']);
    expect(error?.hint).toContain('kubectl create namespace gone');
    create(core('Namespace', 'gone'));
    expect(await ask([encrypt])).toMatchObject(ADMITTED);
  });

  it('an operator may deny evictions', async () => {
    await intercept(['pods/eviction'], 'deny');
    expect(await ask([drain])).toMatchObject(ADMITTED);
  });

  it('one Secret of each namespace is tried, and its content stays on the node', async () => {
    await intercept(['secrets'], 'deny', {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } },
    });
    const { error, answers } = await ask([encrypt]);
    expect(webhook.takeReviews()).toMatchObject([{ namespace: 'shop' }]);
    expect(error?.details).toEqual(['update Secret shop/a: admission webhook "guard.example.com" denied the request']);
    expect(error?.hint).toContain('exempt the namespace shop from the webhook guard.example.com');
    expect(answers).not.toContain(SECRET);
  });

  it('a policy judges the real pods, as their controllers send them', async () => {
    const api = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'requests' } };
    const expression =
      "request.userInfo.username.endsWith('-controller') && has(object.spec.containers[0].resources.requests)";
    create(
      {
        ...{ ...api, kind: 'ValidatingAdmissionPolicy' },
        spec: {
          matchConstraints: { resourceRules: [rule(['pods', 'serviceaccounts'], ['CREATE'])] },
          validations: [{ expression, message: 'no requests' }],
        },
      },
      {
        ...api,
        kind: 'ValidatingAdmissionPolicyBinding',
        spec: { policyName: 'requests', validationActions: ['Deny'] },
      },
    );
    await local.waitFor('the policy', isMarkRejected);
    expect(await ask([join])).toMatchObject(ADMITTED);
    const { error } = await ask([drain]);
    expect(error?.details).toEqual([
      expect.stringMatching(/^create a pod of StatefulSet data\/db: .*'requests'.*no requests/),
    ]);
    expect(error?.hint).toMatch(/kubectl edit validatingadmissionpolicybinding requests.*--allow pod-loss$/);
    expect(await ask([drain], {}, [{ code: 'pod-loss' }])).toMatchObject({
      error: undefined,
      said: [expect.stringMatching(/^warning: the cluster will not create a pod of StatefulSet data\/db/)],
    });
  });

  it('a LimitRange refuses a drain, unless the plan gives CoreDNS a template that fits', async ({ onTestFinished }) => {
    create(
      core('LimitRange', 'small', 'kube-system', {
        spec: { limits: [{ type: 'Container', default: { cpu: '50m' } }] },
      }),
    );
    onTestFinished(() => void local.kubectl('-n', 'kube-system', 'delete', 'limitrange', 'small'));
    await local.waitFor('the LimitRange', () =>
      local.kubectl('-n', 'kube-system', 'run', 'p', '--image=p', '--dry-run=server', '-o', 'json').includes('50m'),
    );
    expect((await ask([drain], {}, [{ code: 'pod-loss' }])).error?.hint).toContain(
      'kubectl -n kube-system edit limitranges',
    );
    const apply: Action = { kind: 'objects', title: '', objects: { text: 't' }, digestHolder: COREDNS, digest: '' };
    const text = JSON.stringify(workload('Deployment', 'kube-system', 'coredns'));
    expect((await ask([apply, drain], { t: text })).error?.details).toHaveLength(1);
    expect(await ask([apply, drain], { t: text.replace('100m', '10m') })).toMatchObject(ADMITTED);
  });
});

describe('while the pod of a webhook for Nodes starts again', () => {
  const read = (node: string, path: string): string => local.kubectl('get', 'node', node, '-o', `jsonpath={${path}}`);
  const callsWith = (word: string): number => root.calls().filter((call) => call.includes(word)).length;

  it('an uncordon waits for it', async () => {
    create(core('Node', 'back', undefined, { spec: { unschedulable: true } }));
    await intercept(['nodes'], 'allow');
    webhook.setDown(true);
    const run = local.run({ kind: 'node-returned', node: 'back' });
    await local.waitFor('a second try', () => callsWith('uncordon back') > 1);
    webhook.setDown(false);
    expect(await run).toMatchObject({ exitCode: 0 });
    expect(read('back', '.spec.unschedulable')).toBe('');
  });

  it('the deletion of a Node waits for it', async () => {
    create(core('Node', 'leaving'));
    await intercept(['nodes'], 'allow');
    webhook.setDown(true);
    const run = local.run({ kind: 'node-absent', node: 'leaving' });
    await local.waitFor('a third try', () => callsWith('delete node leaving') > 2);
    webhook.setDown(false);
    expect([(await run).exitCode, exists('node', 'leaving')]).toEqual([0, false]);
  });

  it('a dead node that had this pod releases it first', async () => {
    create(core('Node', 'dead'));
    createPod('shop', 'guard', 'dead');
    await intercept(['nodes'], 'allow');
    webhook.setDown(true);
    const run = local.run({ kind: 'node-out-of-service', node: 'dead' });
    await local.waitFor('the deletion of the pod', () => !exists('-n', 'shop', 'pod/guard-0'));
    webhook.setDown(false);
    expect(await run).toMatchObject({ exitCode: 0 });
    expect(read('dead', '.spec.taints[*].key')).toContain('out-of-service');
    expect(read('dead', '.status.allocatable.pods')).toBe('0');
    expect(exists('-n', 'shop', 'pod/web-0')).toBe(true);
  });

  it('a dead node leaves although its taint is rejected for good', async () => {
    create(core('Node', 'denied'));
    await intercept([], 'deny', { rules: [rule(['nodes'], ['UPDATE'])] });
    const { exitCode, output } = await local.run({ kind: 'node-out-of-service', node: 'denied' });
    expect([exitCode, output]).toEqual([
      0,
      expect.stringContaining('warning: the cluster rejects the taint of denied'),
    ]);
    expect(await local.run({ kind: 'node-absent', node: 'denied' })).toMatchObject({ exitCode: 0 });
  });
});

describe('the last pod of a webhook', () => {
  const service = { namespace: 'shop', name: 'last' };

  it('is found behind its service, and a drain leaves only this pod', async () => {
    create(
      core('Node', 'only'),
      core('Service', 'last', 'shop', { spec: { selector: { app: 'last' }, ports: [{ port: 443 }] } }),
    );
    for (const app of ['last', 'other']) createPod('shop', app, 'only');
    const spec = { service, group: 'custom.example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 };
    create({
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: 'v1.custom.example.com' },
      spec,
    });
    const only: Action = { kind: 'node-drained', node: 'only' };
    const judge = async (): Promise<readonly Outage[]> => {
      const plan = { steps: [stepOf(only)], texts: {} } as unknown as DeployPlan;
      const question = { plan, nodes, arrivals: [], leaving: new Set<string>(), shutsPodsDown: () => false };
      return judgeBackends(
        question,
        workloadsOf(await readLists(hostOn(local), WORKLOAD_LISTS, new AbortController().signal)),
      );
    };
    // No other node has room for it.
    for (const node of local.kubectl('get', 'nodes', '-o', 'name').trim().split('\n'))
      setStatus('default', node, { allocatable: { pods: '0', cpu: '0' } });
    expect(await judge()).toEqual([
      { node: 'only', concern: expect.objectContaining({ why: expect.stringContaining('aggregated API v1.custom') }) },
    ]);
    local.kubectl('delete', 'apiservice', 'v1.custom.example.com');

    await intercept(['nodes'], 'allow', { clientConfig: { service } });
    const why = expect.stringContaining('the webhook guard.example.com, which must answer to update Node only');
    expect(await judge()).toMatchObject([
      { keeps: 'app=last', concern: { object: 'pod shop/last-0', why, needs: 'webhook-outage' } },
    ]);
    // The API server agrees that this update needs the service.
    expect((await ask([only])).error?.details).toEqual([
      expect.stringMatching(/^update Node only: .*no endpoints available/),
    ]);

    local.kubectl('delete', 'validatingwebhookconfiguration', 'test');
    await local.waitFor('the end of the webhook', () => !isMarkRejected());
    expect(await local.run({ ...only, keepsSystemPods: true, keeps: ['app=last'] })).toMatchObject({ exitCode: 0 });
    expect(['last', 'other'].map((app) => exists('-n', 'shop', `pod/${app}-0`))).toEqual([true, false]);
  });
});
