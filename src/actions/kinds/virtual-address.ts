import { unitKey } from '../../facts/keys.ts';
import { KEEPALIVED_CONFIG, KEEPALIVED_PID } from '../../facts/virtual-address.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import { command, quote } from '../../shell/quote.ts';
import { readyAt } from '../../shell/readiness-shell.ts';
import { limitWord } from '../../shell/time-limit.ts';
import { doneUnless, type Kind, type MeansKind } from '../kind.ts';
import { withHost } from '../predict.ts';

/**
 * Another control plane holds the virtual address, if one can.
 * It stays there, because no control plane takes it from a holder that works.
 */
export interface AddressHandedOverAction {
  readonly kind: 'address-handed-over';
  readonly node: string;
}

/** A control plane that leaves no longer asks for the virtual address. */
export interface AddressGivenUpAction {
  readonly kind: 'address-given-up';
  readonly node: string;
}

/** No machine in the network has the address yet. */
export interface AddressFreeAction {
  readonly kind: 'address-free';
  readonly address: string;
  readonly interface: string;
}

/** An API server answers at the virtual address, and this control plane has had the time to hear from its holder. */
export interface AddressServedAction {
  readonly kind: 'address-served';
  readonly address: string;
}

const RESTART = command('systemctl', 'try-restart', VIRTUAL_ADDRESS_UNIT);
const STOP = command('systemctl', 'stop', VIRTUAL_ADDRESS_UNIT);

/**
 * The first check of the API server, and three advertisements that do not come.
 * A second holder appears within this time.
 */
const ELECTION_SECONDS = 6;
const SERVED_SECONDS = 60;
/** The exit code of curl if nothing answers in time. */
const SILENT = 28;

/**
 * Every API server has this name in its certificate. An address that has left the cluster file may be gone from there.
 */
const ANY_API_SERVER = `kubernetes:${API_SERVER_PORT}`;

export const addressHandedOverKind: MeansKind<AddressHandedOverAction> = {
  words: ({ node }) => `move the virtual address to another control plane, if ${node} holds it`,
  effects: { restarts: () => [VIRTUAL_ADDRESS_UNIT] },
  details: () => ({ command: RESTART }),
  // The address comes from the node, because the cluster file may have the next one already.
  // keepalived announces its end, so another one takes over at once.
  // If none can, the step goes on: it may be their repair.
  script: ({ node }) => ({
    shell: `address=$(sed -n 's|^ *\\([0-9.]*\\)/32 dev .*|\\1|p' ${KEEPALIVED_CONFIG} 2> /dev/null | head -n 1)
holds() { [ -n "$address" ] && [ -n "$(ip -4 -o address show to "$address/32")" ]; }
answers() { ${readyAt(ANY_API_SERVER, limitWord(2))} --resolve "${ANY_API_SERVER}:$address"; }
if holds && ${command('systemctl', 'is-active', '-q', VIRTUAL_ADDRESS_UNIT)}; then
  ${RESTART}
  if kw_pause=0.1 kw_until ${ELECTION_SECONDS} "an API server at $address" answers && ! holds; then
    :; else printf 'no other control plane has taken %s from %s\\n' "$address" ${quote(node)}; fi
fi`,
  }),
};

export const addressGivenUpKind: Kind<AddressGivenUpAction> = {
  words: ({ node }) => `leave the virtual address to other control planes than ${node}`,
  effects: 'none',
  details: () => ({ command: STOP }),
  probes: () => [{ probe: 'unit', unit: VIRTUAL_ADDRESS_UNIT }],
  progress: (_action, reading) =>
    doneUnless(reading.read(unitKey(VIRTUAL_ADDRESS_UNIT)), (value) => value.active === 'active'),
  script: () => ({ shell: STOP }),
  predict: (_action, view) =>
    withHost(view, ({ units }) => {
      const now = units[VIRTUAL_ADDRESS_UNIT];
      return now === undefined
        ? {}
        : { units: { ...units, [VIRTUAL_ADDRESS_UNIT]: { ...now, active: 'inactive', mainPid: 0 } } };
    }),
};

export const addressFreeKind: MeansKind<AddressFreeAction> = {
  words: ({ address }) => `check that no machine has ${address}`,
  effects: 'none',
  details: ({ address, interface: name }) => ({
    command: command('ip', 'neighbour', 'show', 'to', address, 'dev', name),
  }),
  // Some networks answer ARP for every address. So only a machine that also accepts or rejects a connection counts.
  // A new cluster has no CA yet, and a curl that misses its CA file may end before it connects.
  script: ({ address, interface: name }) => {
    const askAddress = command(
      'curl',
      '-q',
      '-s',
      '-o',
      '/dev/null',
      '--noproxy',
      '*',
      '--max-time',
      limitWord(2),
      `https://${address}:${API_SERVER_PORT}/`,
    );
    return {
      shell: `${command('ip', 'neighbour', 'flush', 'to', address, 'dev', name)}
status=0; ${askAddress} || status=$?
mac=$(${command('ip', 'neighbour', 'show', 'to', address, 'dev', name)} | sed -n 's/.*lladdr \\([0-9a-f:]*\\).*/\\1/p')
if [ -n "$mac" ] && [ "$status" != ${SILENT} ]; then printf 'the machine with the MAC address %s already has %s. \
Write a free address as spec.endpoint.virtualAddress\\n' "$mac" ${quote(address)}; exit 1; fi`,
    };
  },
};

export const addressServedKind: MeansKind<AddressServedAction> = {
  words: ({ address }) => `wait until an API server answers at ${address}`,
  effects: { onlyWaits: true },
  details: ({ address }) => ({ command: readyAt(`${address}:${API_SERVER_PORT}`, '2') }),
  lasts: () => ({ usualSeconds: ELECTION_SECONDS, mostSeconds: SERVED_SECONDS }),
  script: ({ address }) => ({
    shell: `answers() { ${readyAt(`${address}:${API_SERVER_PORT}`, limitWord(2))}; }
is_served() { started=$(stat -c %Y ${KEEPALIVED_PID} 2> /dev/null) \
&& [ "$(($(date +%s) - started))" -ge ${ELECTION_SECONDS} ] && answers; }
kw_until ${SERVED_SECONDS} ${quote(`an API server at the virtual address ${address}`)} is_served \
|| { journalctl --no-pager -o cat -n 10 -u ${VIRTUAL_ADDRESS_UNIT}; exit 1; }`,
  }),
};
