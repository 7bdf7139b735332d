import { command, type Word } from './quote.ts';
import { timeFlag } from './time-limit.ts';

export const ADMIN_KUBECONFIG = '/etc/kubernetes/admin.conf';
/** kubeadm writes the address of the node's own API server into it. */
export const CONTROLLER_KUBECONFIG = '/etc/kubernetes/controller-manager.conf';
const ETCD_PKI = '/etc/kubernetes/pki/etcd';

/** In memory, because a look at a node must not leave kubectl's discovery cache on its disk. */
export const KUBECTL_CACHE = '/run/kubewright/kubectl-cache';

/** A kubectl command line for the shell of a control plane, with its admin.conf. */
export function kubectl(...words: readonly Word[]): string {
  return command('kubectl', '--kubeconfig', ADMIN_KUBECONFIG, '--cache-dir', KUBECTL_CACHE, ...words);
}

/** The output format that prints these fields of each listed object as one line, separated by `|`. */
export function fieldLines(...fields: readonly string[]): string {
  return `jsonpath={range .items[*]}${fields.map((field) => `{${field}}`).join('{"|"}')}{"\\n"}{end}`;
}

/** Shell that sets `$own` to the URL of the node's own API server, or to nothing. */
export const OWN_URL = `own=$(sed -n 's/^ *server: *//p' ${CONTROLLER_KUBECONFIG} 2>/dev/null | head -n 1)`;

/**
 * Shell that makes every later `kubectl` ask the node's own API server. kubeadm wrote its address into the controller
 * manager's kubeconfig. The answer then comes from this control plane. It also comes before the endpoint is served
 * there, and while the proxy is down. `kubernetes` is a name in every API server's certificate (kubeadm, phases/certs).
 */
export const OWN_API_SERVER = `kubectl() {
  ${OWN_URL}
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; \
else command kubectl "$@"; fi
}`;

/** The etcd member on the same node. */
export const OWN_MEMBER = 'https://127.0.0.1:2379';
const ETCD_LOGIN = [
  `--cacert=${ETCD_PKI}/ca.crt`,
  `--cert=${ETCD_PKI}/healthcheck-client.crt`,
  `--key=${ETCD_PKI}/healthcheck-client.key`,
];
const [DIAL_SECONDS, COMMAND_SECONDS] = [2, 4];

/** An etcdctl command line for the shell of a control plane. It asks the etcd member on the same node. */
export function etcdctl(...words: readonly Word[]): string {
  return etcdctlAt([OWN_MEMBER], ...words);
}

/** The same for members at these URLs. Only an adoption asks others, while control planes have no members yet. */
export function etcdctlAt(servers: readonly string[], ...words: readonly Word[]): string {
  return command(
    'etcdctl',
    `--endpoints=${servers.join(',')}`,
    ...ETCD_LOGIN,
    timeFlag('--dial-timeout', DIAL_SECONDS),
    timeFlag('--command-timeout', COMMAND_SECONDS),
    ...words,
  );
}

/** The same without the user's factor for time limits: for programs that stay on a node, and for plans. */
export function fixedEtcdctl(...words: readonly string[]): string {
  return fixedEtcdctlAt(OWN_MEMBER, ...words);
}

export function fixedEtcdctlAt(server: string, ...words: readonly string[]): string {
  return command(
    'etcdctl',
    `--endpoints=${server}`,
    ...ETCD_LOGIN,
    `--dial-timeout=${DIAL_SECONDS}s`,
    `--command-timeout=${COMMAND_SECONDS}s`,
    ...words,
  );
}
