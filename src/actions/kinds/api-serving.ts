import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { AWAIT_LEADERS, LEADER_SECONDS } from './await-leaders.ts';

/**
 * An API server that is ready at its own address, and whose address is an endpoint of the service `default/kubernetes`.
 */
export interface ApiServingAction {
  readonly kind: 'api-serving';
  readonly node: string;
  readonly address: string;
  /** Its URL with that address. */
  readonly server: string;
  /** Also waits until a controller manager and a scheduler lead. */
  readonly awaitsLeaders?: true;
}

/**
 * The API server starts within seconds. The reconciler of endpoints runs every ten seconds (kube-apiserver,
 * controlplane/controller/kubernetesservice).
 */
const DEADLINE_SECONDS = 120;

const ENDPOINTS = ['-n', 'default', 'get', 'endpointslices', '-l', 'kubernetes.io/service-name=kubernetes'];

export const apiServingKind: Kind<ApiServingAction> = {
  words: ({ node, address }) =>
    `wait until the API server of ${node} is ready and ${address} is an endpoint of the service kubernetes`,
  effects: { onlyWaits: true },
  details: ({ server }) => ({
    command: `${kubectl('--server', server, 'get', '--raw', '/readyz')}\n${kubectl(...ENDPOINTS)}`,
  }),
  progress: ({ address }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `${address} is an endpoint of the service kubernetes`,
          ({ apiEndpoints }) => apiEndpoints.includes(address),
          String,
        ),
      ),
    ),
  lasts: ({ awaitsLeaders }) => ({ mostSeconds: 2 * DEADLINE_SECONDS + (awaitsLeaders ? LEADER_SECONDS : 0) }),
  script: ({ node, address, server, awaitsLeaders }) => ({
    shell: [
      `ask() { ${kubectl(timeFlag('--request-timeout', 5))} "$@" --server ${quote(server)} 2>/dev/null; }`,
      'is_ready() { [ "$(ask get --raw /readyz)" = ok ]; }',
      'is_endpoint() { ask ' +
        [...ENDPOINTS, '-o', 'jsonpath={range .items[*].endpoints[*]}{.addresses[0]}{"\\n"}{end}']
          .map(quote)
          .join(' ') +
        ` | grep -qxF -e ${quote(address)}; }`,
      `kw_until ${DEADLINE_SECONDS} ${quote(`the API server of ${node} is ready at ${server}`)} is_ready`,
      `kw_until ${DEADLINE_SECONDS} ${quote(`${address} is an endpoint of the service kubernetes`)} is_endpoint`,
      ...(awaitsLeaders ? [AWAIT_LEADERS] : []),
    ].join('\n'),
  }),
  predict: ({ address }, view) =>
    withCluster(view, ({ apiEndpoints }) => ({ apiEndpoints: [...new Set([...apiEndpoints, address])].sort() })),
};
