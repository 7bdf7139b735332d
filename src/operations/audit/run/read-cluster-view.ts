import pLimit from 'p-limit';
import { ApiReader } from '../../../app/fleet/api-reader.ts';
import { askNode, type AskedHost } from '../../../app/fleet/ask-node.ts';
import { readSections } from '../../../app/fleet/read-sections.ts';
import { whyFailed } from '../../../facts/api/api-reads.ts';
import type { Question } from '../../../facts/question.ts';
import type { Host } from '../../../hosts/host.ts';
import { unknown, type Fact } from '../../../plan/fact.ts';
import type { ApiReply } from '../../../shell/api-call.ts';
import { backendReads } from '../facts/admission.ts';
import { kubectlGetScript, NO_KUBECONFIG, otherLoginScript, parseKubectlGet, type Login } from '../facts/any-login.ts';
import type { ClusterAccess } from '../facts/cluster-access.ts';
import { CLUSTER_VIEW_READS, clusterViewScript, sharedServersIn } from '../facts/cluster-view-script.ts';
import type { ClusterView } from '../facts/cluster-view.ts';
import { parseClusterView } from '../facts/parse-cluster-view.ts';

const TIMEOUT_MS = 20_000;
/** A login must be allowed to read this. */
const TRIAL = '/api/v1/nodes?limit=1';
/** Each needs a session and about 50 MB on the node. */
const KUBECTLS_AT_ONCE = 4;
/** A page of 500 large Nodes, in base64. */
const KUBECTL_LIMIT_BYTES = 64 * 1024 ** 2;

interface Way {
  readonly login: Login;
  readonly client: Pick<Host, 'api'>;
}

type Found = { readonly login: Login; readonly sections: ReadonlyMap<string, string> } | { readonly why: string };

/** Reads the cluster through one control plane, with the first kubeconfig that may read the nodes. */
export async function readClusterView(
  host: AskedHost,
  access: ClusterAccess,
  via: string,
  signal: AbortSignal,
): Promise<Fact<ClusterView>> {
  const logins = access.kubeconfigs.map((kubeconfig) => ({ server: access.server, kubeconfig }));
  const found: Found =
    host.api === undefined && logins[0] !== undefined
      ? { login: logins[0], sections: new Map() }
      : await readFirst(waysOf(host, logins), signal);
  if ('why' in found) return unknown(`${via}: ${found.why}`);
  const question: Question<Fact<ClusterView>> = {
    id: 'audit-cluster',
    script: clusterViewScript(found.login, access.etcd, sharedServersIn(found.sections)),
    parse: (answer) => parseClusterView(answer, via, found.sections),
    timeoutMs: TIMEOUT_MS,
  };
  return askNode(host, question, signal);
}

const waysOf = (host: AskedHost, logins: readonly Login[]): readonly Way[] =>
  logins.flatMap((login) => [host, withKubectl(host, login)].map((client) => ({ login, client })));

async function readFirst(ways: readonly Way[], signal: AbortSignal): Promise<Found> {
  let why = 'no kubeconfig of an administrator was found';
  let absent: Login | undefined;
  for (const { login, client } of ways) {
    if (login === absent) continue;
    const reading = { topic: { id: 'audit-cluster' }, signal, timeoutMs: TIMEOUT_MS, isLook: true } as const;
    using reader = new ApiReader(client, { ...reading, login: otherLoginScript(login) });
    const trial = await reader.get({ path: TRIAL });
    if (trial.status === 200) {
      const sections = await readSections(reader, CLUSTER_VIEW_READS);
      return { login, sections: new Map([...sections, ...(await readSections(reader, backendReads(sections)))]) };
    }
    if (trial.text.startsWith(NO_KUBECONFIG)) absent = login;
    // The reason of the client says more.
    else if (trial.text !== 'there is no kubectl') why = whyFailed(TRIAL, trial);
    // Another login would wait as long.
    if (trial.failure === 'late') break;
  }
  return { why };
}

/** Sends each GET with a kubectl of its own. */
function withKubectl(host: AskedHost, login: Login): Pick<Host, 'api'> {
  const inTurn = pLimit(KUBECTLS_AT_ONCE);
  const questionFor = (path: string): Question<ApiReply> => ({
    id: 'audit-kubectl',
    script: kubectlGetScript(login, path),
    parse: parseKubectlGet,
    timeoutMs: TIMEOUT_MS,
    limitBytes: KUBECTL_LIMIT_BYTES,
  });
  return {
    api: async ({ path }, { signal, onSent, onBytes }) => {
      const reply = await inTurn(() => askNode(host, questionFor(path), signal, onSent));
      onBytes?.(reply.text.length);
      return reply;
    },
  };
}
