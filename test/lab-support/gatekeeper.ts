import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { copyTo } from './kubeadm/install-machine.ts';
import { ask, read, readLines } from './on-machine.ts';
import { ANY_PODS, PROBE_RESOURCES } from './probe-pods.ts';
import type { Machine } from './test-lab.ts';
import { applyOn, KUBECTL } from './test-webhook.ts';

/** A folder with `manager`, a static build of open-policy-agent/gatekeeper, and its `deploy/gatekeeper.yaml`. */
export const GATEKEEPER = process.env['KUBEWRIGHT_TEST_GATEKEEPER'] ?? '';
const FOLDER = 'opt/gatekeeper';
const NAMESPACE = 'gatekeeper-system';
const MUTATED = 'mutated-by';
const PATIENCE = { timeout: 120_000, interval: 2000 };

/** Gives machines the program. It runs in an image that every node has. */
export async function giveGatekeeper(machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => copyTo(machine, FOLDER, [join(GATEKEEPER, 'manager')])));
}

interface Settings {
  readonly image: string;
  /** `Ignore` is upstream's default. With `Fail`, every write needs Gatekeeper. */
  readonly failurePolicy: 'Fail' | 'Ignore';
  /** Without this, a cluster that fails closed elects no controller manager after a power cut. */
  readonly sparesLeases?: boolean;
}

interface UpstreamObject {
  kind: string;
  metadata: { name: string; labels: object };
  webhooks?: { name: string }[];
  spec: {
    replicas: number;
    template: { spec: { containers: { volumeMounts: object[] }[]; volumes: object[]; tolerations?: object[] } };
  };
}

function upstreamObjects({ image, failurePolicy, sparesLeases = false }: Settings): readonly object[] {
  const documents = parseAllDocuments(readFileSync(join(GATEKEEPER, 'gatekeeper.yaml'), 'utf8'));
  const objects = documents.map((document) => document.toJS() as UpstreamObject);
  const matchConditions = sparesLeases ? [{ name: 'leases', expression: "request.resource.resource != 'leases'" }] : [];
  for (const { kind, metadata, webhooks = [], spec } of objects) {
    if (kind === 'Namespace') metadata.labels = { 'admission.gatekeeper.sh/ignore': 'no-self-managing', ...ANY_PODS };
    for (const webhook of webhooks.filter(({ name }) => !name.startsWith('check-ignore-label')))
      Object.assign(webhook, { failurePolicy, matchConditions }, failurePolicy === 'Fail' && { timeoutSeconds: 5 });
    if (kind !== 'Deployment') continue;
    const pod = spec.template.spec;
    const container = pod.containers[0]!;
    spec.replicas = Math.min(spec.replicas, 2);
    pod.tolerations = [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }];
    pod.volumes.push({ name: 'program', hostPath: { path: `/${FOLDER}` } });
    container.volumeMounts.push({ name: 'program', mountPath: `/${FOLDER}`, readOnly: true });
    const command = [`/${FOLDER}/manager`];
    Object.assign(container, { image, command, imagePullPolicy: 'IfNotPresent', resources: PROBE_RESOURCES });
    // On a busy host, the probe would kill it while it starts.
    Object.assign(container, { livenessProbe: undefined });
  }
  return objects;
}

const PODS = { kinds: [{ apiGroups: [''], kinds: ['Pod'] }] };
const REGO = `package forbiddenlabel
violation[{"msg": "the label forbidden is not allowed"}] { input.review.object.metadata.labels.forbidden }`;
const TEMPLATE = {
  ...{ apiVersion: 'templates.gatekeeper.sh/v1', kind: 'ConstraintTemplate', metadata: { name: 'forbiddenlabel' } },
  spec: {
    crd: { spec: { names: { kind: 'ForbiddenLabel' } } },
    targets: [{ target: 'admission.k8s.gatekeeper.sh', rego: REGO }],
  },
};
const CONSTRAINT = {
  ...{ apiVersion: 'constraints.gatekeeper.sh/v1beta1', kind: 'ForbiddenLabel', metadata: { name: 'pods' } },
  spec: { match: PODS },
};
/** Gatekeeper also mutates updates. Those cannot change a pod's variables, so only its creation gives it this one. */
const mutationOf = (namespaces: readonly string[]): object => ({
  ...{ apiVersion: 'mutations.gatekeeper.sh/v1', kind: 'Assign', metadata: { name: 'pods' } },
  spec: {
    applyTo: [{ groups: [''], versions: ['v1'], kinds: ['Pod'] }],
    match: { scope: 'Namespaced', ...PODS, namespaces },
    location: `spec.containers[name:*].env[name:${MUTATED}].value`,
    parameters: { assign: { value: 'gatekeeper' } },
  },
});

const tryPod = async (controlPlane: Machine, namespace: string, flags: string): Promise<string> => {
  const { stdout, stderr } = await ask(
    controlPlane,
    `${KUBECTL} -n ${namespace} run tried --image=x --dry-run=server ${flags}`,
  );
  return stdout + stderr;
};

/** Installs or updates Gatekeeper, with a constraint for all pods, and a mutation for those in these namespaces. */
export async function installGatekeeper(
  controlPlane: Machine,
  namespaces: readonly string[],
  settings: Settings,
): Promise<void> {
  const applied = async (...items: readonly object[]): Promise<void> => {
    await expect.poll(() => applyOn(controlPlane, ...items), PATIENCE).toBeTypeOf('string');
  };
  // If it failed closed before it runs, the controller manager would lose its lease and never publish its endpoints.
  await applied(...upstreamObjects({ ...settings, failurePolicy: 'Ignore' }));
  await read(controlPlane, `${KUBECTL} -n ${NAMESPACE} rollout status deployments --timeout=280s`, {
    deadlineMs: 300_000,
  });
  await applied(TEMPLATE, mutationOf(['default', ...namespaces]));
  await applied(CONSTRAINT);
  await applied(...upstreamObjects(settings));
  await expect.poll(() => tryPod(controlPlane, 'default', '-o json'), PATIENCE).toContain(MUTATED);
  await expect.poll(() => tryPod(controlPlane, 'default', '-l forbidden=yes'), PATIENCE).toContain('is not allowed');
}

/** Each pod in the namespace has the mutation, and the constraint is in force. Returns the number of pods. */
export async function expectGatekeeperInForce(controlPlane: Machine, namespace: string): Promise<number> {
  const lines = 'jsonpath={range .items[*]}{.metadata.name} {.spec.containers[0].env[*].name}{"\\n"}{end}';
  const pods = await readLines(controlPlane, `${KUBECTL} -n ${namespace} get pods -o '${lines}'`);
  expect(
    pods.filter((pod) => !pod.includes(MUTATED)),
    'pods without the mutation',
  ).toEqual([]);
  await expect.poll(() => tryPod(controlPlane, namespace, '-l forbidden=yes'), PATIENCE).toContain('is not allowed');
  return pods.length;
}
