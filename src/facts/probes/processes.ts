import { FOREIGN_PROCESS_SHELL } from '../../shell/pod-processes.ts';
import type { ProcessFact } from '../machine/machine-facts.ts';
import { decodeBase64, fieldsOf, linesOf } from '../observe/sections.ts';

/** A node has about ten of these processes. */
const MOST_PROCESSES = 100;
/** kube-proxy is a normal pod from the API, so other pods can use its name. */
const MOST_PROXIES = 10;
const ARGUMENTS_LIMIT_BYTES = 16_384;

const WANTED = `'^(ETCD_[A-Z0-9_]+|(https?|no|all)_proxy|(HTTPS?|NO|ALL)_PROXY)='`;
/**
 * Appends the unit of a process, and only those of its environment variables that configure etcd or name a proxy,
 * without passwords.
 */
const UNIT_AND_ENVIRONMENT = `
  unit=
  while read -r group; do case "$unit:$group" in :*/*.service) unit=\${group##*/};; esac; done < $p/cgroup
  environment=
  if grep -qazE ${WANTED} $p/environ; then environment=$(tr '\\0' '\\n' < $p/environ | grep -aE ${WANTED} | grep \
-avE '^ETCD_[A-Z_]*(PASSWORD|USER)' | sed 's#//[^/@]*@#//#g' | head -c ${ARGUMENTS_LIMIT_BYTES} | base64 -w0); fi
  printf '|%s|%s' "$unit" "$environment"`;

/**
 * Shell that prints the pid, start and arguments of each process with one of these names. Processes in their own
 * network namespace run in containers and do not belong to this cluster. The start is field 22 of `stat`.
 * The name before it may contain blanks (proc(5)). `hasEnvironment`: also prints the unit and the environment.
 */
export function processesShell(names: readonly string[], { hasEnvironment = false } = {}): string {
  return `${FOREIGN_PROCESS_SHELL}
k=0 proxies=0
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  case "$n" in ${names.map((name) => name.slice(0, 15)).join('|')}) ;; *) continue ;; esac
  [ $p/ns/net -ef /proc/1/ns/net ] || continue
  if kw_foreign $p; then [ "$n" = kube-proxy ] \
&& [ "$proxies" -lt ${MOST_PROXIES} ] || continue; proxies=$((proxies + 1)); fi
  k=$((k + 1)); [ "$k" -le ${MOST_PROCESSES} ] || break
  { read -r stat < $p/stat; } 2>/dev/null || continue
  set -- \${stat##*) }
  printf '%s|%s|%s' "\${p#/proc/}" "\${20}" "$(head -c ${ARGUMENTS_LIMIT_BYTES} $p/cmdline \
| base64 -w0)"${hasEnvironment ? UNIT_AND_ENVIRONMENT : ''}
  echo
done`;
}

/** The processes that `processesShell` printed. */
export function parseProcesses(text: string): readonly ProcessFact[] {
  return linesOf(text).flatMap(processOf);
}

/** Empty for a process without arguments, because it ended while it was read. */
function processOf(line: string): readonly ProcessFact[] {
  const [pid = '', ticks = '', encoded = '', unit, environment = ''] = fieldsOf(line, 5);
  const args = decodeBase64(encoded).replace(/\0$/, '').split('\0');
  // nginx shows its role after a colon.
  const name = args[0]?.split(':')[0]?.split('/').at(-1) ?? '';
  return name === ''
    ? []
    : [
        {
          name,
          pid: Number(pid),
          startTicks: Number(ticks),
          args,
          ...(unit !== undefined && { unit, environment: variablesIn(environment) }),
        },
      ];
}

function variablesIn(encoded: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    linesOf(decodeBase64(encoded)).map((entry) => [
      entry.slice(0, entry.indexOf('=')),
      entry.slice(entry.indexOf('=') + 1),
    ]),
  );
}
