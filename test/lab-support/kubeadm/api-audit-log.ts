import { readLines } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';

/** One request in the audit log of an API server. */
export interface ApiRequest {
  readonly verb: string;
  readonly requestURI: string;
  readonly userAgent?: string;
  readonly user: { readonly username: string };
  readonly requestReceivedTimestamp: string;
}

/** The API server writes its log to standard output. The kubelet keeps it, and adds a prefix to each line. */
const LOGS =
  'cat /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log | ' +
  `sed -n 's/^[^ ]* stdout F \\({"kind":"Event".*\\)/\\1/p'`;

/**
 * Requests to these API servers since a moment, without those of the cluster's own components,
 * which the policy leaves out.
 */
export async function requestsSince(controlPlanes: readonly Machine[], since: Date): Promise<readonly ApiRequest[]> {
  const lines = (await Promise.all(controlPlanes.map(async (machine) => readLines(machine, LOGS)))).flat();
  return lines
    .map((line) => JSON.parse(line) as ApiRequest)
    .filter(({ requestReceivedTimestamp }) => new Date(requestReceivedTimestamp) >= since);
}

/** Whether a user or a tool made the request, and not a component of the cluster. */
export function isOfSomebody({ userAgent = '', user }: ApiRequest): boolean {
  return !user.username.startsWith('system:node:') || userAgent.startsWith('kubectl') || userAgent.startsWith('curl');
}
