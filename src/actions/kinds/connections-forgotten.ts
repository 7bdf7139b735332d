import { API_SERVER_PORT } from '../../model/cluster.ts';
import { command } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';

/**
 * Deletes the kernel's entries of connections that a service has led to the API server of a node that has left.
 * kube-proxy deletes only those of UDP. An entry can outlive its connection by minutes, and a new connection from the
 * same source port would follow it to the old address.
 */
export interface ConnectionsForgottenAction {
  readonly kind: 'connections-forgotten';
  readonly node: string;
  readonly address: string;
}

const forget = (address: string): string =>
  command(
    'conntrack',
    '-D',
    '-p',
    'tcp',
    '--dst-nat',
    '--reply-src',
    address,
    '--reply-port-src',
    String(API_SERVER_PORT),
  );

const MOST_PASSES = 20;

/**
 * conntrack also ends with 1 if it finds no entry.
 * If an entry expires before its turn, conntrack ends early and leaves the others (projectcalico/felix#1006).
 */
const forgetAll = (address: string): string => `passes=1
until said=$(${forget(address)} 2>&1 > /dev/null); do
  case $said in
    *' 0 flow entries '*) break ;;
    *"such conntrack doesn't exist"*) [ "$passes" = ${MOST_PASSES} ] || { passes=$((passes + 1)); continue; } ;;
  esac
  printf '%s\\n' "$said"; exit 1
done`;

export const connectionsForgottenKind: MeansKind<ConnectionsForgottenAction> = {
  words: ({ node }) => `forget connections to the API server of ${node}`,
  details: ({ address }) => ({ command: forget(address) }),
  probes: () => [],
  script: ({ address }) => ({ shell: forgetAll(address), inputs: [] }),
};
