import { AUTHORITY_FILE } from './ledger-shell.ts';
import { ADMIN_KUBECONFIG, CONTROLLER_KUBECONFIG } from './kubectl.ts';
import { command, quote } from './quote.ts';
import { limit } from './time-limit.ts';

/** Shorter than the time limit of a look, except in `status`. If an API server hangs, curl can therefore report it. */
const ANSWER_SECONDS = 8;
export const CURL_TIMED_OUT = 28;
/** A name in every API server's certificate (kubeadm, phases/certs). */
const NAME = 'kubernetes';

/**
 * curl with the arguments `$@` and the login in `$d/admin`, to the API server at `$own`. `authority` is shell.
 * With curl's own user agent, the API server would indent its answers.
 */
export const curlAsAdmin = (authority: string): string =>
  `curl -sS -g -A kubewright --noproxy '*' --max-time ${limit(ANSWER_SECONDS)} ` +
  `--cacert ${authority} --cert "$d/admin" --connect-to "${NAME}:443:$own" "$@"`;

const takeServerOf = (...kubeconfigs: readonly string[]): string =>
  `own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' ${kubeconfigs.join(' ')} 2> /dev/null)`;

/** Shell after which `api` asks the cluster's endpoint, as kubectl does. It then reaches the other API servers. */
export const USE_ENDPOINT = takeServerOf(ADMIN_KUBECONFIG);

/** Shell that sets `$own` to the API server on the same node, and writes an administrator's login to `$d/admin`. */
export const TAKE_ADMIN = [
  takeServerOf(CONTROLLER_KUBECONFIG, ADMIN_KUBECONFIG),
  'for part in certificate key; do ' +
    `sed -n "/^ *client-$part-data: */ { s///p; q; }" ${ADMIN_KUBECONFIG} 2> /dev/null | base64 -d; done > "$d/admin"`,
].join('\n');

/**
 * Shell function `api`: curl as an administrator, to the API server on the same node. It is for steps, and for answers
 * that must stay on the node. Needs `$d`, the script's own directory in memory. The key stays there until the end.
 */
export const API_ACCESS = [
  TAKE_ADMIN,
  'api() {',
  `  [ -s "$d/admin" ] || { echo 'there is no ${ADMIN_KUBECONFIG}' >&2; return 1; }`,
  `  ${curlAsAdmin(AUTHORITY_FILE)}`,
  '}',
].join('\n');

/** The same for the API server at this URL, if one is given. */
export function apiAccessAt(server: string | undefined): string {
  return server === undefined ? API_ACCESS : `${API_ACCESS}\nown=${quote(server.replace('https://', ''))}`;
}

export const urlOf = (path: string): string => `https://${NAME}${path}`;

/** Shell that prints the API's answer for a path. It fails if there is nothing at the path. */
export function apiGet(path: string): string {
  return command('api', '-f', urlOf(path));
}
