import { clusterKey } from '../../facts/keys.ts';
import { isAddress } from '../../facts/machine/addresses.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { doneUnless, inputWords, type Kind, type MeansKind } from '../kind.ts';
import { withCluster } from '../predict.ts';

/** A means: an API server of this cluster answers at the endpoint, as seen from this machine. */
export interface EndpointAnswersAction {
  readonly kind: 'endpoint-answers';
  /** A name, or an address. */
  readonly host: string;
  readonly port: number;
  /** The cluster's CA certificate. */
  readonly authority: TextRef;
}

/** A proxy checks its servers at least every five seconds. */
const DEADLINE_SECONDS = 60;
/** A dead address never answers. */
const TRY_SECONDS = 5;

export const endpointAnswersKind: MeansKind<EndpointAnswersAction> = {
  words: ({ host, port }) =>
    `wait until ${host}:${port} answers with a certificate of the cluster for this ${isAddress(host) ? 'address' : 'name'}`,
  effects: { onlyWaits: true },
  details: (action) => ({ command: `${handshake(action)} -CAfile ca.crt` }),
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: (action) => ({
    shell: [
      "command -v openssl > /dev/null || { printf 'openssl is missing on this machine, " +
        `so kubewright cannot check whether %s answers\\n' ${quote(action.host)}; exit 1; }`,
      `answers() { timeout ${limit(TRY_SECONDS)} ${handshake(action)} ` +
        `-partial_chain -CAfile ${inputWords([action.authority])} < /dev/null > /dev/null 2>&1; }`,
      `kw_until ${DEADLINE_SECONDS} ${quote(`${action.host}:${action.port} answers`)} answers`,
    ].join('\n'),
    inputs: [action.authority],
  }),
};

/** Fails if the server shows no certificate for that host. The caller adds the CA. */
export function handshake({ host, port }: Pick<EndpointAnswersAction, 'host' | 'port'>): string {
  const expected = isAddress(host) ? ['-verify_ip', host] : ['-servername', host, '-verify_hostname', host];
  return [
    'openssl',
    's_client',
    '-connect',
    `${host.includes(':') ? `[${host}]` : host}:${port}`,
    ...expected,
    '-verify_return_error',
  ]
    .map(quote)
    .join(' ');
}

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
  effects: { onlyWaits: true },
  details: () => ({ command: SLICES }),
  progress: ({ address }, reading) =>
    doneUnless(
      reading.read(
        clusterKey(`${address} serves the API`, ({ apiEndpoints }) => apiEndpoints.includes(address), String),
      ),
    ),
  lasts: () => ({ mostSeconds: GONE_WITHIN_SECONDS }),
  script: ({ address }) => ({
    // If the list cannot be read, the address counts as present.
    shell: `left=${limit(GONE_WITHIN_SECONDS)}
while addresses=$(${SLICES}) || addresses=${quote(address)}
  printf '%s\\n' "$addresses" | grep -qxF ${quote(address)}; do
  [ "$left" -gt 0 ] || { echo ${quote(`the service kubernetes still contains ${address}`)}; exit 1; }
  left=$((left - 1)); sleep 1
done`,
  }),
  predict: ({ address }, view) =>
    withCluster(view, ({ apiEndpoints }) => ({ apiEndpoints: apiEndpoints.filter((other) => other !== address) })),
};
