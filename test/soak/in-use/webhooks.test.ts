// Upstream's test webhook fails closed, allows everything, and has its only pod on the only worker.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { quote } from '../../../src/shell/quote.ts';
import { shell } from '../../lab-support/damage/procedures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { selfSigned } from '../../lab-support/openssl.ts';
import { PROBE_RESOURCES } from '../../lab-support/probe-pods.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const folder = scratchDirectory();
const clusterFile = join(folder, 'cluster.yaml');
const [key, certificate] = [join(folder, 'tls.key'), join(folder, 'tls.crt')];
const WEBHOOK = 'guard.example.com';
const [metadata, labels] = [{ name: 'guard', namespace: 'guard' }, { app: 'guard' }];
const base64 = (path: string): string => readFileSync(path).toString('base64');

let [cp1, worker] = [] as unknown as [Machine, Machine];

const apply = (...items: readonly object[]): string =>
  `printf %s ${quote(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))} | kubectl apply -f -`;

/** Returns all that the command has printed, as one line. */
async function run(words: string, isRefused = false): Promise<string> {
  const { exitCode, stdout, stderr, seconds } = await kubewright([
    ...words.split(' '),
    '--yes',
    '--no-verify',
    '-f',
    clusterFile,
  ]);
  console.log(`$ kubewright ${words}\n${stderr}${stdout}exit code ${exitCode} after ${Math.round(seconds)} s`);
  expect(exitCode !== 0, words).toBe(isRefused);
  return (stderr + stdout).replaceAll(/\s+/g, ' ');
}

/** Starts the pod on the worker, and then puts the webhook in force. */
async function guard(resource: 'nodes' | 'pods', tolerations: readonly object[] = []): Promise<void> {
  const onWorker = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [worker.name] }] };
  const container = {
    name: 'webhook',
    image: release(defaultVersion).images.agnhost,
    args: ['webhook', '--port=8443', '--tls-cert-file=/tls/crt', '--tls-private-key-file=/tls/key'],
    readinessProbe: { httpGet: { scheme: 'HTTPS', path: '/readyz', port: 8443 }, periodSeconds: 1, timeoutSeconds: 5 },
    resources: PROBE_RESOURCES,
    volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
  };
  const spec = {
    tolerations,
    terminationGracePeriodSeconds: 1,
    affinity: {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: onWorker }] },
    },
    containers: [container],
    volumes: [{ name: 'tls', secret: { secretName: 'guard' } }],
  };
  const webhook = {
    ...{
      name: WEBHOOK,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Fail',
      timeoutSeconds: 5,
    },
    // This handler reads only what every object has.
    clientConfig: { service: { ...metadata, path: '/custom-resource' }, caBundle: base64(certificate) },
    rules: [
      {
        apiGroups: [''],
        apiVersions: ['v1'],
        resources: [resource],
        operations: [resource === 'pods' ? 'CREATE' : 'UPDATE'],
      },
    ],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } },
  };
  await shell(
    cp1,
    apply({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    }),
    'kubectl -n guard rollout status deployment/guard --timeout=80s',
    apply({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'guard' },
      webhooks: [webhook],
    }),
    `await 'kubectl annotate node ${worker.name} a=b --dry-run=server && kubectl run a --image=a --dry-run=server'`,
  );
}

const isCordoned = async (): Promise<boolean> =>
  (await shell(cp1, `kubectl get node ${worker.name} -o 'jsonpath={.spec.unschedulable}'`)).includes('true');
const guardPods = (): Promise<string> =>
  shell(cp1, `kubectl -n guard get pods -o 'jsonpath={.items[*].metadata.name} {.items[*].spec.nodeName}'`);

beforeAll(async () => {
  const machines = await startSavedCluster(clusterFile);
  [cp1, worker] = [machines[0]!, machines.at(-1)!];
  selfSigned('/CN=guard', { key, certificate, names: 'DNS:guard.guard.svc' });
  await shell(
    cp1,
    apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'guard' } },
      { apiVersion: 'v1', kind: 'Secret', metadata, data: { key: base64(key), crt: base64(certificate) } },
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata,
        spec: { selector: labels, ports: [{ port: 443, targetPort: 8443 }] },
      },
    ),
  );
});

afterEach(() =>
  shell(
    cp1,
    'kubectl delete validatingwebhookconfiguration guard --ignore-not-found',
    'kubectl -n guard delete deployment guard --ignore-not-found --cascade=foreground --timeout=60s',
    `kubectl uncordon ${worker.name} || :`,
  ),
);

afterAll(stopSavedCluster);

it('refuses a drain while a webhook for Nodes is down', async () => {
  await guard('nodes');
  await shell(
    cp1,
    'kubectl -n guard scale deployment guard --replicas=0',
    `await '! kubectl annotate node ${worker.name} a=b --dry-run=server && [ -z "$(kubectl -n guard get pods -o name)" ]'`,
  );
  const said = await run(`node drain ${worker.name}`, true);
  expect(said).toMatch(new RegExp(`update Node ${worker.name}: .*failed calling webhook "${WEBHOOK}"`));
  expect(said).toContain('nothing was changed');
});

it("drains the node of a webhook for the user's pods, and says what fails meanwhile", async () => {
  await guard('pods');
  expect(await run(`node drain ${worker.name}`)).toContain(
    `last pod of the webhook ${WEBHOOK}, so writes of pods fail`,
  );
  await run(`node uncordon ${worker.name}`);
  expect(await isCordoned()).toBe(false);
});

it('reboots the node of a webhook for Nodes only if the pod may stay', async () => {
  await guard('nodes');
  const before = await guardPods();
  expect(await run(`node reboot ${worker.name}`, true)).toContain(
    `the webhook ${WEBHOOK}, which must answer to update Node`,
  );
  expect(await isCordoned()).toBe(false);
  await run(`node reboot ${worker.name} --allow webhook-outage=${worker.name}`);
  expect([await isCordoned(), await guardPods()]).toEqual([false, before]);
});

// It comes last, because the worker is gone afterwards.
it('removes a dead node that had the pod of a webhook for Nodes', async () => {
  await guard('nodes', [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }]);
  expect(await guardPods()).toContain(` ${worker.name}`);
  await mustKubewright(['lab', 'cut', `${worker.lab}/${worker.name}`]);
  await shell(cp1, `await 'kubectl get node ${worker.name} | grep -q NotReady'`);
  expect(await run(`node remove ${worker.name} --dead`)).not.toContain('rejects the taint');
  expect(await shell(cp1, 'kubectl get nodes -o name')).not.toContain(worker.name);
});
