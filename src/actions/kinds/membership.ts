import { clusterKey } from '../../facts/keys.ts';
import { NODE_LIST, ownEntry } from '../../facts/kubelet-addresses.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { FINALIZER_SECONDS } from '../deleting.ts';
import { removing, type Edit } from '../edits/edit.ts';
import { editing } from '../edits/editing.ts';
import { DRIFTED_EXIT, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { WEBHOOK_SECONDS } from './admitted-shell.ts';

/** Removes this node's etcd member through another member, and checks that it is gone. */
export interface MemberAbsentAction {
  readonly kind: 'member-absent';
  readonly node: string;
  /** `https://10.0.0.12:2380`. It identifies a member that never started and therefore has no name. */
  readonly peerURL: string;
  /**
   * The plan saw a member that never finished its join. If it has become a voter since, it stays, and the action fails.
   */
  readonly isUnstarted?: true;
}

/** No Node object of this name. */
export interface NodeAbsentAction {
  readonly kind: 'node-absent';
  readonly node: string;
  /** The node does not join again, so it then leaves the cluster's list of nodes. */
  readonly isForGood?: true;
}

const STILL_UNSTARTED = `voters=$(printf '%s\\n' "$members" | awk -F', ' '$2 == "started" && $6 == "false"')
[ -z "$(ids "$voters")" ] || { printf 'the etcd member at %s\\n' "$KW_URL"; exit ${DRIFTED_EXIT}; }`;

export const memberAbsentKind: Kind<MemberAbsentAction> = {
  words: ({ node }) => `remove the etcd member of ${node}`,
  effects: {
    nodes: ({ node, peerURL }) => [{ does: 'leaves', node, peerURL }],
    members: () => -1,
    disrupts: () => ['membership'],
  },
  details: () => ({ command: 'etcdctl member remove ID' }),
  progress: ({ node, peerURL }, reading) => {
    const fact = reading.read(
      clusterKey(
        `etcd members of ${node}`,
        ({ etcdMembers }) =>
          etcdMembers.state === 'known'
            ? etcdMembers.value.filter(({ name, peerURLs }) => name === node || peerURLs.includes(peerURL)).length
            : undefined,
        (count) => String(count ?? 'unknown'),
      ),
    );
    if (fact.state !== 'known' || fact.value === undefined) return 'unknown';
    return fact.value === 0 ? 'done' : 'absent';
  },
  script: ({ node, peerURL, isUnstarted }) => ({
    // `member list` prints ID, status, name, peer URLs, client URLs, learner.
    // If the list cannot be read, the script fails.
    shell: [
      `export KW_NODE=${quote(node)} KW_URL=${quote(peerURL)}`,
      `ids() { printf '%s\\n' "$1" | awk -F', ' '$3 == ENVIRON["KW_NODE"] || ` +
        `index("," $4 ",", "," ENVIRON["KW_URL"] ",") {print $1}'; }`,
      `members=$(${etcdctl('member', 'list')})`,
      ...(isUnstarted === true ? [STILL_UNSTARTED] : []),
      `for id in $(ids "$members"); do ${etcdctl('member', 'remove')} "$id"; done`,
      `members=$(${etcdctl('member', 'list')})`,
      `[ -z "$(ids "$members")" ] || { echo 'the member is still listed'; exit 1; }`,
    ].join('\n'),
  }),
  predict: ({ node, peerURL }, view) =>
    withCluster(view, ({ etcdMembers }) => ({
      etcdMembers:
        etcdMembers.state === 'known'
          ? {
              state: 'known',
              value: etcdMembers.value.filter(({ name, peerURLs }) => name !== node && !peerURLs.includes(peerURL)),
            }
          : etcdMembers,
    })),
};

export const registeredKey = (node: string) => clusterKey(`Node object ${node}`, ({ nodes }) => node in nodes, String);

const unlisting = (node: string): Edit => ({
  edit: 'entries',
  configMap: NODE_LIST,
  data: removing([node, ownEntry(node)]),
  ifMissing: 'skip',
});

export const nodeAbsentKind: Kind<NodeAbsentAction> = {
  words: ({ node }) => `delete the Node object of ${node}`,
  ...editing({
    effects: { nodes: ({ node }) => [{ does: 'leaves', node }] },
    goal: ({ node, isForGood }) => `${node} has no Node object${isForGood ? ', and is not listed' : ''}`,
    edits: ({ node, isForGood }) => [
      { edit: 'delete', kind: 'Node', names: [node] },
      ...(isForGood ? [unlisting(node)] : []),
    ],
    // A webhook for the deletion may have had its pod on the node.
    awaitsWebhooks: true,
  }),
  lasts: () => ({ mostSeconds: WEBHOOK_SECONDS + FINALIZER_SECONDS }),
  advice: () =>
    'if a finalizer keeps the Node, start its controller. If that software is gone, remove the finalizer with kubectl edit node. ' +
    'If a webhook does not answer, give its pod a node, or set its failurePolicy to Ignore',
};
