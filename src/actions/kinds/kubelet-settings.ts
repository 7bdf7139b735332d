import { fileKey } from '../../facts/keys.ts';
import { DECLARED_ENTRY, NODE_LIST, ownEntry } from '../../facts/kubelet-addresses.ts';
import { STARTED_LATER } from '../../facts/unit-inputs.ts';
import type { TextRef } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL, KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { count } from '../../util/count.ts';
import { removing, type Changes } from '../edits/edit.ts';
import { editing } from '../edits/editing.ts';
import { doneIf, rewriteShell, type Kind } from '../kind.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';
import { withHost } from '../predict.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** A file in which the kubelet records what it has assigned to pods. */
export type KubeletState = 'cpu_manager_state' | 'memory_manager_state';

/** A kubelet that runs with this configuration, and whose node is Ready. Plan it with a rollback. */
export interface KubeletSettingsAction {
  readonly kind: 'kubelet-settings';
  readonly node: string;
  readonly path: string;
  readonly content: TextRef;
  /** The file as the plan saw it. If the host has another one, the action fails as drifted. */
  readonly was: { readonly sha256: string; readonly text: string };
  /** The kubelet starts with the new settings only without these files. */
  readonly states?: readonly KubeletState[];
}

const UNIT = 'kubelet.service';
const READY_SECONDS = 120;
const MOST_RESTARTS = 3;

const READY = '{range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end}';

/**
 * A kubelet that runs would write the files again.
 * Without them it starts with any policy, so they go before the settings change.
 */
export function withoutStates(states: readonly KubeletState[]): readonly string[] {
  return states.length === 0
    ? []
    : [
        KUBELET_DATA_SHELL,
        `systemctl stop ${UNIT}`,
        `rm -f ${states.map((name) => `"$kw_kubelet_data/${name}"`).join(' ')}; sync "$kw_kubelet_data"`,
      ];
}

/** Shell that waits until the function `is_ready` succeeds. It prints `words` if the kubelet does not get that far. */
export function awaitKubelet(words: string, seconds: number, mostRestarts: number): string {
  const functions = shellFile('actions/kinds/kubelet-ready.sh', { values: { MOST_RESTARTS: mostRestarts } });
  return `${functions}\n${command('kw_await_kubelet', String(seconds), words, 'is_ready')}`;
}

const RELOAD = 'systemctl daemon-reload';

/** The flags are in a file of kubewright that systemd reads. The configuration is a file of kubeadm. */
const ofDropIn = (path: string, line: string): readonly string[] => (path === KUBELET_DROP_IN ? [line] : []);

export const kubeletSettingsKind: Kind<KubeletSettingsAction> = {
  words: ({ node, states = [] }) =>
    `change the settings of ${node}'s kubelet${states.length === 0 ? '' : `, and remove its ${states.join(' and ')}`}`,
  effects: {
    overwrites: ({ path, content, was }) => [{ path, content: [content], before: was.text }],
    restarts: () => [UNIT],
  },
  details: ({ path, content, was }) => ({
    file: { path, mode: 'same mode', owner: 'same owner', content: [content], before: was.text },
    restarts: UNIT,
  }),
  probes: ({ path }) => [{ probe: 'file', path, text: true }],
  progress: ({ path, content }, reading) =>
    doneIf(reading.read(fileKey(path)), (value) => value.type === 'file' && value.sha256 === content.text),
  script: ({ node, path, content, was, states = [] }) => ({
    shell: [
      command('kw_expect', path, was.sha256),
      // The last heartbeat must come from the process that was started with the new file.
      `is_ready() {`,
      `  set -- $(${askAsKubelet(5, 'get', 'node', node, '-o', `jsonpath=${READY}`)} 2>/dev/null)`,
      '  [ "${1:-}" = True ] && ' +
        `[ "$(printf '%s\\n' "$begin" "\${2:-}" | sort | head -n 1)" = "$begin" ] && [ "$(kw_restarts)" = 0 ]`,
      `}`,
      `begin=$(date -u +%Y-%m-%dT%H:%M:%SZ)`,
      ...withoutStates(states),
      ...ofDropIn(path, command('kw_ledger', path, 'file', content.text)),
      rewriteShell(path, content),
      ...ofDropIn(path, RELOAD),
      `systemctl restart ${UNIT} || :`,
      awaitKubelet(`${node} did not become Ready with the new settings of its kubelet`, READY_SECONDS, MOST_RESTARTS),
    ].join('\n'),
    inputs: [content],
  }),
  predict: ({ path, content }, view) =>
    withHost(view, ({ files, units }) => {
      const now = files[path];
      const [mode, owner] = now?.type === 'file' ? [now.mode, now.owner] : ['600', 'root:root'];
      const unit = units[UNIT];
      return {
        files: { ...files, [path]: { type: 'file', sha256: content.text, sizeBytes: 0, mode, owner } },
        ...(unit !== undefined && {
          units: { ...units, [UNIT]: { ...unit, active: 'active', startedWith: STARTED_LATER } },
        }),
      };
    }),
};

/** The cluster lists these nodes as kubewright's own, with the addresses of their serving certificates. */
export interface KubeletAddressesAction {
  readonly kind: 'kubelet-addresses';
  /** By node. */
  readonly addresses: Readonly<Record<string, string>>;
  /** Nodes of kubewright that the cluster file lacks. They lose their addresses, and stay its own. */
  readonly former?: readonly string[];
  /** The entry for the workers that others may join. Null removes it. */
  readonly declared?: string | null;
  /** The unit that reads the list, if the cluster has it. */
  readonly approver?: string;
}

function entriesOf({ addresses, former = [], declared }: KubeletAddressesAction): Changes {
  const marks = [...Object.keys(addresses), ...former].map((node) => [ownEntry(node), 'true'] as const);
  const ofOthers = declared !== undefined && { [DECLARED_ENTRY]: declared };
  return { ...addresses, ...removing(former), ...Object.fromEntries(marks), ...ofOthers };
}

const listing = editing<KubeletAddressesAction>({
  effects: { restarts: ({ approver }) => (approver === undefined ? [] : [approver]) },
  goal: () => `${NODE_LIST} lists these nodes`,
  edits: (action) => [{ edit: 'entries', configMap: NODE_LIST, data: entriesOf(action), ifMissing: 'create' }],
});

export const kubeletAddressesKind: Kind<KubeletAddressesAction> = {
  words: ({ addresses }) =>
    `list ${count(Object.keys(addresses).length, 'node')} as kubewright's own, with the addresses of their kubelets`,
  ...listing,
  script: (action) => {
    // The approver looks rarely at requests that stay pending, and often after a start.
    const restart = action.approver === undefined ? [] : [command('systemctl', 'try-restart', action.approver)];
    return { shell: [listing.script(action).shell, ...restart].join('\n') };
  },
};
