import { awaitPod } from '../../shell/component-shell.ts';
import { command } from '../../shell/quote.ts';
import { healthShell, type ComponentHealth } from './component-running.ts';

/** A static pod of a control plane. */
export interface RestartedComponent {
  readonly name: string;
  readonly health: ComponentHealth;
}

interface Restart {
  /** Completes "waiting for NAME". */
  readonly what: string;
  /** A shell function that succeeds for the name of a component that needs no restart. */
  readonly unless?: string;
  /** Further conditions of readiness, as shell, by the name of the component. */
  readonly checks?: Readonly<Record<string, string>>;
}

const API_SERVER = 'kube-apiserver';

/**
 * The kubelet takes an ended container for a crash, and doubles its pause each time, up to five minutes (`doBackOff`).
 * It counts only containers that still exist. Their logs stay.
 */
const RESTART_POD = `kw_restart_pod() {
  earlier=$(crictl ps -a -q --label io.kubernetes.pod.namespace=kube-system --name "^$1$") || earlier=
  kw_stop_pod "$1"
  [ -z "$earlier" ] || crictl rm --keep-logs $earlier > /dev/null 2>&1 || :
}`;

/**
 * Restarts components in their order, each when the one before it is ready. Needs `STATIC_POD_SHELL`.
 *
 * The API server ends first, so that it leaves the service `kubernetes` while its etcd still answers. etcd then has no
 * watches, for which it would wait seven seconds. The kubelet starts the API server again at once.
 */
export function restartComponentsShell(
  components: readonly RestartedComponent[],
  { what, unless, checks = {} }: Restart,
): readonly string[] {
  const stop = (name: string): string =>
    [...(unless === undefined ? [] : [command(unless, name)]), command('kw_restart_pod', name)].join(' || ');
  return [
    RESTART_POD,
    ...components.filter(({ name }) => name === API_SERVER).map(({ name }) => stop(name)),
    ...components.flatMap(({ name, health }) => [
      ...(name === API_SERVER ? [] : [stop(name)]),
      awaitPod(name, what, [healthShell(health), checks[name] ?? []].flat().join(' && ')),
    ]),
  ];
}
