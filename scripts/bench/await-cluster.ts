import { Agent, get } from 'node:https';
import { json } from 'node:stream/consumers';
import { pollUntil } from '../../src/util/poll.ts';
import { read } from '../../test/lab-support/on-machine.ts';
import type { Machine } from '../../test/lab-support/test-lab.ts';

/** Where a tool keeps the administrator's kubeconfig and the certificates on a control plane. */
export interface ClusterPaths {
  readonly kubeconfig: string;
  readonly pki: string;
}

/** The fields that the check reads, of any object or list. */
interface Found {
  readonly items: readonly Found[];
  readonly endpoints: readonly unknown[];
  readonly metadata: { readonly generation?: number; readonly deletionTimestamp?: string };
  readonly spec: { readonly replicas: number };
  readonly status: Readonly<Record<string, unknown>> & {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

type Conditions = Readonly<Record<string, () => Promise<boolean>>>;

const isReady = ({ status }: Found): boolean =>
  status.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false;

/**
 * Waits until a new cluster serves, whichever tool has made it. All conditions must hold in the same poll.
 * It asks over one connection, so that it takes little processor time from the cluster.
 */
export async function awaitCluster(machines: readonly Machine[], paths: ClusterPaths): Promise<void> {
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const [asked] = controlPlanes;
  if (asked === undefined) throw new Error('the lab has no control plane');
  const kubeconfig = await read(asked, `cat ${paths.kubeconfig}`, { isSecret: true });
  const pem = (key: string): Buffer =>
    Buffer.from(new RegExp(`${key}-data: (\\S+)`).exec(kubeconfig)?.[1] ?? '', 'base64');
  const keys = { ca: pem('certificate-authority'), cert: pem('client-certificate'), key: pem('client-key') };
  const agent = new Agent({ keepAlive: true, ...keys });
  const api = (path: string): Promise<Found> =>
    new Promise((resolve, reject) => {
      get({ host: asked.address, port: 6443, path, agent, signal: AbortSignal.timeout(5000) }, (answer) =>
        resolve(json(answer) as Promise<Found>),
      ).on('error', reject);
    });
  const daemonSet = async (namespace: string, name: string): Promise<boolean> =>
    (await api(`/apis/apps/v1/namespaces/${namespace}/daemonsets/${name}`)).status['numberReady'] === machines.length;
  const deployment = async (name: string, least: number): Promise<boolean> => {
    const { metadata, spec, status } = await api(`/apis/apps/v1/namespaces/kube-system/deployments/${name}`);
    const isWhole = ['replicas', 'updatedReplicas', 'readyReplicas'].every((key) => status[key] === spec.replicas);
    return status['observedGeneration'] === metadata.generation && spec.replicas >= least && isWhole;
  };
  const cheap: Conditions = {
    nodes: async () => (await api('/api/v1/nodes')).items.filter(isReady).length === machines.length,
    'API servers': async () =>
      (await api('/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes')).endpoints.length ===
      controlPlanes.length,
    flannel: () => daemonSet('kube-flannel', 'kube-flannel-ds'),
    'kube-proxy': () => daemonSet('kube-system', 'kube-proxy'),
    CoreDNS: () => deployment('coredns', 2),
    'metrics-server': () => deployment('metrics-server', 1),
    metrics: async () => (await api('/apis/metrics.k8s.io/v1beta1/nodes')).items.length === machines.length,
  };
  const costly: Conditions = {
    pods: async () =>
      (await api('/api/v1/pods')).items.every((pod) => pod.metadata.deletionTimestamp !== undefined || isReady(pod)),
    voters: async () => (await votersOf(asked, paths.pki)) === controlPlanes.length,
  };
  let open: readonly string[] = [];
  const hold = async (conditions: Conditions): Promise<boolean> => {
    // An object that does not exist yet lacks the fields, so reading them throws.
    const asks = Object.entries(conditions).map(async ([name, ask]) => ((await ask().catch(() => false)) ? [] : name));
    open = (await Promise.all(asks)).flat();
    return open.length === 0;
  };
  await pollUntil(async () => ((await hold(cheap)) && (await hold(costly))) || undefined, {
    what: 'the check from outside',
    deadlineMs: 420_000,
    everyMs: 500,
    why: () => open,
  }).finally(() => agent.destroy());
}

async function votersOf(machine: Machine, pki: string): Promise<number> {
  const login = `--cacert ${pki}/etcd/ca.crt --cert ${pki}/apiserver-etcd-client.crt --key ${pki}/apiserver-etcd-client.key`;
  const listed = await read(machine, `curl -sS -m 5 ${login} -d {} https://127.0.0.1:2379/v3/cluster/member/list`);
  const { members } = JSON.parse(listed) as { members: readonly { name?: string; isLearner?: boolean }[] };
  return members.filter(({ name, isLearner }) => name !== undefined && isLearner !== true).length;
}
