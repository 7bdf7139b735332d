import { hostOfServer } from '../../facts/machine/addresses.ts';
import { kubeconfigKey } from '../../facts/keys.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { restartOf } from '../disruption.ts';
import { doneIf, DRIFTED_EXIT, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { handshake } from './endpoint-answers.ts';
import { awaitPod, STATIC_POD_SHELL } from '../../shell/component-shell.ts';

/**
 * A process that holds a kubeconfig in memory and must restart to read it again.
 * It is a unit, or the program of a static pod, which the kubelet restarts.
 */
export type KubeconfigReader =
  | {
      readonly unit: string;
      /** `host:port` of a kubelet's health check; empty if it has none. */ readonly healthz: string;
    }
  | { readonly program: string };

/**
 * The server in a kubeconfig on a host. The file holds a key, so kubewright changes it there,
 * and nothing of it leaves the machine.
 */
export interface KubeconfigServerAction {
  readonly kind: 'kubeconfig-server';
  readonly path: string;
  /** The server as the plan saw it. If the file has another one, the action fails as drifted. */
  readonly from: string;
  readonly to: string;
  readonly reader?: KubeconfigReader;
}

const RESTART_SECONDS = 90;
/** A process that cannot read its kubeconfig ends within a second or two. */
const STAYS_SECONDS = 10;
const TRY_SECONDS = 10;
const HTTPS_PORT = 443;

/**
 * `lives PID SECONDS`: the process is at least this old.
 * Field 22 of its stat file is its start, in hundredths of a second since boot (proc(5)).
 */
const LIVES =
  `lives() { awk -v least="$2" 'NR == FNR { up = $1; next } { sub(/^.*\\) /, ""); ` +
  `exit !(up - $20 / 100 >= least) }' /proc/uptime "/proc/$1/stat" 2>/dev/null; }`;
/** Few machines have curl, but all that kubeadm supports have bash. `$0` and `$1` are arguments of that bash. */
const IS_WELL =
  `is_well() { timeout ${limit(TRY_SECONDS)} bash -c 'exec 3<>"/dev/tcp/$0/$1" && ` +
  `printf "GET /healthz HTTP/1.0\\r\\n\\r\\n" >&3 && head -n 1 <&3 | grep -q " 200 "' "$1" "$2" 2>/dev/null; }`;

/**
 * Restarts the reader in the same script, which the host finishes even if the connection is lost.
 * Only a reboot ends the script early, and that restarts the reader too.
 */
function restartShell(reader: KubeconfigReader | undefined): readonly string[] {
  if (reader === undefined) return [];
  return [LIVES, IS_WELL, ...readerRestart(reader)];
}

function readerRestart(reader: KubeconfigReader): readonly string[] {
  if ('unit' in reader)
    return [
      `main_pid() { ${command('systemctl', 'show', '-p', 'MainPID', '--value', reader.unit)}; }`,
      // systemd also calls a unit active between two crashes. So the same process must stay and answer.
      `stays() { p=$(main_pid); case $p in ''|0|"$old") return 1;; esac; ` +
        `${healthShell(reader.healthz)} && [ "$(main_pid)" = "$p" ]; }`,
      `old=$(main_pid); ${command('systemctl', 'restart', reader.unit)}`,
      `kw_until ${RESTART_SECONDS} ${quote(`the new process of ${reader.unit} to stay healthy`)} stays || ` +
        `{ journalctl -u ${quote(reader.unit)} --no-pager -n 10 2>&1; exit 1; }`,
    ];
  return [
    STATIC_POD_SHELL,
    command('kw_note_pod', reader.program),
    // A node of another tool may lack crictl.
    `for p in $(kw_pids ${quote(reader.program)}); do kill -TERM "$p"; done`,
    awaitPod(reader.program, 'to run again', `lives "$kw_pid" ${STAYS_SECONDS}`, RESTART_SECONDS),
  ];
}

/**
 * Tries the new server with the kubeconfig's own credentials.
 * Without kubectl, it checks only that the server has a certificate from the kubeconfig's CA.
 */
function connectShell(to: string): readonly string[] {
  const [host, port] = [hostOfServer(to), Number(/:(\d+)\/?$/.exec(to)?.[1] ?? HTTPS_PORT)];
  return [
    `value_of() { sed -n "s/^ *$1: *//p" "$new" | head -n 1 | tr -d "\\"'"; }`,
    `authority() { case $(value_of certificate-authority-data) in '') (cd "$(dirname "$file")" && ` +
      'cat "$(value_of certificate-authority)");; *) value_of certificate-authority-data | base64 -d;; esac; }',
    'is_tried() {',
    'if command -v kubectl > /dev/null; then answer=$(command kubectl --kubeconfig "$new" ' +
      `--request-timeout=${limit(10)}s get --raw /readyz 2>&1) && [ "$answer" = ok ]; return; fi`,
    'command -v openssl > /dev/null || ' +
      "{ answer='this machine has neither kubectl nor openssl for the test'; return 1; }",
    `answer=$(authority 2>&1 > "$new.ca" && timeout ${limit(TRY_SECONDS)} ${handshake({ host, port })} ` +
      '-partial_chain -CAfile "$new.ca" 2>&1 < /dev/null); tried=$?; rm -f "$new.ca"; return "$tried"',
    '}',
  ];
}

const readerName = (reader: KubeconfigReader): string => ('unit' in reader ? reader.unit : reader.program);

export const kubeconfigServerKind: Kind<KubeconfigServerAction> = {
  words: ({ path, to, reader }) =>
    `point ${path} to ${to}${reader === undefined ? '' : `, and restart ${readerName(reader)}`}`,
  effects: {
    restarts: ({ reader }) => (reader !== undefined && 'unit' in reader ? [reader.unit] : []),
    disrupts: ({ reader }) => (reader !== undefined && 'program' in reader ? restartOf(reader.program) : []),
  },
  details: ({ from, to, reader }) => ({
    command: `server: ${from}  ->  server: ${to}`,
    ...(reader !== undefined && { restarts: readerName(reader) }),
  }),
  probes: ({ path }) => [{ probe: 'kubeconfig', path }],
  progress: ({ path, to }, reading) => doneIf(reading.read(kubeconfigKey(path)), (value) => value === to),
  script: ({ path, from, to, reader }) => ({
    shell: [
      // Follows a link, because the file behind it is the one that programs read.
      `file=$(readlink -f ${quote(path)}); export KW_FROM=${quote(from)} KW_TO=${quote(to)}`,
      `now=$(sed -n 's/^ *server: *//p' "$file" | tr -d "\\"'")`,
      `if [ "$now" != "$KW_TO" ]; then`,
      '[ "$now" = "$KW_FROM" ] || ' +
        `{ printf '%s: expected server %s, found %s\\n' ${quote(path)} "$KW_FROM" "$now"; exit ${DRIFTED_EXIT}; }`,
      'new=$(dirname "$file")/.$(basename "$file").kubewright-new; rm -f "$new"; (umask 077; cp -p "$file" "$new")',
      `awk '$1 == "server:" { print substr($0, 1, index($0, "server:") + 7) ENVIRON["KW_TO"]; ` +
        `next } { print }' "$file" > "$new"`,
      // Tries the new file with its own credentials before it replaces the old one.
      // Otherwise, programs could be sent to a server that does not answer.
      ...connectShell(to),
      `is_tried || { rm -f "$new"; printf '%s does not answer: %s\\n' "$KW_TO" "$answer"; exit 1; }`,
      'kw_ledger "$file" secret "$(kw_seal "$new")"',
      'sync -d "$new"; mv -f "$new" "$file"',
      'fi',
      ...restartShell(reader),
    ].join('\n'),
  }),
  predict: ({ path, to }, view) =>
    withHost(view, ({ kubeconfigs }) => ({
      kubeconfigs: { ...kubeconfigs, [path]: { ...kubeconfigs[path], server: to } },
    })),
};

function healthShell(healthz: string): string {
  if (healthz === '') return `lives "$p" ${STAYS_SECONDS}`;
  const hostAndPort = healthz.split(/:(?=\d+$)/);
  return `is_well ${hostAndPort.map(quote).join(' ')}`;
}
