import type { NodeFact, ServingRequest } from './cluster-facts.ts';
import { fieldsOf, linesOf } from './observe/sections.ts';
import type { ApiQuestion } from './api/api-questions.ts';

/**
 * The newest request of each kubelet for a serving certificate, one a line.
 * A node that floods the cluster with requests therefore cannot make the answer longer.
 */
export const servingRequestsSection = {
  name: 'requests',
  paths: [
    '/apis/certificates.k8s.io/v1/certificatesigningrequests?fieldSelector=' +
      encodeURIComponent('spec.signerName=kubernetes.io/kubelet-serving'),
  ],
  form: ['%.spec.username', '.metadata.creationTimestamp', '%.metadata.name', '.status.conditions[].type'],
  filter: `awk -F'|' '$0 > newest[$1] { newest[$1] = $0 } END { for (user in newest) print newest[user] }'`,
} as const satisfies ApiQuestion;

const USER = 'system%3Anode%3A';

/** Adds the open requests to the nodes. */
export function withServingRequests(
  nodes: Readonly<Record<string, NodeFact>>,
  lines: string | undefined,
): Readonly<Record<string, NodeFact>> {
  const open = Object.fromEntries(
    linesOf(lines ?? '').flatMap((line) => {
      const [user = '', since = '', name = '', conditions = ''] = fieldsOf(line, 4);
      const node = nodes[user.slice(USER.length)];
      if (!user.startsWith(USER) || node === undefined || /\bApproved\b/.test(conditions)) return [];
      const servingRequest: ServingRequest = {
        name,
        since,
        state: /\bDenied\b/.test(conditions) ? 'denied' : 'pending',
      };
      return [[node.name, { ...node, servingRequest }]];
    }),
  );
  return { ...nodes, ...open };
}
