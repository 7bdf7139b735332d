import { command } from './quote.ts';
import { limitWord } from './time-limit.ts';

/** The CA, the certificate and the key of a client of etcd. */
export type EtcdLogin = readonly [ca: string, certificate: string, key: string];

/**
 * Defines `gateway_list`, `gateway_health` and `gateway_status`. They print what etcdctl prints as JSON for
 * `member list`, and for `endpoint health` and `endpoint status` of the whole cluster. They use curl and the JSON
 * gateway of etcd, because Kubespray installs etcdctl only next to members.
 * The gateway writes large numbers as strings, and may add blanks after commas.
 */
export const etcdGatewayShell = ([ca, certificate, key]: EtcdLogin, servers: readonly string[]): string => {
  const askGateway = command(
    'curl',
    '-q',
    '-gsSf',
    '--noproxy',
    '*',
    '--max-time',
    limitWord(5),
    '--cacert',
    ca,
    '--cert',
    certificate,
    '--key',
    key,
  );
  return `gateway() {
  said=$(${askGateway} "$@") || return 1
  printf %s "$said" | tr -d '\\n' | sed -e 's/, *"/,"/g' -e 's/"\\(dbSize[A-Za-z]*\\)":"\\([0-9]*\\)"/"\\1":\\2/g'
}
gateway_list() { for url in ${command(...servers)}; do \
gateway -d '{}' "$url/v3/cluster/member/list" && return 0; done; return 1; }
gateway_each() {
  comma=; printf '['
  for url in $(gateway_list | grep -o '"clientURLs":\\[[^]]*' | grep -o 'https://[A-Za-z0-9.:-]*'); do
    one=$("$1" "$url") || continue
    printf '%s%s' "$comma" "$one"; comma=,
  done
  printf ']'
}
health_of() { gateway "$1/health" > /dev/null && printf '{"endpoint":"%s","health":true}' "$1"; }
status_of() { status=$(gateway -d '{}' "$1/v3/maintenance/status") && printf '{"Status":%s}' "$status"; }
gateway_health() { gateway_each health_of; }
gateway_status() { gateway_each status_of; }`;
};
