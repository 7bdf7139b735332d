import { editing } from '../../../actions/edits/editing.ts';
import type { Kind, MeansKind } from '../../../actions/kind.ts';
import { TELL } from '../../../actions/kinds/node-pods-shell.ts';
import { askAsKubelet } from '../../../actions/kubelet-kubectl.ts';
import { withNode } from '../../../actions/predict.ts';
import type { NodeFact } from '../../../facts/cluster-facts.ts';
import { REBOOT_ANNOTATION, REBOOT_REASONS, REBOOTING } from '../../../facts/machine/reboot-state.ts';
import { command, quote } from '../../../shell/quote.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { OWN_WORDS } from '../../../util/own-words.ts';
import { ADMITTED } from '../../../actions/kinds/admitted-shell.ts';
import { MACHINE, type ScriptWrite } from '../../../actions/effects.ts';
import { annotation } from '../../../actions/writes/script-writes.ts';
import { coreRef } from '../../../facts/writes/api-write.ts';
import { named } from '../../../actions/writes/write-parts.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';

/** The machine reboots a moment after the script has ended, unless it has done so since the plan was made. */
export interface RebootAction {
  readonly kind: 'reboot';
  readonly bootId: string;
  /** Only if the system asks for it. The scripts of packages decide that while they are installed. */
  readonly isOptional?: true;
}

/** Time for the end of the script to reach the workstation. The reboot deletes it. */
export const REBOOT_DELAY_SECONDS = 3;
/** If systemd rejects the reboot, later runs must not wait for it. */
const REBOOT = `systemctl reboot || rm -f ${REBOOTING}`;

export const rebootKind: MeansKind<RebootAction> = {
  words: ({ isOptional }) => `reboot${isOptional === true ? ', if the system asks for it after the update' : ''}`,
  effects: { restarts: () => [MACHINE], interrupts: 'node' },
  details: () => ({ command: 'systemctl reboot', restarts: 'the machine' }),
  script: ({ bootId, isOptional }) => ({
    shell: [
      `[ "$(cat ${BOOT_ID})" = ${quote(bootId)} ] || { echo '${OWN_WORDS}the machine has rebooted already'; exit 0; }`,
      ...(isOptional === true
        ? [
            REBOOT_REASONS,
            `[ -n "$(kw_reboot_reasons)" ] || { echo '${OWN_WORDS}the system asks for no reboot'; exit 0; }`,
          ]
        : []),
      command(
        'systemd-run',
        '--quiet',
        '--collect',
        `--on-active=${REBOOT_DELAY_SECONDS}`,
        '--timer-property=AccuracySec=100ms',
        '/bin/sh',
        '-c',
        REBOOT,
      ),
      `: > ${REBOOTING}`,
    ].join('\n'),
  }),
};

/**
 * The kubelet of this boot reports that its node is Ready.
 * A Node object keeps the last state from before a reboot for some time.
 */
export interface KubeletBackAction {
  readonly kind: 'kubelet-back';
  readonly node: string;
  readonly deadlineSeconds: number;
}

const ready = (field: string): string => `{.status.conditions[?(@.type=="Ready")].${field}}`;
const STATUS = `jsonpath={.status.nodeInfo.bootID} ${ready('status')} ${ready('message')}`;

/**
 * After the reboot of the only control plane, most of the time passes before its API server answers.
 */
function backShell({ node, deadlineSeconds }: KubeletBackAction): string {
  const get = askAsKubelet(5, 'get', 'node', node, '-o', STATUS);
  return `${TELL}
is_back() {
  boot=$(cat ${BOOT_ID})
  seen=$(${get} 2> "$KW_IN/errors") || seen=
  case $seen in
    "$boot True"*) return 0 ;;
    "$boot "*) why="the kubelet to be Ready: $(printf '%s\\n' "\${seen#* * }" | head -n 1 | cut -c 1-200)" ;;
    '') why='an API server to answer' ;;
    *) why='the kubelet to report this boot' ;;
  esac
  unit=$(systemctl is-active kubelet.service) || why="kubelet.service, which is $unit"
  tell "$why"; return 1
}
kw_pause=2 kw_until ${deadlineSeconds} ${quote(`${node} to be Ready after its reboot`)} is_back || {
  { tail -n 1 "$KW_IN/errors"
    journalctl -b -u kubelet --no-pager -o cat -n 200 2>&1 | grep -E '^[EF][0-9]{4}' | tail -n 2; } | cut -c 1-500
  printf 'the last wait was for %s\\n' "$why"; exit 1
}`;
}

export const kubeletBackKind: MeansKind<KubeletBackAction> = {
  words: ({ node }) => `wait until the kubelet of this boot reports ${node} as Ready`,
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: command('kubectl', 'get', 'node', node) }),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: (action) => ({ shell: backShell(action) }),
};

/**
 * Writes or removes `REBOOT_ANNOTATION`. One script does it for all nodes, so a killed run leaves all of them or none.
 */
export interface RebootsNotedAction {
  readonly kind: 'reboots-noted';
  /** Without a boot ID, the annotation is removed. */
  readonly nodes: readonly { readonly node: string; readonly bootId?: string }[];
}

/** The node appends the time to each boot ID. */
const notesOf = ({ nodes }: RebootsNotedAction): readonly ScriptWrite[] =>
  nodes.map(({ node, bootId }) =>
    annotation(named(coreRef('Node', node)), REBOOT_ANNOTATION, bootId === undefined ? null : `${bootId} `, '"$now"'),
  );

export const rebootsNotedKind: MeansKind<RebootsNotedAction> = {
  words: ({ nodes }) =>
    `${nodes.some(({ bootId }) => bootId !== undefined) ? 'record the boot IDs of' : 'remove the boot IDs from'} ` +
    nameRanges(nodes.map(({ node }) => node)),
  effects: { writes: notesOf },
  details: () => ({}),
  lasts: ({ nodes }) => ({ mostSeconds: nodes.length }),
  script: (action) => ({
    shell: [ADMITTED, 'now=$(date +%s)', ...notesOf(action).map((note) => `admitted ${note.command}`)].join('\n'),
  }),
  predict: ({ nodes }, view) =>
    nodes.reduce((before, { node, bootId }) => withNode(before, node, (now) => withBootId(now, bootId)), view),
};

function withBootId(node: NodeFact, bootId: string | undefined): NodeFact {
  const { [REBOOT_ANNOTATION]: _earlier, ...others } = node.annotations;
  return { ...node, annotations: { ...others, ...(bootId !== undefined && { [REBOOT_ANNOTATION]: bootId }) } };
}

/** A node takes new pods or not, because a person has asked for that. No later run changes it. */
export interface NodeCordonAction {
  readonly kind: 'node-cordon';
  readonly node: string;
  readonly isCordoned: boolean;
}

export const nodeCordonKind: Kind<NodeCordonAction> = {
  words: ({ node, isCordoned }) => (isCordoned ? `keep new pods away from ${node}` : `let ${node} accept pods again`),
  ...editing({
    effects: {
      nodes: ({ node, isCordoned }) => [{ does: isCordoned ? 'closes' : 'opens', node }],
      cures: ({ isCordoned }) => (isCordoned ? [] : ['no-answer']),
    },
    goal: ({ node, isCordoned }) => `${node} ${isCordoned ? 'takes no' : 'takes'} new pods`,
    edits: ({ node, isCordoned }) => [{ edit: 'cordon', node, isCordoned }],
  }),
};
