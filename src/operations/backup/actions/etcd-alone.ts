import type { ClusterFacts } from '../../../facts/cluster-facts.ts';
import { ownEtcdKey } from '../../../facts/keys.ts';
import { ETCD_DATA, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { known } from '../../../plan/fact.ts';
import { toHostId } from '../../../plan/plan.ts';
import { command, quote } from '../../../shell/quote.ts';
import { STILL_CONTROL_PLANE } from '../../../shell/still-control-plane.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { doneIf, type Kind } from '../../../actions/kind.ts';
import { predictedNode, withHost } from '../../../actions/predict.ts';
import { EXISTING_CLUSTER } from '../../../model/etcd.ts';

/**
 * The etcd member on this machine is the only one of its cluster, with all data that it had.
 * The others are removed from the list, and can never take part again.
 */
export interface EtcdAloneAction {
  readonly kind: 'etcd-alone';
  readonly node: string;
  /** Nodes of the other members. */
  readonly others: readonly string[];
  /** Where a copy of the data before the change is kept. */
  readonly directory: string;
}

const MEMBER = `${ETCD_DATA}/member`;
const MANIFEST = manifestPath('etcd');
/** etcd reads its whole log at the start. */
const ALONE_SECONDS = 180;
/**
 * Writes of members that are gone may have reached watching clients. New writes must not get the same revisions,
 * because clients would then take old objects for new ones.
 * The members lose at most the writes of one heartbeat (100 ms) this way.
 */
const SKIPPED_REVISIONS = 100;
const KEY = Buffer.from('kubewright/recovered');

const OWN_SOCKET = ['--listen-client-urls=unix://client:1', '--listen-peer-urls=unix://peer:1'];
const ask = (...words: readonly string[]): string =>
  command(
    'etcdctl',
    '--endpoints=unix://client:1',
    timeFlag('--dial-timeout', 2),
    timeFlag('--command-timeout', 10),
    ...words,
  );

/** Prints the flags in a manifest of kubeadm, one a line. */
const FLAGS = command('sed', '-n', `s/^ *- *["']\\{0,1\\}\\(--[^"']*\\)["']\\{0,1\\} *$/\\1/p`, MANIFEST);

/**
 * Starts etcd once with `--force-new-cluster`, as a process of this script. No manifest ever has the flag. The process
 * has a network of its own, because etcd would otherwise talk to members that still run.
 * Its program and its other flags are those of the static pod.
 */
const FORCE = `systemctl start containerd
mkdir "$work/image"
ctr -n k8s.io images mount "$(sed -n 's/^ *image: *//p' ${MANIFEST} | head -n 1)" "$work/image" > /dev/null
cd "$work"; ${FLAGS} > flags
set --; while IFS= read -r flag; do set -- "$@" "$flag"; done < flags
unshare --net sh -c 'ip link set lo up; \
exec "$@"' sh "$work/image/usr/local/bin/etcd" "$@" --force-new-cluster ${command(...OWN_SOCKET)} > log 2>&1 &
etcd=$!
is_alone() {
  kill -0 "$etcd" 2>/dev/null || { tail -n 12 log; exit 1; }
  members=$(${ask('member', 'list')} 2>/dev/null) && [ "$(printf '%s\\n' "$members" | wc -l)" = 1 ]
}
kw_until ${ALONE_SECONDS} 'etcd to be the only member of its cluster' is_alone || { tail -n 12 log; exit 1; }
curl -fsS --noproxy '*' --unix-socket client:1 'http://localhost/v3/kv/put?[1-${SKIPPED_REVISIONS}]' \
-d '{"key":"${KEY.toString('base64')}"}' > /dev/null
${ask('del', KEY.toString())} > /dev/null
kill "$etcd"; wait "$etcd" 2> /dev/null || :
etcd=`;

/** The member restarts anyway. Without this flag, it would found an empty cluster if it lost its data later. */
const NEVER_FOUNDS = String.raw`if ! grep -q -e --initial-cluster-state= ${MANIFEST}; then
  sed 's|^\( *- \)--initial-cluster=.*|&\n\1${EXISTING_CLUSTER}|' ${MANIFEST} > "$KW_IN/new"
  kw_replace ${MANIFEST} 600 root:root
fi`;

/** The process and the files of this script are gone before the kubelet starts again. */
const TIDY = `mkdir -p /run/kubewright; work=$(mktemp -d /run/kubewright/etcd.XXXXXX); etcd=
kw_resume() {
  [ -z "$etcd" ] || { kill "$etcd" 2>/dev/null && wait "$etcd" 2> /dev/null || :; }
  cd /; [ ! -d "$work/image" ] || ctr -n k8s.io images unmount --rm "$work/image" > /dev/null || :
  rm -rf --one-file-system "$work" || :
  systemctl start kubelet
}`;

/** An earlier run that died may have made the copy already. */
const copyTo = (directory: string): string => `if [ ! -d ${quote(`${directory}/member`)} ]; then
  (umask 077; mkdir -p ${quote(directory)}); rm -rf ${quote(`${directory}/member.part`)}
  cp -a ${MEMBER} ${quote(`${directory}/member.part`)} || { rm -rf ${quote(`${directory}/member.part`)}; exit 1; }
  sync; mv ${quote(`${directory}/member.part`)} ${quote(`${directory}/member`)}
fi`;

export const etcdAloneKind: Kind<EtcdAloneAction> = {
  words: ({ node, others, directory }) =>
    `make the etcd member of ${node} the only one, without ${others.join(', ') || 'others'}, and keep a copy of its data in ${directory}`,
  details: ({ node, directory }) => ({
    command: `${command('cp', '-a', MEMBER, directory)}\netcd --force-new-cluster`,
    restarts: `the control plane of ${node}`,
  }),
  probes: () => [{ probe: 'own-etcd' }],
  progress: (_action, reading) =>
    doneIf(reading.read(ownEtcdKey), (value) => value.hasLeader && value.members.length === 1),
  lasts: () => ({ usualSeconds: 15, mostSeconds: ALONE_SECONDS }),
  script: ({ directory }) => ({
    shell: [STILL_CONTROL_PLANE, TIDY, 'kw_still', copyTo(directory), FORCE, NEVER_FOUNDS].join('\n'),
  }),
  predict: ({ node, others }, view) => {
    const { host } = withHost(view, ({ ownEtcd }) =>
      ownEtcd === undefined
        ? {}
        : { ownEtcd: { ...ownEtcd, hasLeader: true, members: [{ id: '', name: node, isLearner: false }] } },
    );
    return {
      host,
      cluster: known(
        view.cluster.state === 'known' ? { ...view.cluster.value, ...membersAfter(node) } : clusterAfter(node, others),
      ),
    };
  },
};

const membersAfter = (name: string): Pick<ClusterFacts, 'etcdMembers'> => ({
  etcdMembers: known([
    { id: '', name, peerURLs: [], clientURLs: [], isLearner: false, isHealthy: true, isLeader: true },
  ]),
});

/** The cluster that answers again, with the objects that later steps of the plan change. */
function clusterAfter(node: string, others: readonly string[]): ClusterFacts {
  const nodes = [node, ...others].map((name) => predictedNode(name, { isControlPlane: true }));
  return {
    via: toHostId(node),
    uid: '',
    version: '',
    nodes: Object.fromEntries(nodes.map((each) => [each.name, each])),
    configMaps: {},
    apiEndpoints: [],
    workloads: {},
    bootstrapTokens: [],
    ...membersAfter(node),
  };
}
