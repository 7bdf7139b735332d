import { fileKey } from '../../facts/keys.ts';
import type { TextRef } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { restartOf } from '../disruption.ts';
import { doneIf, rewriteShell, type Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { COMMAND_LINES, printsWords, healthShell, type ComponentHealth } from './component-running.ts';
import { FREE_ETCD_SHELL } from './etcd-start-shell.ts';
import { podLabelShell } from './mirror-pods-shell.ts';
import { wakePodShell } from './wake-pod-shell.ts';
import { limit } from '../../shell/time-limit.ts';
import { awaitPod, STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';

/**
 * A control plane component that is healthy with the command of this manifest.
 * Plan it with `changingManifest`, so that the node restores the old manifest if the action fails.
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
  /**
   * The next minor version, such as `3.7`, if this is the last etcd member to get it. The cluster version rises as soon
   * as the member answers, so the action itself decides whether to restore the old manifest.
   */
  readonly raisesEtcdTo?: string;
  /** The component does not work, so its kubelet may never have reached an API server. */
  readonly isDown?: true;
}

/**
 * The kubelet ends the old process within its grace period of 30 s.
 * A new etcd process may also have to wait for its place among the members.
 */
export const HEALTHY_SECONDS = 180;

export const UNDONE = 'kubewright has undone the change';

/**
 * An etcd below the cluster version does not start. The member's log shows whether that has risen.
 * If the member ended before it learned of it, only the old etcd shows it, by refusing to start.
 */
function undoUnlessRisen({ path, content }: ComponentSettingsAction, minor: string): string {
  const risen = `"msg":"updated cluster version".*"to":"${minor}"`;
  const stays =
    `kubewright keeps etcd ${minor}, because the cluster version may have risen. ` +
    "From then on, the previous minor version needs etcd's own downgrade, which needs all members";
  return `if ! find /var/log/pods/kube-system_etcd-* -name '*.log' -newer "$KW_IN/old" -exec cat {} + 2> /dev/null |
  grep -a ${quote(risen)} > /dev/null; then
  kw_note_pod etcd; kw_count_ends etcd
  cp "$KW_IN/old" "$KW_IN/new"; kw_rewrite ${quote(path)}
  if kw_await_pod ${HEALTHY_SECONDS} etcd 'to work with the old image' is_healthy; then
    echo ${quote(UNDONE)}; exit 1
  fi
  ${rewriteShell(path, content)}
fi
echo ${quote(stays)}; exit 1`;
}

/** A kubelet that works starts the new pod within 15 s after the old one has ended. */
const STUCK_SECONDS = 20;

/**
 * A kubelet deletes no pod until it has reached an API server once (`deletePod` in kubelet.go), and the new pod waits
 * for that deletion. After a restart, it knows only the new one. The old containers are then left for us to stop.
 */
function unstickShell(component: string): string {
  return `stuck_at=$(($(date +%s) + ${limit(STUCK_SECONDS)})) old_containers=$(crictl ps -q --name ${quote(`^${component}$`)}) || :
unstick() {
  [ -n "$stuck_at" ] && [ "$(date +%s)" -ge "$stuck_at" ] || return 0
  stuck_at=
  for pid in $(kw_pids ${quote(component)}); do case " $kw_old_pids " in *" $pid "*) ;; *) return 0 ;; esac; done
  systemctl restart kubelet.service || :
  [ -z "$old_containers" ] || crictl stop --timeout 5 $old_containers > /dev/null 2>&1 || :
}
`;
}

function changeShell(action: ComponentSettingsAction): string {
  const { component, path, content, was, command: words, health, raisesEtcdTo, isDown } = action;
  const [keep, undo] =
    raisesEtcdTo === undefined
      ? ['', '']
      : [`\n(umask 077; cat ${quote(path)} > "$KW_IN/old")`, ` || {\n${undoUnlessRisen(action, raisesEtcdTo)}\n}`];
  const works = `${printsWords(COMMAND_LINES, words)} && is_healthy`;
  return `${command('kw_expect', path, was.sha256)}
${[STATIC_POD_SHELL, FREE_ETCD_SHELL].join('\n')}
is_healthy() { ${healthShell(health)}; }
mirror_pod=$(${podLabelShell('name', component)}) kw_pause=1
${isDown ? unstickShell(component) : ''}kw_meanwhile() { ${isDown ? 'unstick; ' : ''}${component === 'etcd' ? 'kw_free_etcd' : wakePodShell(component, { shell: '"$mirror_pod"' })}; }
kw_note_pod ${quote(component)}; kw_count_ends ${quote(component)}${keep}
${rewriteShell(path, content)}
${awaitPod(component, 'to work with the new settings', works, HEALTHY_SECONDS)}${undo}`;
}

/** Keeps only the flags that concern admission or the way to a webhook, and the rest of the manifest. */
const withoutOtherFlags = (manifest: string): string =>
  manifest.replaceAll(/^ *- ['"]?--(?![\w-]*(?:admission|aggregator|egress|feature-gates|runtime-config)).*\n/gm, '');

export const componentSettingsKind: Kind<ComponentSettingsAction> = {
  words: ({ component, path, isDown }) =>
    `write ${path}; the kubelet starts ${component} with it${isDown ? ', after a restart if needed' : ''}`,
  effects: {
    overwrites: ({ path, content, was }) => [{ path, content: [content], before: was.text }],
    restarts: ({ isDown }) => (isDown ? [NODE_SERVICES.kubelet] : []),
    disrupts: ({ component }) => restartOf(component),
    untriedWrites: 'the action goes on without them',
    cures: ({ component, content, was }, { texts }) =>
      component === 'kube-apiserver' && withoutOtherFlags(was.text) !== withoutOtherFlags(texts[content.text] ?? '')
        ? ['no-answer', 'plugin']
        : [],
  },
  details: ({ component, path, content, was }) => ({
    file: { path, mode: 'same mode', owner: 'same owner', content: [content], before: was.text },
    restarts: component,
  }),
  advice: ({ component }) => `fix what ${component} reports, or its settings if you changed them in the cluster file`,
  probes: ({ path }) => [{ probe: 'file', path, text: true }],
  progress: ({ path, content }, reading) =>
    doneIf(reading.read(fileKey(path)), (value) => value.type === 'file' && value.sha256 === content.text),
  script: (action) => ({ shell: changeShell(action), inputs: [action.content] }),
  predict: ({ component, path, content, command: args }, view) => {
    const now = view.host.state === 'known' ? view.host.value.files[path] : undefined;
    const [mode, owner] = now?.type === 'file' ? [now.mode, now.owner] : ['600', 'root:root'];
    const started = withHost(view, ({ processes }) => ({
      processes: processes.map((process) => (process.name === component ? { ...process, args } : process)),
    }));
    return withFile(started, path, { type: 'file', sha256: content.text, sizeBytes: 0, mode, owner });
  },
};
