import type { ClusterFacts } from '../../../facts/cluster-facts.ts';
import { ownEtcdKey } from '../../../facts/keys.ts';
import { ETCD_DATA, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { FORMER_IDS } from '../../../facts/decisions/replaced-etcd.ts';
import { READ_LOG } from '../../../facts/own-etcd/own-etcd.ts';
import { known } from '../../../plan/fact.ts';
import { toHostId } from '../../../plan/plan.ts';
import { command } from '../../../shell/quote.ts';
import { shellFile } from '../../../shell/shell-file.ts';
import { STILL_CONTROL_PLANE } from '../../../shell/still-control-plane.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { doneIf, type Kind } from '../../../actions/kind.ts';
import { predictedNode, withHost } from '../../../actions/predict.ts';
import { EXISTING_CLUSTER } from '../../../model/etcd.ts';
import { KEEP_MEMBER_SHELL, mountImageShell, WORK_DIR } from '../../../actions/kinds/etcd-data-shell.ts';
import { OWN_WARNING } from '../../../util/own-words.ts';

/**
 * The etcd member on this machine is the only one of its cluster, with all data that it had.
 * The others are removed from the list, and can never take part again.
 * If the action fails, the member's data is as before.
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
/** For a restored database, as etcd's guide to disaster recovery advises. Nothing shows how much it lacks. */
const RAISED_REVISIONS = 1_000_000_000;
/** A new file of the log has 64 MB, and etcd prepares the next one. */
const SPARE_KIBIBYTES = 192 * 1024;

const ASK = command(
  'etcdctl',
  '--endpoints=unix://client:1',
  timeFlag('--dial-timeout', 2),
  timeFlag('--command-timeout', 10),
);

/** Prints the flags in a manifest of kubeadm, one a line. */
const LIST_FLAGS = command('sed', '-n', `s/^ *- *["']\\{0,1\\}\\(--[^"']*\\)["']\\{0,1\\} *$/\\1/p`, MANIFEST);

const aloneShell = (directory: string): string =>
  shellFile('operations/backup/actions/etcd-alone.sh', {
    values: {
      MEMBER,
      MANIFEST,
      WORK_DIR,
      KEPT_COPY: directory,
      FORMER_IDS,
      OWN_WARNING,
      ALONE_SECONDS,
      SKIPPED_REVISIONS,
      RAISED_REVISIONS,
      SPARE_KIBIBYTES,
      EXISTING_CLUSTER,
    },
    shell: {
      FUNCTIONS: `${STILL_CONTROL_PLANE}\n${KEEP_MEMBER_SHELL}`,
      ASK: `${ASK} "$@"`,
      MOUNT_IMAGE: mountImageShell('"$image" "$work/image"'),
      LIST_FLAGS,
      READ_LOG,
    },
  });

export const etcdAloneKind: Kind<EtcdAloneAction> = {
  words: ({ node, others, directory }) =>
    `make the etcd member of ${node} the only one, without ${others.join(', ') || 'others'}, and keep a copy of its data in ${directory}`,
  effects: { unguarded: 'only cures and restores have the action' },
  details: ({ node, directory }) => ({
    command: `${command('cp', '-a', MEMBER, directory)}\netcd --force-new-cluster`,
    restarts: `the control plane of ${node}`,
  }),
  probes: () => [{ probe: 'own-etcd' }],
  progress: (_action, reading) =>
    doneIf(reading.read(ownEtcdKey), (value) => value.hasLeader && value.members.length === 1),
  lasts: () => ({ usualSeconds: 15, mostSeconds: 4 * ALONE_SECONDS }),
  script: ({ directory }) => ({ shell: aloneShell(directory) }),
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
