import { ETCD_DATA, manifestPath } from '../../facts/kubernetes-paths.ts';
import { learnerProgressShell } from '../../shell/etcd-shell.ts';
import { etcdctlAt, kubectl } from '../../shell/kubectl.ts';
import { command, quote, type Word } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { STILL_CONTROL_PLANE } from '../../shell/still-control-plane.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { expectSpace } from './etcd-restored.ts';
import { DAMAGED_DIR, SET_ASIDE_SHELL } from './files-recreated.ts';
import { EVICTION_SHELL } from '../../shell/eviction-shell.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { NETWORKS } from './node-stopped.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';

/** Gives a control plane a new etcd member, with the data of the others. An earlier step removes the old one. */
export interface MemberRebuiltAction {
  readonly kind: 'member-rebuilt';
  readonly node: string;
  readonly peerURL: string;
  /** Client URLs of the other members. */
  readonly servers: readonly string[];
}

/** Takes from the kubelet or from containerd what it remembers. `node-started` follows. */
export interface StateSetAsideAction {
  readonly kind: 'state-set-aside';
  readonly node: string;
  readonly of: 'kubelet' | 'containerd';
}

/** The disruption budgets let every pod of a node end. It ends none. */
export interface BudgetsAskedAction {
  readonly kind: 'budgets-asked';
  readonly node: string;
}

/** etcd takes a member only if the others have been connected for five seconds. */
const ADD_SECONDS = 60;
/** The leader sends its whole database. */
const CATCH_UP_SECONDS = 600;
const MANIFEST = manifestPath('etcd');

/** The manifest of the first control plane would start a new cluster, so it changes before the data goes. */
const JOINING = `joining() {
  sed -e '/^ *- --initial-cluster-state=/d' \\
    -e "s|^\\( *- \\)--initial-cluster=.*|\\1--initial-cluster=$1\\n\\1--initial-cluster-state=existing|" \\
    ${MANIFEST} > "$KW_IN/new"
  grep -q -e --initial-cluster-state=existing "$KW_IN/new" || { echo '${MANIFEST} has no --initial-cluster'; exit 1; }
  kw_replace ${MANIFEST} 600 root:root; sync ${MANIFEST}
}`;

function memberShell({ node, peerURL, servers }: MemberRebuiltAction): string {
  const others = (...words: readonly string[]): string => etcdctlAt(servers, 'member', ...words);
  return shellFile('actions/kinds/member-rebuilt.sh', {
    values: { NODE: node, PEER_URL: peerURL, ETCD_DATA, MANIFEST, ADD_SECONDS, CATCH_UP_SECONDS },
    shell: {
      FUNCTIONS: [
        STILL_CONTROL_PLANE,
        SET_ASIDE_SHELL,
        JOINING,
        STATIC_POD_SHELL,
        learnerProgressShell(ETCD_DATA),
      ].join('\n'),
      LIST_MEMBERS: others('list'),
      EXPECT_SPACE: expectSpace(DAMAGED_DIR.replace(/\/[^/]*$/, '')),
      ADD_LEARNER: others('add', node, '--learner', `--peer-urls=${peerURL}`),
      PROMOTE: others('promote'),
    },
  });
}

export const memberRebuiltKind: MeansKind<MemberRebuiltAction> = {
  words: ({ node }) => `move the data of etcd on ${node} aside, and add a new member`,
  effects: {
    unguarded: 'only cures and restores have the action',
    disrupts: () => ['membership'],
    members: () => 1,
  },
  details: ({ node, peerURL }) => ({
    command: [
      `mv ${ETCD_DATA}/member ${DAMAGED_DIR}-TIME`,
      command('etcdctl', 'member', 'add', node, '--learner', `--peer-urls=${peerURL}`),
    ].join('\n'),
    restarts: 'the control plane',
  }),
  lasts: () => ({ usualSeconds: 15, followsProgress: true }),
  script: (action) => ({ shell: memberShell(action) }),
};

/** A kubelet that fails repeats its error every few seconds. */
const ERROR_SECONDS = 600;

/**
 * Checkpoints record the CPUs, memory and devices of running pods, so intact ones stay. One is damaged if it is cut
 * off, or if the kubelet has rejected its present content. That of the device plugins never stops the kubelet.
 */
const OF_KUBELET = `${SET_ASIDE_SHELL}
${KUBELET_DATA_SHELL}
is_damaged() {
  case $(tr -d '\\000' < "$1") in '{'*'}') ;; *) return 0 ;; esac
  since=$(($(date +%s) - ${ERROR_SECONDS})); written=$(stat -c %Y "$1"); [ "$written" -lt "$since" ] || since=$written
  journalctl --no-pager -q -o cat -u kubelet.service --since="@$since" |
    grep -qE "(delete .* checkpoint file .*/|failed to get checkpoint )\${1##*/}"
}
systemctl stop kubelet.service
for file in "$kw_kubelet_data"/*_state; do
  if [ -f "$file" ] && is_damaged "$file"; then kw_set_aside "$file"; fi
done`;

/** The default of Kubernetes. A node whose containerd is broken cannot tell the periods of its pods. */
const GRACE_SECONDS = 30;

const containerdShell = (): string =>
  shellFile('actions/kinds/containerd-set-aside.sh', {
    values: { GRACE_SECONDS },
    shell: { NETWORKS, EVICTION_SHELL },
  });

export const stateSetAsideKind: MeansKind<StateSetAsideAction> = {
  words: ({ node, of }) => `move the state of ${of} on ${node} aside`,
  effects: {
    unguarded: 'only cures and restores have the action',
    restarts: ({ of }) => [NODE_SERVICES.kubelet, ...(of === 'containerd' ? [NODE_SERVICES.containerd] : [])],
    disrupts: ({ of }) => (of === 'containerd' ? ['runtime'] : []),
  },
  details: ({ of }) => ({ restarts: of === 'kubelet' ? 'kubelet.service' : 'all pods' }),
  script: ({ of }) => ({ shell: of === 'kubelet' ? OF_KUBELET : containerdShell() }),
};

const tryDrain = (node: string, timeout: Word): string =>
  kubectl('drain', node, '--dry-run=server', '--ignore-daemonsets', '--delete-emptydir-data', '--force', timeout);

const BUDGET_SECONDS = 20;

/** Lines of `NAMESPACE NAME ALLOWED ,SELECTOR`. A budget without a selector has no healthy pods, and so no line. */
const BUDGETS = [
  'go-template={{range .items}}{{if .status.currentHealthy}}',
  '{{.metadata.namespace}} {{.metadata.name}} {{.status.disruptionsAllowed}} ',
  '{{range $key, $value := .spec.selector.matchLabels}},{{$key}}={{$value}}{{end}}',
  '{{range .spec.selector.matchExpressions}},{{if eq .operator "DoesNotExist"}}!{{end}}{{.key}}',
  '{{if .values}} {{if eq .operator "NotIn"}}not{{end}}in ',
  '({{range $index, $value := .values}}{{if $index}},{{end}}{{$value}}{{end}}){{end}}{{end}}',
  '{{"\\n"}}{{end}}{{end}}',
].join('');

/** The namespace of each pod that a budget counts as healthy. */
const READY_PODS = [
  'go-template={{range $pod := .items}}{{if not .metadata.deletionTimestamp}}{{range .status.conditions}}',
  '{{if and (eq .type "Ready") (eq .status "True")}}{{$pod.metadata.namespace}} {{end}}{{end}}{{end}}{{end}}',
].join('');

/** A dry run takes nothing from a budget, so it judges each pod as if it were the only one that ends. */
function countShell(node: string): string {
  const request = timeFlag('--request-timeout', BUDGET_SECONDS);
  const ready = kubectl('get', 'pods', request, '--field-selector', `spec.nodeName=${node}`, '-o', READY_PODS);
  return `ready() { ${ready} "$@"; }
spaces=$(ready -A); budgets=$(${kubectl('get', 'poddisruptionbudgets', '-A', request, '-o', BUDGETS)})
[ -z "$budgets" ] || printf '%s\\n' "$budgets" | while read -r space budget allowed selector; do
  case " $spaces" in *" $space "*) ;; *) continue ;; esac
  pods=$(ready -n "$space" --selector="\${selector#,}"); set -- $pods
  [ $# -gt "$allowed" ] || continue
  printf 'the disruption budget %s lets %s of its ready pods end, and %s has %s\\n' \\
    "$space/$budget" "$allowed" ${quote(node)} $#
  exit 1
done`;
}

export const budgetsAskedKind: MeansKind<BudgetsAskedAction> = {
  words: ({ node }) => `ask the disruption budgets whether the pods of ${node} may end`,
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: tryDrain(node, `--timeout=${BUDGET_SECONDS}s`) }),
  advice: ({ node }) => `add a replica or change the budget. To end the pods anyway, add --allow blocked-drain=${node}`,
  script: ({ node }) => ({ shell: `${tryDrain(node, timeFlag('--timeout', BUDGET_SECONDS))}\n${countShell(node)}` }),
};
