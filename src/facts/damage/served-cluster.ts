import { CONTROLLER_KUBECONFIG, etcdctl, KUBECTL_CACHE } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { fieldsOf, linesOf, sectionsOf } from '../observe/sections.ts';
import { sectionScript } from '../section-script.ts';

/**
 * The controller manager has its rights also in an empty cluster, and asks the API server on its own node.
 * The version 0 reads that server's cache. It keeps an empty cluster even after etcd has got the data of the others.
 */
const NAMESPACE = command(
  'kubectl',
  '--kubeconfig',
  CONTROLLER_KUBECONFIG,
  '--cache-dir',
  KUBECTL_CACHE,
  timeFlag('--request-timeout', 3),
  'get',
  '--raw',
  '/api/v1/namespaces/kube-system?resourceVersion=0',
);

/** Asks a control plane which cluster it serves. The ID of etcd does not tell, because a founder gets the same again. */
export const SERVED_SCRIPT = sectionScript([
  { name: 'namespace', shell: NAMESPACE },
  { name: 'peers', shell: `${etcdctl('member', 'list')} | sed 's/, /|/g'` },
]);

export interface ServedCluster {
  /** Of the namespace kube-system. */
  readonly uid: string;
  /** RFC 3339. */
  readonly createdAt: string;
  /** Names of the members that its own etcd member lists. Empty if that does not answer. */
  readonly members: readonly string[];
}

/** Undefined if its API server does not answer. */
export function parseServed(answer: string): ServedCluster | undefined {
  const sections = sectionsOf(answer);
  const namespace = sections.get('namespace') ?? '';
  const uid = /"uid":"([\da-f-]{1,36})"/.exec(namespace)?.[1];
  const createdAt = /"creationTimestamp":"([\dT:-]{19}Z)"/.exec(namespace)?.[1];
  const members = linesOf(sections.get('peers') ?? '').flatMap((line) => fieldsOf(line, 4)[2] ?? []);
  return uid === undefined || createdAt === undefined ? undefined : { uid, createdAt, members };
}
