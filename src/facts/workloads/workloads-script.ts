import { API_ACCESS } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { OWN_DIRECTORY } from '../section-script.ts';

/** As kubectl lists. The API server then holds only one page in memory. */
const PAGE = 500;

const LISTS = {
  nodes: '/api/v1/nodes',
  pods: '/api/v1/pods',
  budgets: '/apis/policy/v1/poddisruptionbudgets',
  volumes: '/api/v1/persistentvolumes',
  daemonSets: '/apis/apps/v1/daemonsets',
  namespaces: '/api/v1/namespaces',
  services: '/api/v1/services',
  validating: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  mutating: '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
  apis: '/apis/apiregistration.k8s.io/v1/apiservices',
} as const;

export type ListName = keyof typeof LISTS;
export const listNames = Object.keys(LISTS) as readonly ListName[];

/**
 * Reads the workloads of a cluster on a control plane. Each page is one line: the name of its list, a space, and the
 * API's JSON. The lines are compressed and in base64, because thousands of pods are more than an answer may hold.
 */
export const WORKLOADS_SCRIPT = `${OWN_DIRECTORY}
${API_ACCESS}
pages() {
  next=
  while :; do
    api -f -G --data-urlencode "continue=$next" -o "$d/page" "https://kubernetes$2?limit=${PAGE}" || return 1
    printf '%s ' "$1"; tr -d '\\n' < "$d/page"; echo
    next=$(head -c 2000 "$d/page" | sed -n 's/"items":.*//; s/.*"continue":"\\([^"]*\\)".*/\\1/p')
    [ -n "$next" ] || return 0
  done
}
{ ${Object.entries(LISTS)
  .map(([name, path]) => command('pages', name, path))
  .join(' && ')} && : > "$d/whole"; } | gzip -1 | base64 -w0
[ -e "$d/whole" ]`;
