import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';

/** The service `kubernetes` no longer leads to this address. */
export interface EndpointAbsentAction {
  readonly kind: 'endpoint-absent';
  readonly node: string;
  readonly address: string;
}

/** The other API servers drop the address of a dead one after 15 s. */
const GONE_WITHIN_SECONDS = 60;

const SLICES = kubectl(
  'get',
  '-n',
  'default',
  'endpointslices',
  '-l',
  'kubernetes.io/service-name=kubernetes',
  '-o',
  'jsonpath={range .items[*].endpoints[*]}{.addresses[0]}{"\\n"}{end}',
);

export const endpointAbsentKind: Kind<EndpointAbsentAction> = {
  words: ({ node }) => `wait until the service kubernetes no longer contains ${node}`,
  details: () => ({ command: SLICES }),
  probes: () => [],
  progress: ({ address }, reading) => {
    const fact = reading.read(
      clusterKey(`${address} serves the API`, ({ apiEndpoints }) => apiEndpoints.includes(address), String),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  lasts: () => ({ mostSeconds: GONE_WITHIN_SECONDS }),
  onlyWaits: true,
  script: ({ address }) => ({
    // If the list cannot be read, the address counts as present.
    shell: `left=${limit(GONE_WITHIN_SECONDS)}
while addresses=$(${SLICES}) || addresses=${quote(address)}
  printf '%s\\n' "$addresses" | grep -qxF ${quote(address)}; do
  [ "$left" -gt 0 ] || { echo ${quote(`the service kubernetes still contains ${address}`)}; exit 1; }
  left=$((left - 1)); sleep 1
done`,
    inputs: [],
  }),
  predict: ({ address }, view) =>
    withCluster(view, ({ apiEndpoints }) => ({ apiEndpoints: apiEndpoints.filter((other) => other !== address) })),
};
