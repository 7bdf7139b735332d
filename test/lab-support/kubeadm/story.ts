import { everythingOf, operatorTry, type Remaining } from '../attempts.ts';
import { kubectlJson, type OperatorKubectl } from '../operator-kubectl.ts';
import { startProbePods } from '../probe-pods.ts';
import { argumentsOf } from '../process-starts.ts';
import { allGood } from '../samples.ts';
import type { Machine } from '../test-lab.ts';
import { buildKubeadmCluster, operatorBy, type KubeadmCluster } from './kubeadm-cluster.ts';
import { STORY_LAB, raiseInstalledLab, restoreLab, saveLab } from './story-lab.ts';

const WELL_WITHIN_MS = 240_000;

/** A cluster with one fault, and the roles of its machines. */
export interface Story {
  readonly cluster: KubeadmCluster;
  /** The control plane on which init ran. It will be removed. */
  readonly first: Machine;
  /** A control plane that stays in the cluster. */
  readonly observer: Machine;
  readonly controlPlanes: readonly Machine[];
  readonly worker: Machine;
  /** All machines except the first. */
  readonly others: readonly Machine[];
  /** Uses the observer. */
  readonly operator: OperatorKubectl;
}

/** Creates a cluster only with kubeadm, and saves it. Each test starts from that state. */
export async function beginStory(directory: string): Promise<Story> {
  const machines = await raiseInstalledLab();
  const cluster = await buildKubeadmCluster(machines, directory);
  await saveLab(STORY_LAB);
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const first = controlPlanes[0]!;
  const observer = controlPlanes[1]!;
  const worker = machines.find(({ role }) => role === 'worker')!;
  return {
    cluster,
    first,
    observer,
    controlPlanes,
    worker,
    others: machines.filter(({ name }) => name !== first.name),
    operator: await operatorBy(cluster, observer),
  };
}

/** Restores the saved state. */
export async function tellAgain(): Promise<void> {
  await restoreLab(STORY_LAB);
}

/** Waits until everything that must keep working works on these machines. Returns the data for the tries. */
export async function awaitWell({ operator }: Story, machines: readonly Machine[]): Promise<Remaining> {
  await allGood({ 'kubectl get nodes': async () => operatorTry(operator, 'get', 'nodes') }, WELL_WITHIN_MS);
  const pods = await startProbePods(operator);
  const remaining: Remaining = { machines, operator, pods };
  await allGood(everythingOf(remaining), WELL_WITHIN_MS);
  return remaining;
}

/** Addresses to which the service `kubernetes` leads. */
export async function apiEndpoints(operator: OperatorKubectl): Promise<readonly string[]> {
  const { items } = await kubectlJson<{
    readonly items: readonly { readonly endpoints: readonly { readonly addresses: readonly string[] }[] | null }[];
  }>(
    operator,
    ...['get', 'endpointslices', '--namespace', 'default', '--selector', 'kubernetes.io/service-name=kubernetes'],
  );
  return items.flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => addresses)).toSorted();
}

/** The address that the API server of a machine advertises, from the arguments of its process. */
export async function advertised(machine: Machine): Promise<string | undefined> {
  const [args = []] = await argumentsOf(machine, 'kube-apiserver');
  return args.findLast((word) => word.startsWith('--advertise-address='))?.split('=')[1];
}
