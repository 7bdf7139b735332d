import { fileKey, processKey } from '../../facts/keys.ts';
import type { ProcessFact } from '../../facts/machine/machine-facts.ts';
import type { TextRef } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { restartOf } from '../disruption.ts';
import { inputWords, type Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { podLabelShell } from './mirror-pods-shell.ts';
import { canBeWoken, wakePodShell } from './wake-pod-shell.ts';
import { awaitPod, STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { COMMAND_LINES } from './component-running.ts';

/** The manifest of a static pod, and a process that was started with it. */
export interface StaticPodAction {
  readonly kind: 'static-pod';
  /** Name of its program: `kube-apiserver`. */
  readonly component: string;
  readonly path: string;
  readonly mode: string;
  readonly owner: string;
  readonly content: TextRef;
  /** The manifest as the plan saw it. If the host has another one, the action fails as drifted. */
  readonly was: { readonly sha256: string; /** Absent if it may hold a secret. */ readonly text?: string };
  /** Flags, as `--name=value`. They show that the process was started with the manifest. */
  readonly flags: readonly string[];
  /** Why the process is killed instead of stopped normally. By then, the manifest is in place. */
  readonly kill?: string;
  /** The pod is crash-looping, so its restart takes nothing down. */
  readonly isDown?: true;
}

/**
 * The kubelet sees the manifest within a second, ends the old process within its grace period, and starts the new one.
 * The image is already there.
 */
const DEADLINE_SECONDS = 180;

const hasFlags = ({ args }: ProcessFact, flags: readonly string[]): boolean =>
  flags.every((flag) => args.includes(flag));

/**
 * Pauses the process, writes the manifest, and kills the process.
 * So the process cannot undo what others rely on, and cannot restart with the old manifest.
 */
function placeKilling(action: StaticPodAction): readonly string[] {
  const put = command('kw_put', action.path, action.mode, action.owner);
  return [
    // If a command fails, the paused process continues.
    `trap 'for p in $old; do kill -CONT "$p" 2>/dev/null || :; done' EXIT`,
    'for p in $old; do kill -STOP "$p"; done',
    put,
    'for p in $old; do kill -KILL "$p"; done',
  ];
}

/**
 * A process with these flags may be the old one. Without flags, it must be new. While none runs, the script wakes the
 * kubelet. A node of another tool may lack crictl or admin.conf, and then only waits longer.
 */
function changeShell(action: StaticPodAction): string {
  const { component, path, mode, owner, flags } = action;
  const checks = flags.map((flag) => `${COMMAND_LINES} | grep -qxF -e ${quote(flag)}`);
  return [
    command('kw_expect', path, action.was.sha256),
    STATIC_POD_SHELL,
    ...(canBeWoken(component) ? [`mirror_pod=$({ ${podLabelShell('name', component)}; } 2> /dev/null)`] : []),
    `kw_meanwhile() { ${wakePodShell(component, { shell: '"$mirror_pod"' })}; }`,
    ...(flags.length === 0 ? [command('kw_note_pod', component)] : []),
    `old=$(kw_pids ${quote(component)})`,
    `cat ${inputWords([action.content])} > "$KW_IN/new"`,
    ...(action.kill === undefined ? [command('kw_put', path, mode, owner)] : placeKilling(action)),
    `${awaitPod(component, `started with ${path}`, checks.join(' && ') || ':', DEADLINE_SECONDS)} || {`,
    `  crictl ps -a --name ${quote(component)} 2>&1 | head -n 5; journalctl -u kubelet --no-pager -n 10 2>&1; exit 1`,
    '}',
  ].join('\n');
}

export const staticPodKind: Kind<StaticPodAction> = {
  words: ({ component, path }) => `write ${path}; the kubelet starts ${component} with it`,
  effects: {
    overwrites: ({ path, content, was }) => [{ path, content: [content], before: was.text }],
    disrupts: ({ component, isDown }) => (isDown ? [] : restartOf(component)),
  },
  details: ({ component, path, mode, owner, content, was, kill }) => ({
    file: { path, mode, owner, content: [content], ...(was.text !== undefined && { before: was.text }) },
    restarts: kill === undefined ? component : `${component} by killing it, because ${kill}`,
  }),
  probes: ({ path }) => [{ probe: 'file', path, text: true }],
  progress: ({ component, path, mode, owner, content, flags }, reading) => {
    const fact = reading.read(fileKey(path));
    const running = reading.read(
      processKey(
        component,
        (processes) => processes.some((process) => hasFlags(process, flags)),
        `with ${flags.join(' ') || 'any flags'}`,
      ),
    );
    if (fact.state !== 'known' || running.state !== 'known') return 'unknown';
    const { value } = fact;
    return value.type === 'file' &&
      value.sha256 === content.text &&
      value.mode === mode &&
      value.owner === owner &&
      running.value
      ? 'done'
      : 'absent';
  },
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: (action) => ({ shell: changeShell(action), inputs: [action.content] }),
  predict: ({ component, path, mode, owner, content, flags }, view) =>
    withFile(
      withHost(view, ({ processes }) => ({
        processes: processes.some(({ name }) => name === component)
          ? processes.map((process) => restarted(process, component, flags))
          : [...processes, { name: component, pid: 0, startTicks: 0, args: [component, ...flags] }],
      })),
      path,
      { type: 'file', sha256: content.text, sizeBytes: 0, mode, owner },
    ),
};

function restarted(process: ProcessFact, component: string, flags: readonly string[]): ProcessFact {
  if (process.name !== component) return process;
  const names = flags.map((flag) => flag.slice(0, flag.indexOf('=') + 1));
  const others = process.args.filter((arg) => !names.some((name) => arg.startsWith(name)));
  return { ...process, args: [...others, ...flags] };
}
