import { DRIFTED_EXIT, inputsOf, type Kind, type MeansKind } from '../../../actions/kind.ts';
import { withCluster, withFile } from '../../../actions/predict.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { clusterKey, fileKey } from '../../../facts/keys.ts';
import { ETCD_DATA, MANIFESTS_DIR } from '../../../facts/kubernetes-paths.ts';
import type { View } from '../../../facts/snapshot.ts';
import { known, type Reading } from '../../../plan/fact.ts';
import type { Content } from '../../../plan/plan.ts';
import { ADOPTION_DIR, ETCD_MOVE_MARK } from '../../../shell/adoption-paths.ts';
import { learnerProgressShell, takeLeadShell } from '../../../shell/etcd-shell.ts';
import { etcdctlAt } from '../../../shell/kubectl.ts';
import { command, quote } from '../../../shell/quote.ts';
import { limit } from '../../../shell/time-limit.ts';
import { ETCD_DRAFT, ETCD_MANIFEST, ETCD_POD_SHELL, etcdManifestShell } from './etcd-pod-shell.ts';
import { shellFile } from '../../../shell/shell-file.ts';

// A learner has no vote, so nothing is lost if it goes. An interrupted one therefore never continues: its data may be
// half written. The mark is on the disk before the learner exists, and goes after everything else.
// Only with the mark does a script delete data.

interface NewMember {
  readonly node: string;
  readonly peerURL: string;
  /** Client URLs of voters. */
  readonly servers: readonly string[];
}

/**
 * A running control plane has a new etcd member that votes. It starts as a learner.
 * If it does not catch up, the action removes it again.
 */
export interface EtcdJoinedAction extends NewMember {
  readonly kind: 'etcd-joined';
  /** It has the version of the running members, or a later patch. */
  readonly image: string;
  readonly config: Content;
}

/** Nothing is left of an `etcd-joined` that was interrupted before its member got a vote. */
export interface EtcdLearnerAbsentAction extends NewMember {
  readonly kind: 'etcd-learner-absent';
}

/** etcd accepts a member only after all others have been connected for 5 s. */
const ADD_SECONDS = 60;
/** The learner copies the whole database. */
const CATCH_UP_SECONDS = 600;
const POD_SECONDS = 180;
const CONNECT_SECONDS = 5;

/**
 * `look` sets `$members`, and `$mine` and `$id` for the member of this node.
 * The list has ID, status, name, peer URLs, client URLs and whether it is a learner.
 */
const membersShell = ({ peerURL, servers }: NewMember): string => `${ETCD_POD_SHELL}
export KW_URL=${quote(peerURL)}
ask() { ${etcdctlAt(servers)} "$@"; }
look() {
  members=$(ask member list) || return 1
  mine=$(printf '%s\\n' "$members" | awk -F', ' '$4 == ENVIRON["KW_URL"]'); id=\${mine%%,*}
}
votes() { [ "\${mine##*, }" = false ]; }
give_up() {
  look
  if votes; then echo 'the member has a vote by now, so it stays'; exit ${DRIFTED_EXIT}; fi
  [ -z "$id" ] || ask member remove "$id" > /dev/null
  rm -f ${ETCD_MANIFEST} ${ETCD_DRAFT}; sync ${MANIFESTS_DIR}
  kw_until ${POD_SECONDS} 'the pod of etcd to end' has_ended
  rm -rf ${ETCD_DATA}/member; [ ! -d ${ETCD_DATA} ] || sync ${ETCD_DATA}
  rm -f ${ETCD_MOVE_MARK}; sync ${ADOPTION_DIR}
}`;

/** A learner needs only the leader. A firewall between two new members would show when the old ones are gone. */
const REACHES_PEERS = `for url in $(printf '%s\\n' "$members" | awk -F', ' '{ sub(/,.*/, "", $4); print $4 }'); do
  peer=\${url#*//}
  timeout ${limit(CONNECT_SECONDS)} bash -c 'exec 3<> "/dev/tcp/$0/$1"' "\${peer%:*}" "\${peer##*:}" 2> /dev/null \
|| { printf 'this node cannot reach the etcd member at %s. Open that port for it\\n' "$url"; exit 1; }
done`;

/** A new member must name all members, and itself. The names come from etcd, so only plain ones reach the manifest. */
const PLACE_MANIFEST = `place_manifest() {
  KW_ALL=$(printf '%s\\n' "$members" | awk -F', ' '{
    name = $4 == ENVIRON["KW_URL"] ? ENVIRON["KW_NODE"] : $3 ~ /^[A-Za-z0-9._-]+$/ && $3 != ENVIRON["KW_NODE"] ? $3 : $1
    for (i = split($4, urls, ","); i > 0; i--) printf "%s%s=%s", n++ ? "," : "", name, urls[i]
  }') awk 'at = index($0, "- --initial-cluster=") { print substr($0, 1, at + 19) ENVIRON["KW_ALL"]; \
next } { print }' "$KW_IN/first" > "$KW_IN/new"
  keep_draft; mv -fT ${ETCD_DRAFT} ${ETCD_MANIFEST}; sync ${MANIFESTS_DIR}
}`;

function joinShell(action: EtcdJoinedAction): string {
  const { node, peerURL, image, config } = action;
  return shellFile('operations/adopt/actions/etcd-joined.sh', {
    values: {
      NODE: node,
      ETCD_DATA,
      ETCD_MANIFEST,
      DRIFTED_EXIT,
      ETCD_MOVE_MARK,
      ADOPTION_DIR,
      ADD_SECONDS,
      CATCH_UP_SECONDS,
      POD_SECONDS,
      PEER_URL: peerURL,
    },
    shell: {
      MEMBER_FUNCTIONS: membersShell(action),
      PLACE_MANIFEST,
      LEARNER_PROGRESS: learnerProgressShell(ETCD_DATA),
      WRITE_MANIFEST: etcdManifestShell(config, image),
      REACHES_PEERS,
    },
  });
}

const isVoterAt = (peerURL: string, { peerURLs, isLearner }: EtcdMemberFact): boolean =>
  peerURLs.includes(peerURL) && !isLearner;

/** Undefined if etcd has not answered. */
function hasVote(peerURL: string, reading: Reading<View>): boolean | undefined {
  const key = clusterKey(
    `etcd has a voter at ${peerURL}`,
    ({ etcdMembers }) =>
      etcdMembers.state === 'known' ? etcdMembers.value.some((member) => isVoterAt(peerURL, member)) : undefined,
    (has) => String(has ?? 'unknown'),
  );
  const fact = reading.read(key);
  return fact.state === 'known' ? fact.value : undefined;
}

const withMember = (view: View, peerURL: string, own: readonly EtcdMemberFact[]): View =>
  withCluster(view, ({ etcdMembers }) =>
    etcdMembers.state === 'known'
      ? { etcdMembers: known([...etcdMembers.value.filter(({ peerURLs }) => !peerURLs.includes(peerURL)), ...own]) }
      : {},
  );

export const etcdJoinedKind: Kind<EtcdJoinedAction> = {
  words: ({ node }) => `add an etcd member on ${node} as a learner, and give it a vote when it has caught up`,
  effects: {
    overwrites: () => [{ path: ETCD_MANIFEST }],
    members: () => 1,
    disrupts: () => ['membership'],
  },
  details: ({ node, peerURL, image, config }) => ({
    command: [
      command('etcdctl', 'member', 'add', node, '--learner', `--peer-urls=${peerURL}`),
      `kubeadm init phase etcd local --config kubeadm.yaml   # with ${image}`,
      'etcdctl member promote ID',
    ].join('\n'),
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  progress: ({ peerURL }, reading) => {
    const votes = hasVote(peerURL, reading);
    if (votes === undefined) return 'unknown';
    return votes ? 'done' : 'absent';
  },
  lasts: () => ({ followsProgress: true }),
  script: (action) => ({ shell: joinShell(action), inputs: inputsOf(action.config) }),
  predict: ({ node, peerURL }, view) =>
    withMember(withFile(view, ETCD_MANIFEST, { type: 'later', after: 'kubeadm' }), peerURL, [
      {
        id: 'known after the step',
        name: node,
        peerURLs: [peerURL],
        clientURLs: [],
        isLearner: false,
        isHealthy: true,
        isLeader: false,
      },
    ]),
};

export const etcdLearnerAbsentKind: Kind<EtcdLearnerAbsentAction> = {
  words: ({ node }) => `remove the etcd learner that an interrupted run has left on ${node}, with its data`,
  effects: { disrupts: () => ['membership'] },
  details: () => ({ command: `etcdctl member remove ID\nrm -rf ${ETCD_MANIFEST} ${ETCD_DATA}/member` }),
  probes: () => [{ probe: 'file', path: ETCD_MOVE_MARK, text: false }],
  progress: ({ peerURL }, reading) => {
    const [mark, votes] = [reading.read(fileKey(ETCD_MOVE_MARK)), hasVote(peerURL, reading)];
    if (mark.state !== 'known' || votes === undefined) return 'unknown';
    return votes || mark.value.type === 'absent' ? 'done' : 'absent';
  },
  lasts: () => ({ mostSeconds: POD_SECONDS }),
  script: (action) => ({ shell: `[ -e ${ETCD_MOVE_MARK} ] || exit 0\n${membersShell(action)}\ngive_up` }),
  predict: ({ peerURL }, view) =>
    withMember(
      withFile(withFile(view, ETCD_MANIFEST, { type: 'absent' }), ETCD_MOVE_MARK, { type: 'absent' }),
      peerURL,
      [],
    ),
};

/**
 * A member on a machine that runs no scripts does not lead etcd.
 * Otherwise all writes would wait for an election when it is removed.
 */
export interface EtcdLeadTakenAction {
  readonly kind: 'etcd-lead-taken';
  /** The ID of that member, in hexadecimal. */
  readonly member: string;
  /** Its client URL. */
  readonly server: string;
}

export const etcdLeadTakenKind: MeansKind<EtcdLeadTakenAction> = {
  words: ({ server }) => `take over the leadership of etcd, if ${server} has it`,
  effects: 'none',
  details: () => ({ command: 'etcdctl move-leader ID' }),
  script: ({ member, server }) => ({ shell: takeLeadShell(member, server) }),
};
