import { loginWith } from '../../../facts/api/api-login.ts';
import type { ApiReply } from '../../../shell/api-call.ts';
import { KUBECTL_CACHE } from '../../../shell/kubectl.ts';
import { command, quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';

/** One way to the API server of a control plane. */
export interface Login {
  /** A URL. */
  readonly server: string;
  readonly kubeconfig: string;
}

/** kubeadm writes this name into every API server's certificate. */
const SERVER_NAME = 'kubernetes';

/** The start of the reason if a kubeconfig does not exist. */
export const NO_KUBECONFIG = 'there is no kubeconfig';

/** The functions `kc`, which is kubectl, and `take_login`, which writes `$d/authority` and `$d/admin`. */
export function loginFunctions({ server, kubeconfig }: Login): string {
  const options = command(
    '--server',
    server,
    '--tls-server-name',
    SERVER_NAME,
    timeFlag('--request-timeout', 8),
    '--cache-dir',
    KUBECTL_CACHE,
  );
  // Without kubectl, a kubeconfig must contain exactly one CA, certificate and key, as kubeadm's do.
  return `k=${quote(kubeconfig)}; own=${quote(server.replace('https://', ''))}
kc() { kubectl --kubeconfig "$k" ${options} "$@"; }
embedded() {
  set -- $(exec sed -n "s/^ *$1-data: *//p" "$k")
  [ "$#" = 1 ] && printf %s "$1" | base64 -d && echo
}
take_login() {
  embedded certificate-authority > "\${d:?}/authority" &&
    { embedded client-certificate && embedded client-key; } > "$d/admin"
} 2> /dev/null`;
}

/** The login for `Host.api`. */
export function otherLoginScript(login: Login): string {
  return loginWith(`${loginFunctions(login)}
[ -f "$k" ] || { echo "${NO_KUBECONFIG} $k" >&2; exit 1; }
take_login || { echo "$k does not contain one CA, certificate and key" >&2; exit 1; }
authority=$d/authority`);
}

/** One GET with kubectl, for clusters of other tools. They may lack openssl, or log in by other means. */
export function kubectlGetScript(login: Login, path: string): string {
  return `${loginFunctions(login)}
[ -f "$k" ] || { echo "#${NO_KUBECONFIG} $k"; exit 0; }
command -v kubectl > /dev/null || { echo '#there is no kubectl'; exit 0; }
get() { why=$(kc get --raw ${quote(path)} 2>&1 >&3) || printf '%s\\n' "\${why:-kubectl failed}" >&4; }
{ said=$({ get 3>&1 | base64 >&5; } 4>&1); } 5>&1
printf '#%s\\n' "$said"`;
}

const STATUSES: readonly (readonly [RegExp, number])[] = [
  [/\(NotFound\)/, 404],
  [/\((Expired|Gone)\)/, 410],
];

/** Reads the answer of `kubectlGetScript`. */
export function parseKubectlGet(answer: string): ApiReply {
  const end = answer.indexOf('#');
  if (end < 0) return { status: 0, failure: 'cut', text: 'the answer of kubectl broke off' };
  const said = answer.slice(end + 1).trim();
  if (said === '') return { status: 200, text: Buffer.from(answer.slice(0, end), 'base64').toString() };
  const text = said.slice(said.lastIndexOf('\n') + 1);
  const [, status] = STATUSES.find(([pattern]) => pattern.test(text)) ?? [];
  return status === undefined ? { status: 0, failure: 'refused', text } : { status, text };
}
