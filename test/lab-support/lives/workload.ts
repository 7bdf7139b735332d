import { expect } from 'vitest';
import { presumedRelease } from '../../../src/catalogue/catalogue.ts';
import { expectGatekeeperInForce, GATEKEEPER, giveGatekeeper, installGatekeeper } from '../gatekeeper.ts';
import { ANY_PODS, PROBE_RESOURCES } from '../probe-pods.ts';
import { KUBECTL, type LivingCluster } from './living-cluster.ts';

export const NAMESPACE = 'life';
export const NODE_PORT = 30_080;
const PORT = 8080;
const LABELS = { app: 'web' };

function objects(image: string): readonly object[] {
  const metadata = { name: 'web', namespace: NAMESPACE };
  const selector = { matchLabels: LABELS };
  const container = {
    name: 'web',
    image,
    args: ['netexec', `--http-port=${PORT}`, '--udp-port=-1', '--delay-shutdown=5'],
    readinessProbe: { httpGet: { path: '/', port: PORT }, periodSeconds: 2 },
    resources: PROBE_RESOURCES,
  };
  const spec = {
    tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }],
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: selector,
      },
    ],
    containers: [container],
  };
  const ports = [{ port: 80, targetPort: PORT, nodePort: NODE_PORT }];
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels: ANY_PODS } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { type: 'NodePort', selector: LABELS, ports } },
    { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata, spec: { minAvailable: 1, selector } },
    {
      ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata },
      spec: { replicas: 2, selector, template: { metadata: { labels: LABELS }, spec } },
    },
  ];
}

/**
 * Makes sure that a web server runs, with two replicas and a budget.
 * Its image follows the cluster's version, because a node that joins has no others.
 */
export async function ensureWorkload(cluster: LivingCluster): Promise<void> {
  const list = { apiVersion: 'v1', kind: 'List', items: objects(presumedRelease(cluster.version)!.images.agnhost) };
  await cluster.onControlPlane(
    `${KUBECTL} apply -f - <<'END' &&\n${JSON.stringify(list)}\nEND\n` +
      `${KUBECTL} --request-timeout 0 -n ${NAMESPACE} rollout status deployment/web --timeout=180s`,
  );
}

/** Makes sure that Gatekeeper runs and fails closed. Its image follows the cluster's version too. */
export async function ensureGatekeeper(cluster: LivingCluster, isNew: boolean): Promise<void> {
  if (GATEKEEPER === '') return;
  if (isNew) await giveGatekeeper(cluster.machines);
  const { machine } = cluster.controlPlanes[0]!;
  const image = presumedRelease(cluster.version)!.images.agnhost;
  if (cluster.notes['gatekeeperImage'] !== image)
    await installGatekeeper(machine, [NAMESPACE], { image, failurePolicy: 'Fail', sparesLeases: true });
  cluster.note({ gatekeeperImage: image });
}

/** Both pods of the web server have Gatekeeper's mutation, and its constraint holds. */
export async function expectMutatedWorkload({ controlPlanes }: LivingCluster): Promise<void> {
  if (GATEKEEPER === '') return;
  expect(await expectGatekeeperInForce(controlPlanes[0]!.machine, NAMESPACE)).toBeGreaterThanOrEqual(2);
}
