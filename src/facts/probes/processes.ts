import { FOREIGN_PROCESS_SHELL } from '../../shell/pod-processes.ts';
import type { ProcessFact } from '../machine/machine-facts.ts';
import { decodeBase64, fieldsOf, linesOf } from '../observe/sections.ts';
import { AWK_BASE64, awkForEach } from './awk-program.ts';

/** A node has about ten of these processes. */
const MOST_PROCESSES = 100;
/** kube-proxy is a normal pod from the API, so other pods can use its name. */
const MOST_PROXIES = 10;
const ARGUMENTS_LIMIT_BYTES = 16_384;

/**
 * Appends the unit of a process, and only those of its environment variables that configure etcd or name a proxy,
 * without passwords.
 */
const UNIT_AND_ENVIRONMENT = String.raw`
text = unit = ""
while (length(text) < ${ARGUMENTS_LIMIT_BYTES} && (getline word < (file "/environ")) > 0) {
  if (word !~ /^(ETCD_[A-Z0-9_]+|(https?|no|all)_proxy|(HTTPS?|NO|ALL)_PROXY)=/) continue
  if (word ~ /^ETCD_[A-Z_]*(PASSWORD|USER)/) continue
  sub(/\n.*/, "", word); gsub("//[^/@]*@", "//", word); text = text word "\n"
}
RS = "\n"
while ((getline word < (file "/cgroup")) > 0)
  if (unit == "" && word ~ /\.service$/ && sub(/.*\//, "", word)) unit = word
close(file "/environ"); close(file "/cgroup")
out = out "|" unit "|" base64(substr(text, 1, ${ARGUMENTS_LIMIT_BYTES}))`;

/** Prints all lines at the end, or none. An awk that cannot hold NUL in a string must fail, and not cut arguments. */
const describeProcesses = (more: string): string =>
  awkForEach(
    String.raw`RS = sprintf("%c", 0); if (length(RS) != 1) exit 1
stat = text = ""; getline stat < (file "/stat"); sub(/.*\) /, "", stat); split(stat, field, " ")
while (length(text) < ${ARGUMENTS_LIMIT_BYTES} && (getline word < (file "/cmdline")) > 0) text = text word RS
close(file "/stat"); close(file "/cmdline")
pid = file; sub(/.*\//, "", pid)
out = out pid "|" field[20] "|" base64(substr(text, 1, ${ARGUMENTS_LIMIT_BYTES}))${more}
out = out "\n"; if (arg == ARGC - 1) printf "%s", out`,
    AWK_BASE64,
  );

/**
 * Shell that prints the pid, start and arguments of each process with one of these names. Processes in their own
 * network namespace run in containers and do not belong to this cluster. The start is field 22 of `stat`.
 * The name before it may contain blanks (proc(5)). `hasEnvironment`: also prints the unit and the environment.
 */
export function processesShell(names: readonly string[], { hasEnvironment = false } = {}): string {
  // mawk ends if a process disappears while one of its files is open, so it gets a second try.
  return `${FOREIGN_PROCESS_SHELL}
set --; proxies=0
for p in /proc/[0-9]*; do
  read -r n < $p/comm 2>/dev/null || continue
  case "$n" in ${names.map((name) => name.slice(0, 15)).join('|')}) ;; *) continue ;; esac
  [ $p/ns/net -ef /proc/1/ns/net ] || continue
  if kw_foreign $p; then [ "$n" = kube-proxy ] \
&& [ "$proxies" -lt ${MOST_PROXIES} ] || continue; proxies=$((proxies + 1)); fi
  set -- "$@" "$p"; [ "$#" -lt ${MOST_PROCESSES} ] || break
done
kw_describe() ${describeProcesses(hasEnvironment ? UNIT_AND_ENVIRONMENT : '')}
kw_describe "$@" || kw_describe "$@" || exit 1`;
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
