import type { CertificateSigningRequest } from 'kubernetes-types/certificates/v1.d.ts';
import type { Named } from './api/api-lists.ts';
import { rowsRead, type ListRead } from './api/api-reads.ts';
import type { NodeFact, ServingRequest } from './cluster-facts.ts';
import { fieldsOf, linesOf } from './observe/sections.ts';

const ALL_REQUESTS = rowsRead(
  'requests',
  {
    path: '/apis/certificates.k8s.io/v1/certificatesigningrequests',
    fields: 'spec.signerName=kubernetes.io/kubelet-serving',
  },
  ({ metadata, spec, status }: Named<CertificateSigningRequest>) => [
    encodeURIComponent(spec.username ?? ''),
    metadata.creationTimestamp,
    encodeURIComponent(metadata.name),
    status?.conditions?.map(({ type }) => type).join(' '),
  ],
);

/** The newest request of each kubelet for a serving certificate, one a line. */
export const servingRequestsSection: ListRead = {
  ...ALL_REQUESTS,
  print: (rows) => ALL_REQUESTS.print([...new Map(rows.toSorted().map((row) => [fieldsOf(row, 2)[0], row])).values()]),
};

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
