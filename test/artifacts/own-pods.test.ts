import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { testPodShell } from '../../src/actions/kinds/test-pod-shell.ts';
import { parsePresetProofs, presetProofScript } from '../../src/addons/facts/preset-proofs.ts';
import { PRESET_GATEWAY } from '../../src/catalogue/presets.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { parsePodView } from '../../src/facts/pod-view/parse-pod-view.ts';
import { podViewScript, PROBE_MANIFEST_INPUT } from '../../src/facts/pod-view/pod-view-script.ts';
import { namespaceManifest, probeManifest } from '../../src/facts/pod-view/probe-manifest.ts';
import { NAMESPACE_INPUT } from '../../src/facts/pod-view/take-namespace.ts';
import { parseOverview } from '../../src/facts/probes/cluster-overview.ts';
import { KUBELET_PORT } from '../../src/model/node-ports.ts';
import { known } from '../../src/plan/fact.ts';
import { presetBroken } from '../../src/rules/addons/addons.ts';
import { nodePressure } from '../../src/rules/machine/machines.ts';
import { withNode } from '../../src/rules/testing/broken-inputs.ts';
import { healthyInput } from '../../src/rules/testing/healthy-snapshot.ts';
import { verifyFindings } from '../../src/rules/verify/verify-rules.ts';
import { openssl } from '../lab-support/openssl.ts';
import { freePort } from './free-port.ts';
import { serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;
/** One server on loopback is the port of the node's kubelet, and a webhook that denies everything. */
const NODE = '127.98.0.21';
let server: Server;
/** Kyverno also writes many lines, and ends with an empty one. */
const DENIAL = `\n\nblocked due to these policies\n\n${'needs-owner: an owner is missing\n'.repeat(90)}\n`;

function fileOf(...items: readonly object[]): string {
  writeFileSync(root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return root.at('objects.json');
}

beforeAll(async () => {
  await serveAsControlPlane(local);
  const [key, crt] = [local.at('hook.key'), local.at('hook.crt')];
  const names = ['-subj', '/CN=hook', '-addext', `subjectAltName=IP:${NODE}`];
  openssl('req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...names, '-keyout', key, '-out', crt);
  server = createServer({ key: readFileSync(key), cert: readFileSync(crt) }, (request, response) => {
    if (request.method === 'GET') return void response.end('ok');
    void json(request).then((body) => {
      const { request: asked, ...review } = body as { request: { uid: string } };
      const answer = { uid: asked.uid, allowed: false, status: { message: DENIAL }, warnings: ['only a warning'] };
      response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ ...review, response: answer }));
    });
  });
  await once(server.listen(KUBELET_PORT, NODE), 'listening');
  const status = {
    addresses: [{ type: 'InternalIP', address: NODE }],
    conditions: [{ type: 'Ready', status: 'True' }],
  };
  local.kubectl(
    'create',
    '-f',
    fileOf({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'w-1' }, spec: { podCIDR: '10.244.0.0/24' }, status }),
  );
  local.start('kube-controller-manager', {
    ...{ kubeconfig: root.at(ADMIN_CONF), 'secure-port': 0, 'leader-elect': 'false' },
    controllers: 'namespace,daemonset',
  });
});

afterAll(async () => {
  server.close();
  await local.remove();
});

/** It must not block this process, which serves the webhook. */
async function sh(script: string): Promise<string> {
  const path = `${root.at('bin')}:/usr/bin:/bin`;
  const moved = script
    .replaceAll(/\/(etc\/kubernetes|run\/kubewright)/g, `${root.path}/$1`)
    .replace(/PATH=\/usr\/local\S*/, `PATH=${path}`);
  const env = { PATH: path, KW_IN: root.path, HOME: root.path, KUBECONFIG: root.at(ADMIN_CONF), KW_FACTOR: '4' };
  return (await promisify(execFile)('sh', ['-c', moved], { env })).stdout;
}

const slotOf = async (script: string): Promise<string> =>
  Buffer.from(/ slot \w+ (\S+)/.exec(await sh(script))![1]!, 'base64').toString('utf8');

const RUN = { runId: 'verify-1', through: 'cp-1' };

async function podView(seconds = 30) {
  writeFileSync(root.at(NAMESPACE_INPUT), namespaceManifest(RUN));
  writeFileSync(root.at(PROBE_MANIFEST_INPUT), probeManifest('agnhost:1', RUN));
  const request = { dnsDomain: 'cluster.local', nodesWithMetrics: 0, patience: { seconds, secondsUnready: seconds } };
  return parsePodView(await slotOf(podViewScript(request, RUN)));
}

const verify = async () =>
  verifyFindings({ ...healthyInput, parts: { ...healthyInput.parts, hasMetrics: false }, podView: await podView() });

async function proveStorage() {
  const presets = ['storage'] as const;
  const id = Date.now().toString(36);
  const answer = await slotOf(
    presetProofScript({ presets, image: 'agnhost:1', id, gateway: PRESET_GATEWAY, seconds: 0 }),
  );
  return presetBroken.check({ ...healthyInput, presetProofs: known(parsePresetProofs(answer, presets)) });
}

const ADMISSION = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'guard' } };
const rulesFor = (resource: string) => [
  { apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE'], resources: [resource] },
];

const policy = (resource: string, expression = 'false'): readonly object[] => [
  {
    ...ADMISSION,
    kind: 'ValidatingAdmissionPolicy',
    spec: { matchConstraints: { resourceRules: rulesFor(resource) }, validations: [{ expression }] },
  },
  {
    ...ADMISSION,
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: { policyName: 'guard', validationActions: ['Deny'] },
  },
];

function webhook(resource: string, port = KUBELET_PORT): readonly object[] {
  const clientConfig = { url: `https://${NODE}:${port}`, caBundle: readFileSync(local.at('hook.crt'), 'base64') };
  const settings = { sideEffects: 'None', admissionReviewVersions: ['v1'], rules: rulesFor(resource) };
  const webhooks = [{ name: 'guard.example.com', clientConfig, ...settings }];
  return [{ ...ADMISSION, kind: 'ValidatingWebhookConfiguration', webhooks }];
}

/** Until the end of the test. The API server notices such objects only after a moment. */
async function enforce(objects: readonly object[]): Promise<void> {
  writeFileSync(root.at('set.json'), probeManifest('none', RUN).replace('kubewright-verify', 'default'));
  const tries = ['create namespace x', 'run x --image none', `create -f ${root.at('set.json')}`];
  const script = `{ ${tries.map((words) => `kubectl ${words} --dry-run=server`).join(' && ')}; } 2>&1 || :`;
  const until = (isRejected: boolean) =>
    local.daemons.pollUntil(async () => (await sh(script)).includes('guard') === isRejected || undefined, {
      ...{ what: 'the change of admission', deadlineMs: 120_000, everyMs: 200 },
    });
  local.kubectl('create', '-f', fileOf(...objects));
  onTestFinished(async () => {
    local.kubectl('delete', '-f', fileOf(...objects));
    await until(false);
  });
  await until(true);
}

it('all test pods pass a policy that asks for limits and security settings', async () => {
  const ofContainer = [
    "['cpu', 'memory'].all(key, key in c.resources.limits && c.resources.requests[key] == '0')",
    'c.securityContext.readOnlyRootFilesystem && !c.securityContext.allowPrivilegeEscalation',
    '(!has(c.ports) || (has(c.livenessProbe) && has(c.readinessProbe)))',
  ];
  const expression = `!object.spec.automountServiceAccountToken && object.spec.containers.all(c, ${ofContainer.join(' && ')})`;
  await enforce(policy('pods', expression));
  const view = await podView(5);
  expect(view).toHaveProperty('value.probePods.length', 1);
  expect(view).not.toHaveProperty('value.rejection');
  expect((await proveStorage()).findings).toMatchObject([
    { evidence: [expect.stringContaining('no pod could write')] },
  ]);
  const pod = execFileSync('sh', ['-c', `${testPodShell('w-1', 'pause:1')}\nprintf %s "$TEST_POD"`], {
    encoding: 'utf8',
  });
  local.kubectl('label', 'namespace', 'kube-system', 'pod-security.kubernetes.io/enforce=restricted');
  local.kubectl('create', '--dry-run=server', '-f', fileOf(JSON.parse(pod.replaceAll(/@\w+@/g, 'trial')) as object));
});

describe.each(['namespaces', 'daemonsets', 'pods'])('for %s', (resource) => {
  it.each([
    ['a ValidatingAdmissionPolicy', policy, "ValidatingAdmissionPolicy 'guard'"],
    ['a webhook', webhook, 'admission webhook "guard.example.com" denied the request: blocked'],
  ])('%s that denies is no error, and the checks say that they did not run', async (_, objectsFor, name) => {
    await enforce(objectsFor(resource));
    for (const { findings, unknown } of [
      await verify(),
      ...(resource === 'daemonsets' ? [] : [await proveStorage()]),
    ]) {
      expect(findings).toEqual([]);
      expect(unknown).toMatchObject([{ why: expect.stringMatching(/^not checked.*Exempt/) }]);
      expect(unknown[0]?.why).toContain(name);
      expect(unknown[0]?.why).not.toMatch(/delet|only a warning|\n/i);
    }
  });

  it('a webhook that is down is an error', async () => {
    await enforce(webhook(resource, await freePort()));
    expect(await verify()).toMatchObject({
      findings: [{ code: 'pods-rejected', evidence: [expect.stringContaining('failed calling webhook "guard.')] }],
      unknown: [],
    });
  });
});

it('says who has set NetworkUnavailable, and its advice clears only that condition', async () => {
  const conditions = [{ type: 'NetworkUnavailable', status: 'True', reason: 'CalicoIsDown' }];
  const patch = [
    '--subresource=status',
    '--field-manager=calico-node',
    '-p',
    JSON.stringify({ status: { conditions } }),
  ];
  local.kubectl('patch', 'node', 'w-1', ...patch);
  const node = () => {
    const nodes = local.kubectl('get', '--raw', '/api/v1/nodes');
    return parseOverview(new Map(Object.entries({ nodes, version: '{}', slices: '{}' }))).nodes['w-1']!;
  };
  const [finding] = nodePressure.check(withNode('w-1', node())).findings;
  expect(finding?.evidence).toEqual([expect.stringContaining('set by "calico-node", reason "CalicoIsDown"')]);
  await sh(/kubectl patch .*/.exec(finding!.fix)![0]);
  expect([node().isReady, node().pressures]).toEqual([true, undefined]);
});
