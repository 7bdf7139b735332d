import { RUNTIME_SOCKET } from './ledger-shell.ts';
import { command } from './quote.ts';
import { shellFile } from './shell-file.ts';
import { limit } from './time-limit.ts';

/**
 * `kw_works NAME`: whether the kubelet or a static pod on this node reports that it is ready.
 * A server that rejects a question without a login counts as ready.
 */
export const WORKS_SHELL = `kw_works() {
  at=$(sed -n '/^ *host: */ { s///p; q; }' "/etc/kubernetes/manifests/$1.yaml" 2> /dev/null) || :
  case $at in '') at=127.0.0.1 ;; *:*) at="[$at]" ;; esac
  case $1 in
    kubelet) at=http://127.0.0.1:10248/healthz ;;
    etcd) at=http://127.0.0.1:2381/readyz ;;
    kube-apiserver) at=https://$at:6443/readyz ;;
    kube-controller-manager) at=https://$at:10257/healthz ;;
    kube-scheduler) at=https://$at:10259/healthz ;;
  esac
  case $(curl -q -gsk --noproxy '*' --max-time ${limit(2)} -o /dev/null -w '%{http_code}' "$at") in
    200 | 401 | 403) ;;
    *) return 1 ;;
  esac
}`;

/**
 * Whether containerd works. With a damaged database, it still runs and answers `ctr version`, but not the kubelet.
 * On an adopted node, `crictl.yaml` may name an earlier runtime.
 */
export const criAnswers = (seconds: number | string): string =>
  `crictl --runtime-endpoint unix://${RUNTIME_SOCKET} --timeout ${seconds}s version > /dev/null`;

const INFO = String.raw`^I[0-9]+ |"level":"info"|level=info`;
const FATAL = '^F[0-9]+ |^panic|^Error: |^containerd: |"level":"(fatal|panic)"|level=fatal|command failed|ALERT';
const ERROR = String.raw`^E[0-9]+ |"level":"(error|warn)"|level=error|ERROR|[Ee]rror|[Ff]ailed|forbidden`;

/**
 * `kw_last_error`: prints the line of a log that best says why its program fails.
 * That is the last fatal one, else the last error, else the last line.
 */
export const LAST_ERROR_SHELL = `kw_last_error() {
  awk '/${FATAL}/ { fatal = $0 } /${ERROR}/ && !/${INFO}/ { error = $0 } NF { last = $0 }
    END { line = fatal != "" ? fatal : error != "" ? error : last; if (line != "") print substr(line, 1, 2000) }'
}
kw_unit_error() { journalctl --no-pager -q -o cat -b -n 60 "_SYSTEMD_UNIT=$1" 2> /dev/null | kw_last_error; }
kw_pod_error() { tail -n 200 "$1" 2> /dev/null | cut -d' ' -f4- | kw_last_error; }`;

/** `kw_unit_refusal UNIT`: why systemd does not start it, or nothing. The unit's own log would be from an earlier start. */
export const REFUSAL_SHELL = String.raw`kw_unit_refusal() {
  case $(systemctl show -p LoadState,ConditionResult,ConditionTimestampMonotonic,AssertResult,Result "$1" | tr '\n' ' ') in
    *LoadState=masked*) echo 'the unit is masked' ;;
    *LoadState=bad-setting* | *LoadState=error*) systemctl show -p LoadError --value "$1" ;;
    *Result=resources*) journalctl --no-pager -q -o cat -b -n 20 _PID=1 "UNIT=$1" | grep -v "'start.*' task\|Failed to start" |
      grep 'Failed to' | tail -n 1 ;;
    *Monotonic=0*) ;;
    *Result=no*) systemctl cat "$1" 2> /dev/null | awk '/^# \// { file = $2 }
      /^ *(Condition|Assert)/ { all = all ", " $0 " in " file } END { print "a start condition is not met:" substr(all, 2) }' ;;
  esac
}`;

export const STATIC_POD_SHELL = shellFile('shell/static-pod.sh', { shell: { LAST_ERROR_SHELL } });

/** The kubelet may delay a container that has ended often, and a member of etcd may have to wait for its place. */
export const RESTART_SECONDS = 360;

/** Waits until a new process of a static pod passes the check, which is shell. Needs `STATIC_POD_SHELL`. */
export function awaitPod(name: string, what: string, check: string, seconds = RESTART_SECONDS): string {
  return `is_ready() { ${check}; }\n${command('kw_await_pod', String(seconds), name, what, 'is_ready')}`;
}
