import { presumedRelease } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import type { Question } from '../../facts/question.ts';
import { certificateBlocks } from '../../model/pem.ts';
import { toHostId } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import { askNode } from '../fleet/ask-node.ts';
import { findApi, type KubeconfigRequest } from './find-api.ts';

/** `apply` revokes only the tokens with its own description. */
const DESCRIPTION = 'workers that others join';

/** The CA is that of the node, without the issuers of an intermediate. A kubelet would accept all their certificates. */
export function joinTokenScript(seconds: number): string {
  const create = ['token', 'create', '--ttl', `${seconds}s`, '--description', DESCRIPTION, '--kubeconfig', ADMIN_CONF];
  return `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH
token=$(${command('kubeadm', ...create)} 2>&1) || { printf '%s\\n' "$token" | head -n 1; exit 0; }
printf '%s\\n' "$token"
kubeadm version -o short
cat ${CLUSTER_CA}`;
}

const tokenQuestion = (seconds: number): Question<string> => ({
  id: 'join-token',
  script: joinTokenScript(seconds),
  parse: String,
  timeoutMs: 60_000,
});

/**
 * The variables of `examples/cloud-init/worker.yaml`, with a new bootstrap token.
 * Throws `refused` if the API has no address of its own, and `remote-failed`.
 */
export async function joinValues(
  request: KubeconfigRequest,
  seconds: number,
): Promise<Readonly<Record<string, string>>> {
  const { cluster, fleet, signal } = request;
  const { endpoint, external, virtualAddress, cloudProvider } = cluster.wide;
  if (external === undefined && virtualAddress === undefined)
    throw new AppError(
      'refused',
      'the cluster has no virtual IP or load balancer, so a worker would depend on one control plane',
      {
        changed: 'nothing',
        hint: 'write spec.endpoint.virtualAddress or spec.endpoint.external, and run kubewright apply',
      },
    );
  const { node, through, entries } = await findApi(request);
  const host = fleet.get(toHostId(node));
  const answer = host === undefined ? '' : await askNode(host, tokenQuestion(seconds), signal);
  // A shell on each worker reads these, so no text of the node passes unchecked.
  const [token] = /^[a-z0-9]{6}\.[a-z0-9]{16}$/m.exec(answer) ?? [];
  const release = presumedRelease(/^v(\d[\w.-]*)$/m.exec(answer)?.[1] ?? '');
  const trusted = certificateBlocks(
    Buffer.from(entries.cluster['certificate-authority-data'], 'base64').toString('utf8'),
  );
  const cas = certificateBlocks(answer).filter((block) => trusted.includes(block));
  if (token === undefined || release === undefined || cas.length === 0)
    throw new AppError('remote-failed', `${node} has not provided a token, its version and the cluster's CA`, {
      details: token === undefined ? [plainLine(answer.split('\n')[0] ?? '')] : [],
      hint: 'check the cluster with kubewright verify',
      retry: 'safe',
    });
  return {
    KUBERNETES_VERSION: release.kubernetes,
    CONTAINERD_VERSION: release.versions.containerd,
    RUNC_VERSION: release.versions.runc,
    CNI_VERSION: release.versions['cni-plugins'],
    API_NAME: endpoint.host,
    API_PORT: String(endpoint.port),
    API_UPSTREAM: through,
    ...(endpoint.workerPort !== undefined && { WORKER_PORT: String(endpoint.workerPort) }),
    ...(cluster.otherWorkers !== undefined && { NETWORK: cluster.otherWorkers.network }),
    ...(cloudProvider !== undefined && { KUBELET_FLAGS: `--cloud-provider=${cloudProvider}` }),
    CLUSTER_CA: Buffer.from(cas.map((block) => `${block.trimEnd()}\n`).join('')).toString('base64'),
    TOKEN: token,
  };
}
