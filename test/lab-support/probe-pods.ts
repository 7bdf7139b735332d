import { writeFileSync } from 'node:fs';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { podsOf } from './cluster-objects.ts';
import { ask } from './on-machine.ts';
import { kubectl, type OperatorKubectl } from './operator-kubectl.ts';
import type { Machine } from './test-lab.ts';

export const PROBE_NAMESPACE = 'kubewright-test';
const NAME = 'echo';
export const PROBE_PORT = 8080;
const LABELS = { app: NAME };
const ANSWER_SECONDS = 5;

/**
 * A pod without a request gets 2 shares of the processor, next to 800 of a control plane.
 * On a busy host it then needs seconds to answer, which looks like a fault of the cluster.
 */
export const PROBE_RESOURCES = { requests: { cpu: '100m' } };

/** Labels of a namespace for the pods of tests, which a hardened cluster would reject. */
export const ANY_PODS = { 'pod-security.kubernetes.io/enforce': 'privileged' };

/** A service that leads each pod to the one on its own node, so that only the name can fail. */
const serviceNamed = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: PROBE_NAMESPACE },
  spec: { selector: LABELS, internalTrafficPolicy: 'Local', ports: [{ port: 80, targetPort: PROBE_PORT }] },
});

/** A pod on every node that connects to a given address, and a service. */
function manifest(image: string): string {
  const spec = {
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: NAME,
        image,
        args: ['netexec', `--http-port=${PROBE_PORT}`, '--udp-port=-1'],
        readinessProbe: { tcpSocket: { port: PROBE_PORT }, periodSeconds: 1 },
        resources: PROBE_RESOURCES,
      },
    ],
  };
  const items = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: PROBE_NAMESPACE, labels: ANY_PODS } },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name: NAME, namespace: PROBE_NAMESPACE },
      spec: { selector: { matchLabels: LABELS }, template: { metadata: { labels: LABELS }, spec } },
    },
    serviceNamed(NAME),
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/** Starts the pods. Returns their addresses by node. */
export async function startProbePods(operator: OperatorKubectl): Promise<ReadonlyMap<string, string>> {
  const image = release(defaultVersion).images.agnhost;
  const file = `${operator.kubeconfig}.probe.json`;
  writeFileSync(file, manifest(image));
  await kubectl(operator, 'apply', '--filename', file);
  await kubectl(operator, '--namespace', PROBE_NAMESPACE, 'rollout', 'status', `daemonset/${NAME}`, '--timeout=120s');
  return new Map((await podsOf(operator, PROBE_NAMESPACE)).map(({ node, address }) => [node, address]));
}

export async function removeProbePods(operator: OperatorKubectl): Promise<void> {
  await kubectl(operator, 'delete', 'namespace', PROBE_NAMESPACE, '--ignore-not-found');
}

/**
 * Creates a service that nobody has asked for. Only a CoreDNS that still reaches the API knows its name, and only such
 * a kube-proxy knows its address.
 */
export async function offerName(operator: OperatorKubectl, name: string): Promise<void> {
  const file = `${operator.kubeconfig}.${name}.json`;
  writeFileSync(file, JSON.stringify(serviceNamed(name)));
  await kubectl(operator, 'create', '--filename', file);
}

/** Lets the pod of a machine resolve the name of a service with its own resolver, and connect to it. */
export async function resolveFromPod(
  machine: Machine,
  podAddress: string,
  name = NAME,
): Promise<{ readonly isGood: boolean; readonly detail: string }> {
  const query = `host=${name}.${PROBE_NAMESPACE}.svc.cluster.local&port=80&request=hostname`;
  const { stdout, stderr } = await ask(
    machine,
    `curl -sS --noproxy '*' --max-time ${ANSWER_SECONDS} 'http://${podAddress}:${PROBE_PORT}/dial?${query}'`,
  );
  return { isGood: /"responses":\["echo-/.test(stdout), detail: `${stdout} ${stderr}`.trim() };
}
