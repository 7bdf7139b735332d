import { askShell, type ApiQuestion } from '../../../facts/api/api-questions.ts';
import { CURL_TIMED_OUT, curlAsAdmin, urlOf } from '../../../shell/api-requests.ts';
import { KUBECTL_CACHE } from '../../../shell/kubectl.ts';
import { command, quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import type { ClusterAccess } from './cluster-access.ts';

/** kubeadm writes this name into every API server's certificate. */
const SERVER_NAME = 'kubernetes';

/** curl can use the kubeconfig `$k` if that contains exactly one CA, certificate and key, as kubeadm's do. */
const TAKE_LOGIN = `embedded() {
  set -- $(exec sed -n "s/^ *$1-data: *//p" "$k")
  [ "$#" = 1 ] && printf %s "$1" | base64 -d && echo
}
take_login() {
  command -v curl > /dev/null && embedded certificate-authority > "$d/authority" &&
    { embedded client-certificate && embedded client-key; } > "$d/admin"
} 2> /dev/null`;

/** Does what `kw_ask` expects of curl, with one kubectl for each request. */
const WITH_KUBECTL = `with_kubectl() {
  while [ "$#" -gt 0 ]; do
    [ "$1" = -o ] || { shift; continue; }
    if said=$(kc get --raw "\${3#${urlOf('')}}" 2>&1 > "$2"); then echo 200
    else
      said=$(printf '%s\\n' "$said" | tail -n 1)
      case $said in
        *'(NotFound)'*) echo '{"kind":"Status","code":404}' > "$2"; echo 404 ;;
        'Error from server'*) printf '500 %s\\n' "$said" ;;
        *) echo 000; printf '%s\\n' "$said" >&2; return 1 ;;
      esac
    fi
    shift 3
  done
}`;

/**
 * Shell that asks the questions with the first kubeconfig that may read the nodes. `kc` is kubectl with it.
 * Clusters of other tools may lack curl, or log in by other means. kubectl asks there.
 * If no kubeconfig works, the script prints the section `refused` and ends.
 */
export function askWithAnyLogin({ server, kubeconfigs }: ClusterAccess, questions: readonly ApiQuestion[]): string {
  const options = command(
    '--server',
    server,
    '--tls-server-name',
    SERVER_NAME,
    timeFlag('--request-timeout', 8),
    '--cache-dir',
    KUBECTL_CACHE,
  );
  return `own=${quote(server.replace('https://', ''))}
kc() { kubectl --kubeconfig "$k" ${options} "$@"; }
${TAKE_LOGIN}
${WITH_KUBECTL}
with_curl() { ${curlAsAdmin('"$d/authority"')}; }
api() { "with_$client" "$@"; }
ask_with() {
  client=$1
  ${askShell(questions)}
  read -r why < "$d/nodes.error"; read -r code < "$d/nodes.exit"; [ "$code" = 0 ]
}
why='no kubeconfig of an administrator was found'; code=
for k in ${command(...kubeconfigs)}; do
  [ -f "$k" ] || continue
  if take_login && ask_with curl || [ "$code" = ${CURL_TIMED_OUT} ]; then break; fi
  command -v kubectl > /dev/null || { why='there is no kubectl'; continue; }
  if ask_with kubectl; then break; fi
done
[ "$code" = 0 ] || { printf '{"refused":"%s"}\\n' "$(printf %s "$why" | base64 -w0)"; exit 0; }`;
}
