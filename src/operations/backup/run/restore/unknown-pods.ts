import { askNode } from '../../../../app/fleet/ask-node.ts';
import type { Question } from '../../../../facts/question.ts';
import type { Host } from '../../../../hosts/host.ts';
import { limit } from '../../../../shell/time-limit.ts';
import type { Fleet } from '../../../../app/fleet/fleet.ts';
import type { BackupObjects } from './backup-objects.ts';

const LABELS = ['io.kubernetes.pod.namespace', 'io.kubernetes.pod.name'] as const;

/** Prints the pods that the runtime has running, as JSON, or nothing if it does not answer. Needs no API server. */
export const PODS_SHELL = `timeout ${limit(20)} crictl pods --state ready -o json 2> /dev/null || :`;

const RUNNING_PODS: Question<readonly string[]> = {
  id: 'running-pods',
  script: PODS_SHELL,
  parse: podsIn,
  timeoutMs: 30_000,
};

/**
 * Pods on these machines that nothing in the backup would start again, by node, as `namespace/name`.
 * Machines that do not answer have none.
 */
export async function unknownPods(
  fleet: Fleet,
  nodes: readonly string[],
  objects: Pick<BackupObjects, 'pods' | 'workloads'>,
  signal: AbortSignal,
): Promise<Readonly<Record<string, readonly string[]>>> {
  const isKnown = knownPods(objects);
  const hosts = [...fleet.values()].filter(({ target }) => nodes.includes(target.name));
  const found = await Promise.all(
    hosts.map(
      async (host) => [host.target.name, (await runningPods(host, signal)).filter((pod) => !isKnown(pod))] as const,
    ),
  );
  return Object.fromEntries(found.filter(([, pods]) => pods.length > 0));
}

async function runningPods(host: Host, signal: AbortSignal): Promise<readonly string[]> {
  const pods = await askNode(host, RUNNING_PODS, signal).catch(() => []);
  signal.throwIfAborted();
  return pods;
}

/** Where the kubelet has the pod from. Static pods come from files, and are not objects of the cluster. */
const SOURCE = 'kubernetes.io/config.source';

function podsIn(answer: string): readonly string[] {
  let json: {
    readonly items?: readonly {
      readonly labels?: Readonly<Record<string, unknown>>;
      readonly annotations?: Readonly<Record<string, unknown>>;
    }[];
  };
  try {
    json = JSON.parse(answer) as typeof json;
  } catch {
    return [];
  }
  return (json.items ?? [])
    .flatMap(({ labels = {}, annotations = {} }) => {
      const isStatic = annotations[SOURCE] !== undefined && annotations[SOURCE] !== 'api';
      const [namespace, name] = LABELS.map((label) => labels[label]);
      return isStatic || typeof namespace !== 'string' || typeof name !== 'string' ? [] : [`${namespace}/${name}`];
    })
    .sort();
}

/** A pod is known if it is in the backup, or if its name begins with that of something there that starts pods. */
function knownPods({ pods, workloads }: Pick<BackupObjects, 'pods' | 'workloads'>): (pod: string) => boolean {
  const names = new Set(pods.map(({ name }) => name));
  return (pod) => {
    if (names.has(pod)) return true;
    for (let end = pod.lastIndexOf('-'); end > 0; end = pod.lastIndexOf('-', end - 1))
      if (workloads.has(pod.slice(0, end))) return true;
    return false;
  };
}
