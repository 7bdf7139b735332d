import { OWN_CONTAINER, OWN_POD } from '../../model/own-pods.ts';

/** Namespace of everything that tests a cluster from inside. All objects in it are removed after a verification. */
export const PROBE_NAMESPACE = 'kubewright-verify';
const PROBE_NAME = 'probe';
export const PROBE_PORT = 8080;

const LABELS = { 'app.kubernetes.io/name': PROBE_NAME, 'app.kubernetes.io/managed-by': 'kubewright' };
/** The run that owns an object. A verification never removes the objects of another one. */
export const RUN_LABEL = 'kubewright.dev/run';
export const THROUGH_ANNOTATION = 'kubewright.dev/through';
export const PROBE_SELECTOR = `app.kubernetes.io/name=${PROBE_NAME}`;

/** Policies ask for a liveness probe. It begins after the end of any verification, so it restarts no slow pod. */
const LIVENESS = { tcpSocket: { port: PROBE_PORT }, initialDelaySeconds: 3600 };

function podSpec(image: string): object {
  return {
    ...OWN_POD,
    // Every node gets a probe, whatever its taints, even without a network or while it is not Ready.
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        ...OWN_CONTAINER,
        name: PROBE_NAME,
        image,
        // Its server connects to any given address (`/dial`).
        args: ['netexec', `--http-port=${PROBE_PORT}`, `--udp-port=${PROBE_PORT}`],
        ports: [{ containerPort: PROBE_PORT }],
        readinessProbe: { tcpSocket: { port: PROBE_PORT }, periodSeconds: 1 },
        livenessProbe: LIVENESS,
        // Its server also runs any command with /bin/sh (`/shell`), for everybody who reaches it.
        // An empty folder hides that program.
        volumeMounts: [{ name: 'no-shell', mountPath: '/bin', readOnly: true }],
      },
    ],
    volumes: [{ name: 'no-shell', emptyDir: {} }],
  };
}

/** One verification. */
export interface ProbeRun {
  /** Letters, digits and `-`, because it is the value of a label. */
  readonly runId: string;
  /** The control plane through which it asks. */
  readonly through: string;
}

/** The namespace shows which verification is running, because only one can create it at a time. */
export function namespaceManifest({ runId, through }: ProbeRun): string {
  // The user's admission configuration may enforce a standard in namespaces without this label.
  const labels = { ...LABELS, [RUN_LABEL]: runId, 'pod-security.kubernetes.io/enforce': 'privileged' };
  const metadata = { name: PROBE_NAMESPACE, labels, annotations: { [THROUGH_ANNOTATION]: through } };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata });
}

/** A DaemonSet that runs `image` (agnhost). */
export function probeManifest(image: string, { runId }: ProbeRun): string {
  const labels = { ...LABELS, [RUN_LABEL]: runId };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: PROBE_NAME, namespace: PROBE_NAMESPACE, labels },
    spec: { selector: { matchLabels: LABELS }, template: { metadata: { labels }, spec: podSpec(image) } },
  });
}

/** It leads to the probe pods before they are Ready, so that kube-proxy has its rules by the time that they ask. */
export function ipv6ServiceManifest(): string {
  const spec = {
    ipFamilies: ['IPv6'],
    selector: LABELS,
    publishNotReadyAddresses: true,
    ports: [{ port: PROBE_PORT }],
  };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata: { name: PROBE_NAME, labels: LABELS }, spec });
}
