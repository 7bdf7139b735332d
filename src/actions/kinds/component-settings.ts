import { fileKey } from '../../facts/keys.ts';
import type { TextRef } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { sha256 } from '../../util/sha256.ts';
import { restartOf } from '../disruption.ts';
import { doneIf, inputWords, type Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { healthShell, type ComponentHealth } from './component-running.ts';
import { FREE_ETCD_SHELL } from './etcd-start-shell.ts';
import { podLabelShell } from './mirror-pods-shell.ts';
import { PUT_BACK_SHELL } from './put-back.ts';
import { wakePodShell } from './wake-pod-shell.ts';

/**
 * A control plane component that is healthy with the command of this manifest.
 * If it is not, the action restores the old manifest.
 */
export interface ComponentSettingsAction {
  readonly kind: 'component-settings';
  /** Its program: `kube-apiserver`. */
  readonly component: string;
  readonly path: string;
  readonly content: TextRef;
  /** The manifest as the plan saw it. If the host has another one, the action fails as drifted. */
  readonly was: { readonly sha256: string; readonly text: string };
  /** The command that the manifest has. */
  readonly command: readonly string[];
  /** Server and path of its health check. */
  readonly health: ComponentHealth;
}

/**
 * The kubelet ends the old process within its grace period of 30 s.
 * A new etcd process may also have to wait for its place among the members.
 */
const HEALTHY_SECONDS = 180;
/** The first process may end because the old one still holds the port. */
const MOST_ENDS = 2;

/**
 * `is_started`: a new process runs with the wanted command. `gone`: containers of the component that have ended since.
 */
function watchShell({ component, command: words, health }: ComponentSettingsAction): readonly string[] {
  const containers = `crictl ps -a -q --name ${quote(`^${component}$`)}`;
  return [
    `before=$(${containers} | tr '\\n' ' '); old=$(kw_pids ${quote(component)})`,
    `gone() { for c in $(${containers} --state Exited); do case " $before " in *" $c "*) ;; ` +
      '*) echo "$c" ;; esac; done; }',
    'is_started() {',
    `  for p in $(kw_pids ${quote(component)}); do`,
    `    case " $old " in *" $p "*) continue ;; esac`,
    `    [ "$(tr '\\0' '\\n' < "/proc/$p/cmdline" 2>/dev/null | sha256sum | ` +
      `cut -d' ' -f1)" != ${sha256(words.map((word) => `${word}\n`).join(''))} ] || return 0`,
    '  done',
    '  return 1',
    '}',
    `is_healthy() { ${healthShell(health)}; }`,
  ];
}

export const componentSettingsKind: Kind<ComponentSettingsAction> = {
  words: ({ component, path }) => `write ${path}; the kubelet starts ${component} with it`,
  details: ({ component, path, content, was }) => ({
    file: { path, mode: 'same mode', owner: 'same owner', content: [content], before: was.text },
    restarts: component,
  }),
  advice: ({ component }) => `fix what ${component} reports, or its settings if you changed them in the cluster file`,
  disrupts: ({ component }) => restartOf(component),
  probes: ({ path }) => [{ probe: 'file', path, text: true }],
  progress: ({ path, content }, reading) =>
    doneIf(reading.read(fileKey(path)), (value) => value.type === 'file' && value.sha256 === content.text),
  script: (action) => ({
    shell: [
      command('kw_expect', action.path, action.was.sha256),
      PUT_BACK_SHELL,
      ...watchShell(action),
      `mirror_pod=$(${podLabelShell('name', action.component)})`,
      `${command('kw_change', action.path)} ${inputWords([action.content])}`,
      `end=$(($(date +%s) + ${limit(HEALTHY_SECONDS)}))`,
      FREE_ETCD_SHELL,
      'until is_started && is_healthy; do',
      ...(action.component === 'etcd' ? ['  kw_free_etcd'] : []),
      `  ${wakePodShell(action.component, { shell: '"$mirror_pod"' })}`,
      `  if [ "$(date +%s)" -ge "$end" ] || [ "$(gone | wc -l)" -ge ${MOST_ENDS} ]; then`,
      "    printf '%s\\n' " +
        quote(
          `${action.component} does not work with the new settings. kubewright restored the old ones. Its messages:`,
        ),
      '    for c in $(gone | head -n 1); do crictl logs --tail 200 "$c" 2>&1 | grep ' +
        `-E '^[EF][0-9]{4}|"level":"(error|fatal)"|[Ee]rror|[Uu]nknown|[Ii]nvalid' | tail -n 4 | cut -c 1-400; done`,
      `    ${command('kw_put_back', action.path)}`,
      `    kw_until ${HEALTHY_SECONDS} ${quote(`${action.component} works again with the old settings`)} is_healthy`,
      '    exit 1',
      '  fi',
      '  sleep 1',
      'done',
    ].join('\n'),
    inputs: [action.content],
  }),
  predict: ({ component, path, content, command: args }, view) => {
    const now = view.host.state === 'known' ? view.host.value.files[path] : undefined;
    const [mode, owner] = now?.type === 'file' ? [now.mode, now.owner] : ['600', 'root:root'];
    const started = withHost(view, ({ processes }) => ({
      processes: processes.map((process) => (process.name === component ? { ...process, args } : process)),
    }));
    return withFile(started, path, { type: 'file', sha256: content.text, sizeBytes: 0, mode, owner });
  },
};
