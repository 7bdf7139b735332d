import { ask } from './on-machine.ts';
import { tryKubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { resolveFromPod } from './probe-pods.ts';
import type { Attempt } from './samples.ts';
import type { Machine } from './test-lab.ts';

/** The API's address in the cluster, the first of the service range. */
const API_SERVICE = 'https://10.96.0.1';
const ANSWER_SECONDS = 5;

type Tried = Awaited<ReturnType<Attempt>>;

/**
 * Uses the machine's own kubeconfig. That of a worker belongs to its kubelet, which may read only its own node (Node
 * authorizer, Kubernetes 1.34).
 */
export async function getNodes(machine: Machine): Promise<Tried> {
  const words =
    machine.role === 'control-plane'
      ? '--kubeconfig /etc/kubernetes/admin.conf get nodes'
      : `--kubeconfig /etc/kubernetes/kubelet.conf get node ${machine.name}`;
  const { exitCode, stderr } = await ask(machine, `kubectl ${words}`);
  return { isGood: exitCode === 0, detail: stderr.trim() };
}

/** Runs kubectl on the workstation. */
export async function operatorTry(operator: OperatorKubectl, ...words: readonly string[]): Promise<Tried> {
  const { exitCode, stderr } = await tryKubectl(operator, ...words);
  return { isGood: exitCode === 0, detail: stderr.trim() };
}

/**
 * Asks the API through the service `kubernetes`, like pods do. kube-proxy chooses an endpoint for each connection.
 * Whether etcd answers there in time does not matter.
 */
export async function askApiService(machine: Machine): Promise<Tried> {
  const { exitCode, stdout, stderr } = await ask(
    machine,
    `curl -ksS --noproxy '*' --max-time ${ANSWER_SECONDS} ${API_SERVICE}/readyz`,
  );
  return {
    isGood: exitCode === 0 && (stdout === 'ok' || stdout.includes('[+]ping ok')),
    detail: `${stdout} ${stderr}`.trim(),
  };
}

/** Asks one API server at its own address, from another machine. */
export async function askApiServer(from: Machine, { address }: Machine): Promise<Tried> {
  const { exitCode, stdout, stderr } = await ask(
    from,
    `curl -ksS --noproxy '*' --max-time ${ANSWER_SECONDS} https://${address}:6443/readyz`,
  );
  return { isGood: exitCode === 0 && stdout === 'ok', detail: `${stdout} ${stderr}`.trim() };
}

export interface Remaining {
  readonly machines: readonly Machine[];
  /** Asks a control plane that stays in the cluster. */
  readonly operator: OperatorKubectl;
  /** Addresses of probe pods by node. */
  readonly pods: ReadonlyMap<string, string>;
}

/**
 * What must keep working while a test changes the cluster: kubectl, the service of the API and names in pods on every
 * machine that stays, and metrics.
 */
export function everythingOf({ machines, operator, pods }: Remaining): Readonly<Record<string, Attempt>> {
  const onEach = (
    what: string,
    attempt: (machine: Machine) => Promise<Tried>,
  ): readonly (readonly [string, Attempt])[] =>
    machines.map((machine) => [`${what}, ${machine.name}`, () => attempt(machine)]);
  return Object.fromEntries([
    ...onEach('kubectl get nodes', getNodes),
    ...onEach('the API by its service', askApiService),
    ...onEach('a name in a pod', (machine) => resolveFromPod(machine, pods.get(machine.name) ?? '')),
    ['kubectl top nodes', () => operatorTry(operator, 'top', 'nodes')],
  ]);
}
