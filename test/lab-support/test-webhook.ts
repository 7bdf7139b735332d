import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { read } from './on-machine.ts';
import { selfSigned } from './openssl.ts';
import { PROBE_RESOURCES } from './probe-pods.ts';
import type { Machine } from './test-lab.ts';

export const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const { agnhost, pause } = release(defaultVersion).images;
const NAMESPACE = 'webhook';
const BY_NAME = 'kubernetes.io/metadata.name';
const NEW_PODS = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] };

export const applyOn = (controlPlane: Machine, ...items: readonly object[]): Promise<string> =>
  read(
    controlPlane,
    `${KUBECTL} apply -f - <<'END'\n${JSON.stringify({ apiVersion: 'v1', kind: 'List', items })}\nEND`,
  );

export function workloadOf(kind: string, namespace: string, name: string, pod: object): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, ...pod } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace },
    spec: { selector: { matchLabels: labels }, template },
  };
}

export const namespaceOf = (name: string): object => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

export const serviceOf = (name: string): object => ({
  ...{ apiVersion: 'v1', kind: 'Service', metadata: { name, namespace: NAMESPACE } },
  spec: { selector: { app: name }, ports: [{ port: 443, targetPort: 8443 }] },
});

/** A configuration with one webhook, by default for new pods in all namespaces but its own. */
export function configurationOf(kind: 'Mutating' | 'Validating', name: string, fields: object): object {
  const namespaceSelector = { matchExpressions: [{ key: BY_NAME, operator: 'NotIn', values: [NAMESPACE] }] };
  const webhook = { name, admissionReviewVersions: ['v1'], sideEffects: 'None', rules: [NEW_PODS], namespaceSelector };
  return {
    ...{ apiVersion: 'admissionregistration.k8s.io/v1', kind: `${kind}WebhookConfiguration`, metadata: { name } },
    webhooks: [{ ...webhook, ...fields }],
  };
}

/**
 * Installs upstream's test webhook from agnhost. It checks all pods and fails closed. In the namespace `meshed`, it
 * also adds a sidecar, and fails open.
 */
export async function installTestWebhook(controlPlane: Machine, folder: string): Promise<void> {
  const [key, certificate] = [join(folder, 'webhook.key'), join(folder, 'webhook.crt')];
  selfSigned('/CN=webhook', { key, certificate, names: `DNS:test.${NAMESPACE}.svc` });
  const caBundle = readFileSync(certificate, 'base64');
  const data = { crt: caBundle, key: readFileSync(key, 'base64') };
  const flags = [
    '--tls-cert-file=/tls/crt',
    '--tls-private-key-file=/tls/key',
    '--port=8443',
    `--sidecar-image=${pause}`,
  ];
  const container = {
    ...{ name: 'webhook', image: agnhost, args: ['webhook', ...flags], resources: PROBE_RESOURCES },
    readinessProbe: { httpGet: { scheme: 'HTTPS', port: 8443, path: '/readyz' }, periodSeconds: 1 },
    volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'tls', secret: { secretName: 'tls' } }] };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls', namespace: NAMESPACE }, data };
  const backend = [secret, serviceOf('test'), workloadOf('Deployment', NAMESPACE, 'test', pod)];
  await applyOn(controlPlane, namespaceOf(NAMESPACE), namespaceOf('meshed'), ...backend);
  await read(controlPlane, `${KUBECTL} -n ${NAMESPACE} rollout status deployment/test --timeout=100s`);
  const at = (path: string): object => ({ caBundle, service: { namespace: NAMESPACE, name: 'test', path } });
  await applyOn(
    controlPlane,
    configurationOf('Validating', 'check.example.com', { clientConfig: at('/pods'), failurePolicy: 'Fail' }),
    configurationOf('Mutating', 'sidecar.example.com', {
      ...{ clientConfig: at('/mutating-pods-sidecar'), failurePolicy: 'Ignore' },
      namespaceSelector: { matchLabels: { [BY_NAME]: 'meshed' } },
    }),
    workloadOf('Deployment', 'meshed', 'web', { containers: [{ name: 'web', image: pause }] }),
  );
}

export async function expectSidecar(controlPlane: Machine): Promise<void> {
  const names = await read(controlPlane, `${KUBECTL} -n meshed get pods -o 'jsonpath={..spec.containers[*].name}'`);
  expect(names).toBe('web webhook-added-sidecar');
}

/** All webhooks and admission policies, without their metadata. */
export function admissionOf(controlPlane: Machine): Promise<string> {
  const kinds = ['mutatingwebhookconfigurations', 'validatingwebhookconfigurations', 'validatingadmissionpolicies'];
  const lines = 'jsonpath={range .items[*]}{.metadata.name} {.webhooks}{"\\n"}{end}';
  return read(controlPlane, `${KUBECTL} get ${kinds.join()},validatingadmissionpolicybindings -o '${lines}'`);
}
