import { ETCD_DATA, manifestPath } from '../../facts/kubernetes-paths.ts';
import { etcdctlAt, kubectl } from '../../shell/kubectl.ts';
import { command, type Word } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { STILL_CONTROL_PLANE } from '../../shell/still-control-plane.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { expectSpace } from './etcd-restored.ts';
import { DAMAGED_DIR, SET_ASIDE_SHELL } from './files-recreated.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { NETWORKS } from './node-stopped.ts';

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
      FUNCTIONS: [STILL_CONTROL_PLANE, SET_ASIDE_SHELL, JOINING, STATIC_POD_SHELL].join('\n'),
      LIST_MEMBERS: others('list'),
      EXPECT_SPACE: expectSpace(DAMAGED_DIR.replace(/\/[^/]*$/, '')),
      ADD_LEARNER: others('add', node, '--learner', `--peer-urls=${peerURL}`),
      PROMOTE: others('promote'),
    },
  });
}

export const memberRebuiltKind: MeansKind<MemberRebuiltAction> = {
  words: ({ node }) => `move the data of etcd on ${node} aside, and add a new member`,
  details: ({ node, peerURL }) => ({
    command: [
      `mv ${ETCD_DATA}/member ${DAMAGED_DIR}-TIME`,
      command('etcdctl', 'member', 'add', node, '--learner', `--peer-urls=${peerURL}`),
    ].join('\n'),
    restarts: 'the control plane',
  }),
  disrupts: () => ['membership'],
  addsEtcdMember: true,
  lasts: () => ({ usualSeconds: 15, mostSeconds: ADD_SECONDS + CATCH_UP_SECONDS }),
  script: (action) => ({ shell: memberShell(action) }),
};

/** The kubelet's checkpoints. Its settings, its certificates and the volumes of its pods stay. */
const OF_KUBELET = `${KUBELET_DATA_SHELL}
systemctl stop kubelet.service
kw_set_aside "$kw_kubelet_data"/*_state /var/lib/kubelet/device-plugins/kubelet_internal_checkpoint`;

/**
 * Volumes are mounted only inside containers, and end with them. The data is renamed and not copied, because it is
 * large. A rename does not cross a mount. Only the copy of an earlier rebuild is deleted.
 * The networks of the pods go with their addresses, or a new pod would get an address that still answers.
 */
const OF_CONTAINERD = `root=$(containerd config dump | sed -n "s/^root = ['\\"]\\(.*\\)['\\"]$/\\1/p")
[ -d "$root" ] || { echo 'containerd does not name its data folder'; exit 1; }
[ ! -S /run/docker.sock ] || { echo 'Docker runs on this node, and may share the data of containerd'; exit 1; }
aside=$root/kubewright-damaged
if grep -qF " $aside/" /proc/self/mounts; then echo "something is mounted below $aside"; exit 1; fi
systemctl stop kubelet.service containerd.service
${NETWORKS}
networks=$(kw_networks)
for p in /proc/[0-9]*; do
  grep -qs kubepods "$p/cgroup" || grep -qsa 'containerd-shim.*k8s\\.io' "$p/cmdline" || continue
  kill -KILL "\${p##*/}" 2> /dev/null || :
done
kw_unmount /run/containerd; kw_remove_networks $networks
rm -rf --one-file-system "$aside" /run/containerd/io.containerd.*; mkdir -m 700 "$aside"
for part in "$root"/io.containerd.*; do [ ! -e "$part" ] || mv -T "$part" "$aside/\${part##*/}"; done
rm -f /var/lib/cni/networks/*/[0-9a-f]*; sync -f "$root"`;

export const stateSetAsideKind: MeansKind<StateSetAsideAction> = {
  words: ({ node, of }) => `move the state of ${of} on ${node} aside`,
  details: ({ of }) => ({ restarts: of === 'kubelet' ? 'kubelet.service' : 'all pods' }),
  disrupts: ({ of }) => (of === 'containerd' ? ['runtime'] : []),
  script: ({ of }) => ({ shell: of === 'kubelet' ? `${SET_ASIDE_SHELL}\n${OF_KUBELET}` : OF_CONTAINERD }),
};

const tryDrain = (node: string, timeout: Word): string =>
  kubectl('drain', node, '--dry-run=server', '--ignore-daemonsets', '--delete-emptydir-data', '--force', timeout);

const BUDGET_SECONDS = 20;

export const budgetsAskedKind: MeansKind<BudgetsAskedAction> = {
  words: ({ node }) => `ask the disruption budgets whether the pods of ${node} may end`,
  details: ({ node }) => ({ command: tryDrain(node, `--timeout=${BUDGET_SECONDS}s`) }),
  advice: ({ node }) => `add a replica or change the budget. To end the pods anyway, add --allow blocked-drain=${node}`,
  onlyWaits: true,
  script: ({ node }) => ({ shell: tryDrain(node, timeFlag('--timeout', BUDGET_SECONDS)) }),
};
