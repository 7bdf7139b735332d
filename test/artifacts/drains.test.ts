// The shell of drains and of verify against a real API server, controller manager and kubectl.
// No kubelet runs, so the tests set the status of pods.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { readLists } from '../../src/app/look/read-lists.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { namespaceManifest } from '../../src/facts/pod-view/probe-manifest.ts';
import { SICKNESS_SECTIONS, parseSickness } from '../../src/facts/pod-view/sickness.ts';
import { NAMESPACE_INPUT, takeNamespace } from '../../src/facts/pod-view/take-namespace.ts';
import { conditionsScript, unmetConditions } from '../../src/facts/workloads/conditions.ts';
import { judgeMaintenance } from '../../src/facts/workloads/judge-maintenance.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../../src/facts/workloads/parse-workloads.ts';
import { DEFAULT_DRAIN, type DrainPolicy } from '../../src/model/rollout.ts';
import { LocalPrograms } from './local-programs.ts';
import { hostOn, readOn, serveAsControlPlane } from './local-control-plane.ts';
import { sectionsOf } from '../../src/facts/observe/sections.ts';
import { OWN_DIRECTORY, sectionScript } from '../../src/facts/section-script.ts';
import { API_ACCESS } from '../../src/shell/api-requests.ts';
import { DRAINED_ANNOTATION } from '../../src/facts/cluster-facts.ts';

const local = new LocalPrograms();
const { root } = local;

function create(...items: readonly object[]): void {
  writeFileSync(root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', root.at('objects.json'));
}

const setStatus = (object: string, status: object): string =>
  local.kubectl('patch', object, '--subresource=status', '--type=merge', '-p', JSON.stringify({ status }));
const READY = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
const OWNER = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'owner', uid: '1' };

const node = (name: string): object => ({ apiVersion: 'v1', kind: 'Node', metadata: { name } });

/** Without a grace period, the API deletes it at once. Its node is its name without the last part. */
function pod(name: string, metadata: object = {}, spec: object = {}): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, ownerReferences: [{ ...OWNER, controller: true }], ...metadata },
    spec: {
      nodeName: name.replace(/-[^-]*$/, ''),
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'p', image: 'p' }],
      ...spec,
    },
  };
}

/** A ready pod whose budget allows no disruption. */
function createProtected(name: string): void {
  create(pod(name), {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: { minAvailable: 1, selector: { matchLabels: { app: name } } },
  });
  setStatus(`pod/${name}`, READY);
  setStatus(`pdb/${name}`, {
    observedGeneration: 1,
    disruptionsAllowed: 0,
    currentHealthy: 1,
    desiredHealthy: 1,
    expectedPods: 1,
  });
}

const sh = (script: string): string => readOn(local, script);

const drain = (name: string, policy: Partial<DrainPolicy> = {}): Extract<Action, { kind: 'node-drained' }> => ({
  kind: 'node-drained',
  node: name,
  policy: { ...DEFAULT_DRAIN, ...policy },
});
const isCordoned = (name: string): boolean =>
  local.kubectl('get', 'node', name, '-o', 'jsonpath={.spec.unschedulable}') === 'true';
const exists = (object: string): boolean => local.kubectl('get', object, '--ignore-not-found', '-o', 'name') !== '';

beforeAll(async () => {
  await serveAsControlPlane(local);
  local.start('kube-controller-manager', {
    kubeconfig: root.at(ADMIN_CONF),
    'secure-port': 0,
    'leader-elect': 'false',
    controllers: 'namespace',
  });
});

afterAll(() => local.remove());

it('a drain names the pod and the budget that it waits for, and ends when an operator lifts the budget', async () => {
  create(node('lifted'));
  createProtected('lifted-primary');
  const run = root.runBeside([{ role: 'means', action: drain('lifted', { timeoutSeconds: 120 }) }]);
  // The second list of pods is the first look during the drain, and the third one shows that it is over.
  await local.waitFor(
    'two looks at the pods',
    () => root.calls().filter((call) => call.includes('spec.nodeName=lifted')).length >= 3,
  );
  expect(isCordoned('lifted')).toBe(true);
  local.kubectl('delete', 'pdb', 'lifted-primary');
  const { exitCode, output } = await run;
  expect(output).toContain(
    'kubewright: waiting for pod default/lifted-primary on lifted: ' +
      'The disruption budget lifted-primary needs 1 healthy pods and has 1 currently',
  );
  expect([exitCode, exists('pod/lifted-primary')]).toEqual([0, false]);
});

it.each([
  ['stop', 1, false, true, /^pod default\/stop-db on stop: The disruption budget stop-db needs/m],
  ['leave', 0, true, true, /^kubewright: warning: going on despite pod default\/leave-db/m],
  ['delete', 0, true, false, /^kubewright: warning: deleting pod default\/delete-db/m],
] as const)('podsThatStay: %s', async (...[podsThatStay, exitCode, staysCordoned, stays, words]) => {
  create(node(podsThatStay));
  createProtected(`${podsThatStay}-db`);
  const ran = await local.run(drain(podsThatStay, { timeoutSeconds: 2, podsThatStay }));
  expect(ran.output).toMatch(words);
  expect([ran.exitCode, isCordoned(podsThatStay), exists(`pod/${podsThatStay}-db`)]).toEqual([
    exitCode,
    staysCordoned,
    stays,
  ]);
});

it('a drain can leave CoreDNS and metrics-server on the last node that takes them', async () => {
  create(node('last'), pod('last-web'), pod('last-dns', { labels: { 'k8s-app': 'kube-dns' } }));
  createProtected('last-metrics');
  local.kubectl('label', 'pod', 'last-metrics', 'k8s-app=metrics-server');
  expect(await local.run({ ...drain('last', { timeoutSeconds: 120 }), keepsSystemPods: true })).toMatchObject({
    exitCode: 0,
  });
  expect(['web', 'dns', 'metrics'].filter((name) => exists(`pod/last-${name}`))).toEqual(['dns', 'metrics']);
});

const batchOf = (names: readonly string[], timeoutSeconds: number) =>
  root.runBeside(names.map((name) => ({ role: 'means', action: drain(name, { timeoutSeconds }) })));
const marksOf = (names: readonly string[]): readonly (string | undefined)[] =>
  (
    JSON.parse(local.kubectl('get', 'nodes', ...names, '-o', 'json')) as {
      items: { metadata: { annotations?: Record<string, string> } }[];
    }
  ).items.map(({ metadata }) => metadata.annotations?.[DRAINED_ANNOTATION]);
const countPods = (app: string): number =>
  local.kubectl('get', 'pods', '-l', `app=${app}`, '-o', 'name').split('\n').length - 1;

/** What the disruption controller writes when all replicas are ready. */
const allowOne = (app: string): string =>
  setStatus(`pdb/${app}`, {
    observedGeneration: 1,
    disruptionsAllowed: 1,
    currentHealthy: 2,
    desiredHealthy: 1,
    expectedPods: 2,
  });

/** Two nodes, each with one ready pod of the same budget. */
function createPair(app: string): readonly string[] {
  const names = [`${app}-a`, `${app}-b`];
  create(...names.flatMap((name) => [node(name), pod(`${name}-db`, { labels: { app } })]), {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: app },
    spec: { minAvailable: 1, selector: { matchLabels: { app } } },
  });
  for (const name of names) setStatus(`pod/${name}-db`, READY);
  return names;
}

it('a batch drains its nodes at the same time, and a budget that they share holds', async () => {
  const names = createPair('pair');
  create(
    ...names.flatMap((name) => [
      pod(`${name}-web`, { labels: { app: 'free' } }),
      pod(`${name}-dns`, { labels: { 'k8s-app': 'kube-dns' } }),
    ]),
  );
  setStatus('pdb/pair', {
    observedGeneration: 1,
    disruptionsAllowed: 0,
    currentHealthy: 1,
    desiredHealthy: 1,
    expectedPods: 2,
  });
  const earlier = root.calls().length;
  const run = batchOf(names, 300);
  await local.waitFor('evictions on both nodes', () => countPods('free') === 0);
  expect([countPods('pair'), marksOf(names)]).toEqual([2, ['begun', 'begun']]);
  allowOne('pair');
  await local.waitFor('one drained node', () => marksOf(names).includes('true'));
  expect(countPods('pair')).toBe(1);
  allowOne('pair');
  expect(await run).toMatchObject({ exitCode: 0 });
  expect([countPods('pair'), marksOf(names), names.map(isCordoned)]).toEqual([0, ['true', 'true'], [true, true]]);
  const order = root
    .calls()
    .slice(earlier)
    .flatMap((call) => /\bcordon|rollout|pod-selector/.exec(call)?.[0] ?? []);
  expect(order).toEqual(['cordon', 'cordon', 'rollout', 'pod-selector', 'rollout', 'pod-selector']);
});

it('a batch whose evicted pod finds no node fails, and leaves only the cordon of a person', async () => {
  create(node('closed'));
  local.kubectl('cordon', 'closed');
  const names = ['closed', ...createPair('stuck')];
  allowOne('stuck');
  const { exitCode, output } = await batchOf(names, 15);
  expect(output.join('\n')).toMatch(/^pod default\/stuck-[ab]-db on .*budget[^]*^stuck-[ab] could not be drained/m);
  expect([exitCode, countPods('stuck'), names.map(isCordoned)]).toEqual([1, 1, [true, false, false]]);
  expect(marksOf(names)).toEqual([undefined, undefined, undefined]);
});

it('a drain tries again while an admission policy rejects the eviction (kured#1269)', async () => {
  const rule = {
    apiGroups: [''],
    apiVersions: ['v1'],
    operations: ['CREATE'],
    resources: ['pods/eviction'],
    resourceNames: ['kafka-0'],
  };
  const of = (kind: string, spec: object): object => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind,
    metadata: { name: 'cleaner' },
    spec,
  });
  create(
    of('ValidatingAdmissionPolicy', {
      matchConstraints: { resourceRules: [rule] },
      validations: [{ expression: 'false', message: 'the operator moves it' }],
    }),
    of('ValidatingAdmissionPolicyBinding', { policyName: 'cleaner', validationActions: ['Deny'] }),
    node('kafka'),
    pod('kafka-0'),
  );
  await local.waitFor('the policy', () =>
    sh(`kubectl --kubeconfig ${ADMIN_CONF} drain kafka --dry-run=server 2>&1 || :`).includes('the operator moves it'),
  );
  const run = root.runBeside([{ role: 'means', action: drain('kafka', { timeoutSeconds: 120 }) }]);
  await local.waitFor(
    'a second try',
    () => root.calls().filter((call) => call.includes(' drain kafka --ignore')).length >= 2,
  );
  local.kubectl('delete', 'pod', 'kafka-0');
  expect(await run).toMatchObject({
    exitCode: 0,
    output: expect.arrayContaining([expect.stringMatching(/waiting for pod default\/kafka-0 .*the operator moves it/)]),
  });
});

it.each([drain('held'), { kind: 'node-out-of-service', node: 'dead' } as const])(
  '$kind does not wait for the finalizer of a pod that has ended',
  async (action) => {
    create(node(action.node), pod(`${action.node}-1`, { finalizers: ['example.com/hold'] }));
    setStatus(`pod/${action.node}-1`, { phase: 'Failed' });
    local.kubectl('delete', 'pod', `${action.node}-1`, '--wait=false');
    expect(await local.run(action)).toMatchObject({
      exitCode: 0,
      output: expect.stringContaining(
        `pod default/${action.node}-1 has ended, but the finalizer example.com/hold keeps its object`,
      ),
    });
  },
);

it('a drain waits a limited time for volumes, but not for those of pods that stay (cluster-api#6285)', async () => {
  const attachment = (name: string): object => ({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'VolumeAttachment',
    metadata: { name },
    spec: { attacher: 'csi.example.com', nodeName: 'disks', source: { persistentVolumeName: name } },
  });
  const spec = {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    hostPath: { path: '/x' },
    claimRef: { namespace: 'default', name: 'logs' },
  };
  const staying = pod(
    'disks-agent',
    { annotations: { 'kubernetes.io/config.mirror': 'x' } },
    { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'logs' } }] },
  );
  create(
    node('disks'),
    attachment('slow'),
    attachment('logs'),
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'logs' }, spec },
    staying,
  );
  const { exitCode, output } = await local.run(drain('disks', { volumeTimeoutSeconds: 4 }));
  expect(output).toMatch(
    /warning: these volumes are still attached to disks, so their pods may not start elsewhere: slow$/m,
  );
  expect(exitCode).toBe(0);
});

it(
  'the judgement reads all pages and agrees with kubectl about a pod without a controller, ' +
    'which ends only if the plan names it',
  async () => {
    create(node('bare'), pod('bare-owned', { ownerReferences: [OWNER] }));
    const facts = workloadsOf(
      await readLists(hostOn(local, { page: 2 }), WORKLOAD_LISTS, new AbortController().signal),
    );
    expect(facts.nodes.map(({ name }) => `node/${name}`)).toEqual(
      local.kubectl('get', 'nodes', '-o', 'name').trim().split('\n'),
    );
    const [verdict] = judgeMaintenance(
      {
        nodes: [{ node: 'bare', drain: { how: 'evicts', together: '', canWait: false } }],
        arrivals: [],
        policy: DEFAULT_DRAIN,
      },
      facts,
    );
    expect(verdict?.concerns).toMatchObject([{ object: 'pod default/bare-owned', needs: 'pod-loss' }]);
    expect(() => local.kubectl('drain', 'bare', '--dry-run=client')).toThrow(/declare no controller/);
    expect(await local.run({ ...drain('bare'), ends: ['default/other'] })).toMatchObject({
      exitCode: 1,
      output: expect.stringContaining('pod default/bare-owned on bare has no controller'),
    });
    expect([
      (await local.run({ ...drain('bare'), ends: ['default/bare-owned'] })).exitCode,
      exists('pod/bare-owned'),
    ]).toEqual([0, false]);
  },
);

it('conditions hold only if objects exist and all have the state', () => {
  create(pod('any-ready'), pod('any-new'));
  setStatus('pod/any-ready', READY);
  const conditions = [
    { resource: 'pods', name: 'any-ready', for: 'condition=ready' },
    {
      resource: 'pods',
      namespace: 'default',
      selector: 'app in (any-ready,any-new)',
      for: 'jsonpath={.status.phase}=Running|Pending',
    },
    { resource: 'pods', name: 'any-new', for: 'jsonpath={.metadata.name}={.metadata.labels.app}' },
    { resource: 'pods', selector: 'app in (any-ready,any-new)', for: 'condition=Ready' },
    { resource: 'pods', name: 'misspelt', for: 'condition=Ready' },
    { resource: 'volumes.longhorn.io', for: 'jsonpath={.status.robustness}=healthy' },
  ];
  expect(unmetConditions(conditions, sh(conditionsScript(conditions)))).toEqual([
    expect.stringContaining('(default/any-new has no condition Ready)'),
    expect.stringContaining('(there is no such object)'),
    expect.stringContaining('doesn\'t have a resource type "volumes"'),
  ]);
});

it('verify gets its namespace while an aggregated API is down, and names the API (kubernetes#60807)', async () => {
  const spec = {
    group: 'custom.metrics.k8s.io',
    version: 'v1beta1',
    groupPriorityMinimum: 100,
    versionPriority: 100,
    service: { namespace: 'default', name: 'gone' },
  };
  create({
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: 'v1beta1.custom.metrics.k8s.io' },
    spec,
  });
  const run = { runId: 'first', through: 'cp-1' };
  writeFileSync(root.at(NAMESPACE_INPUT), namespaceManifest(run));
  const take = (): string => sh(`${OWN_DIRECTORY}\n${API_ACCESS}\n${takeNamespace(run)}\necho "$ns"`).trim();
  const sickness = () => parseSickness(sectionsOf(sh(sectionScript(SICKNESS_SECTIONS, API_ACCESS))));
  expect(take()).toBe('kubewright-verify');
  local.kubectl('delete', 'namespace', 'kubewright-verify', '--wait=false');
  await local.waitFor(
    'the namespace to be stuck',
    () => sickness().endingNamespaces?.[0]?.why.includes('custom.metrics.k8s.io') === true,
  );
  expect(sickness().unservedApis).toEqual([
    { name: 'v1beta1.custom.metrics.k8s.io', why: expect.stringContaining('service/gone') },
  ]);
  expect(take()).toBe('kubewright-verify');
  expect(sickness()).not.toHaveProperty('endingNamespaces');
});
