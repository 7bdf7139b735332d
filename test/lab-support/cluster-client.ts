import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { defaultVersion, findRelease } from '../../src/catalogue/catalogue.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { ROOT } from './kubewright.ts';
import { read } from './on-machine.ts';
import { kubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { favourPods } from './pod-weight.ts';
import { ANY_PODS, PROBE_RESOURCES } from './probe-pods.ts';
import { type Machine } from './test-lab.ts';

const NAMESPACE = 'kubewright-client';
const FOLDER = '/opt/kubewright-client';
const SERVICE = `web.${NAMESPACE}.svc.cluster.local`;
const PORT = 8080;
/** The servers keep answering for this long after they were asked to end, so that the proxies can drop them first. */
const SERVES_ON_SECONDS = { usual: 5, crowded: 15 };
const CLIENT = { app: 'client' };
const WEB = { app: 'web' };

export type ClientKind = 'dns' | 'http' | 'api';

/** One request that failed. */
export interface ClientFailure {
  readonly kind: ClientKind;
  /** The client sends one request of each kind in each round. */
  readonly round: number;
  readonly atMs: number;
  readonly tookMs: number;
  readonly error: string;
  /** How far the request came, and whether the client itself stood still. */
  readonly course?: readonly string[];
}

export interface ClientReport {
  readonly counts: Readonly<Record<ClientKind, number>>;
  readonly failures: readonly ClientFailure[];
}

/**
 * Builds the client and starts it on a machine, with an HTTP service of two replicas.
 * Their disruption budget allows one of them to leave.
 */
export async function startClient(
  operator: OperatorKubectl,
  machine: Machine,
  version: string = defaultVersion,
  host: keyof typeof SERVES_ON_SECONDS = 'usual',
): Promise<void> {
  const program = join(`${operator.kubeconfig}.client`);
  const source = join(ROOT, 'test/lab-support/cluster-client/main.go');
  await promisify(execFile)('go', ['build', '-o', program, '-ldflags', '-s -w', source], {
    env: { ...process.env, CGO_ENABLED: '0' },
  });
  await favourPods(machine.lab);
  const bytes = readFileSync(program).toString('base64');
  await read(
    machine,
    `mkdir -p ${FOLDER}; base64 -d >${FOLDER}/client <<'END'\n${bytes}\nEND\nchmod 755 ${FOLDER}/client`,
  );
  const file = `${operator.kubeconfig}.client.json`;
  const items = objects(machine.name, version, host);
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl(operator, 'apply', '--filename', file);
  await kubectl(operator, '--namespace', NAMESPACE, 'rollout', 'status', 'deployment/web', '--timeout=120s');
  await kubectl(operator, '--namespace', NAMESPACE, 'rollout', 'status', 'daemonset/client', '--timeout=120s');
}

/** Returns the time from which a failure counts. The first requests may come before the proxies know the service. */
export async function clientSettled(operator: OperatorKubectl): Promise<number> {
  await pollUntil(async () => ((await reportOfClient(operator)).counts.http > 200 ? true : undefined), {
    what: 'requests of the client',
    deadlineMs: 60_000,
    everyMs: 2000,
  });
  return Date.now();
}

/** What the client saw since it started. */
export async function reportOfClient(operator: OperatorKubectl): Promise<ClientReport> {
  const restarts = await kubectl(
    operator,
    '--namespace',
    NAMESPACE,
    'get',
    'pods',
    '--selector',
    'app=client',
    '-o',
    'jsonpath={.items[*].status.containerStatuses[*].restartCount}',
  );
  if (restarts !== '0') throw new Error(`the client has restarted ${restarts} times, so its log lacks requests`);
  const lines = (await kubectl(operator, '--namespace', NAMESPACE, 'logs', 'daemonset/client'))
    .split('\n')
    .filter((line) => line.startsWith('{'));
  const said = lines.map((line) => JSON.parse(line) as ClientFailure & { readonly counts?: ClientReport['counts'] });
  return {
    counts: said.findLast(({ counts }) => counts !== undefined)?.counts ?? { dns: 0, http: 0, api: 0 },
    failures: said.filter(({ counts }) => counts === undefined),
  };
}

/** The failures of DNS and HTTP whose previous request had failed too. */
export function repeatedFailures(failures: readonly ClientFailure[]): readonly ClientFailure[] {
  const judged = failures.filter(({ kind }) => kind === 'dns' || kind === 'http');
  const failedRounds = new Set(judged.map(({ kind, round }) => `${kind} ${round}`));
  return judged.filter(({ kind, round }) => failedRounds.has(`${kind} ${round - 1}`));
}

/** Ends the client. Its servers stay. */
export async function stopClient(operator: OperatorKubectl): Promise<void> {
  const remove = ['--namespace', NAMESPACE, 'delete', '--ignore-not-found'];
  await kubectl(operator, ...remove, 'daemonset/client');
  await kubectl(operator, ...remove, 'pods', '--selector', 'app=client');
}

/** The namespace comes first. */
function objects(node: string, version: string, host: keyof typeof SERVES_ON_SECONDS): readonly object[] {
  const image = findRelease(version)!.images.agnhost;
  const metadata = (name: string): object => ({ name, namespace: NAMESPACE });
  const web = {
    terminationGracePeriodSeconds: 30,
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: WEB },
      },
    ],
    containers: [
      {
        name: 'web',
        image,
        args: ['netexec', `--http-port=${PORT}`, '--udp-port=-1', `--delay-shutdown=${SERVES_ON_SECONDS[host]}`],
        readinessProbe: { httpGet: { path: '/', port: PORT }, periodSeconds: 1 },
        resources: PROBE_RESOURCES,
      },
    ],
  };
  const client = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    tolerations: [{ operator: 'Exists' }],
    containers: [
      {
        name: 'client',
        image,
        command: [`${FOLDER}/client`, SERVICE, `http://${SERVICE}./`, ...(host === 'crowded' ? ['api'] : [])],
        volumeMounts: [{ name: 'client', mountPath: FOLDER, readOnly: true }],
        resources: PROBE_RESOURCES,
      },
    ],
    volumes: [{ name: 'client', hostPath: { path: FOLDER } }],
  };
  const subject = { kind: 'ServiceAccount', name: 'default', namespace: NAMESPACE };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels: ANY_PODS } },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRoleBinding',
      metadata: { name: NAMESPACE },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
      subjects: [subject],
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: metadata('web'),
      spec: { selector: WEB, ports: [{ port: 80, targetPort: PORT }] },
    },
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: metadata('web'),
      spec: { minAvailable: 1, selector: { matchLabels: WEB } },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: metadata('web'),
      spec: { replicas: 2, selector: { matchLabels: WEB }, template: { metadata: { labels: WEB }, spec: web } },
    },
    // A drain leaves the pod of a DaemonSet where it is.
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: metadata('client'),
      spec: { selector: { matchLabels: CLIENT }, template: { metadata: { labels: CLIENT }, spec: client } },
    },
  ];
}
