import type { NodeFact, ServingRequest } from './cluster-facts.ts';
import { fieldsOf, linesOf } from './observe/sections.ts';

const LINES = [
  '{{range .items}}{{.spec.username | urlquery}}|{{.metadata.creationTimestamp}}|{{.metadata.name | urlquery}}',
  '|{{range .status.conditions}}{{.type}},{{end}}{{"\\n"}}{{end}}',
].join('');

/** Arguments of `kubectl get` that print kubelets' requests for serving certificates, one a line. */
const REQUESTS = [
  'certificatesigningrequests',
  '--field-selector',
  'spec.signerName=kubernetes.io/kubelet-serving',
  '-o',
  `go-template=${LINES}`,
] as const;

/**
 * Shell that prints only the newest of these lines for each user. A node that floods the cluster with requests
 * therefore cannot make the answer longer. `get` builds a command line from the arguments of `kubectl get`.
 */
export function servingRequestsShell(get: (...words: readonly string[]) => string): string {
  return (
    `${get(...REQUESTS)} > "$d/serving" && ` +
    `sort "$d/serving" | awk -F'|' '{ newest[$1] = $0 } END { for (user in newest) print newest[user] }'`
  );
}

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
      if (!user.startsWith(USER) || node === undefined || conditions.includes('Approved,')) return [];
      const servingRequest: ServingRequest = {
        name,
        since,
        state: conditions.includes('Denied,') ? 'denied' : 'pending',
      };
      return [[node.name, { ...node, servingRequest }]];
    }),
  );
  return { ...nodes, ...open };
}
