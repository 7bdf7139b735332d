import type { FileFact } from '../../facts/host-facts.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { CONTROL_PLANE_COMPONENTS, ETCD_DATA, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { Slot } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { BLOB_DIR, INIT_MARK, JOIN_MARK, RESTORE_MARK, STATE_DIR } from '../../shell/remote-paths.ts';
import { STILL_CONTROL_PLANE } from '../../shell/still-control-plane.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, DRIFTED_EXIT, inputName, type BlobRef, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import {
  askEtcd,
  KEEP_MEMBER_SHELL,
  memberFlags,
  openWorkShell,
  PLACE_DATA_SHELL,
  restoreSnapshotShell,
  startEtcdShell,
  type FirstMember,
} from './etcd-data-shell.ts';

/**
 * etcd's data directory holds the snapshot of a backup, for a cluster with this node as its only member.
 * Nodes, their pods and everything that expires is removed, so that no API server ever shows the machines of before.
 */
export interface EtcdRestoredAction extends FirstMember {
  readonly kind: 'etcd-restored';
  /** Digest of the backup's manifest. */
  readonly backup: string;
  /** The snapshot, compressed with gzip and encrypted with openssl. */
  readonly blob: BlobRef;
  /** Size of the snapshot itself. */
  readonly sizeBytes: number;
  readonly key: Slot<'text'>;
  /** Must be more than the cluster has written since the snapshot, because revisions must never go back. */
  readonly bumpRevisions: number;
  /** `namespace/name` of pods that stay, because no node runs them. */
  readonly waitingPods: readonly string[];
  /** Objects that replace those of the snapshot, or are added to them. */
  readonly entries?: readonly EtcdEntry[];
}

export interface EtcdEntry {
  readonly key: string;
  readonly base64: string;
}

/** The log of a new member, and room for it to work. */
const SPARE_KIB = 256 * 1024;

/**
 * Objects that belong to nodes or expire by themselves, by their names in etcd: nodes, leases of nodes and of leaders,
 * addresses of API servers, and events.
 */
const OF_MACHINES = ['minions', 'csinodes', 'leases', 'masterleases', 'peerserverleases', 'events'].map(
  (kind) => `/registry/${kind}/`,
);
const PODS = '/registry/pods/';
/** The byte after `/`, so this is the end of all keys that begin with `PODS`. */
const PODS_END = '/registry/pods0';

/** Ranges of keys without these pods. No letter of a name is smaller than `!`, so `NAME!` is right behind `NAME`. */
function rangesWithout(waiting: readonly string[]): readonly (readonly [string, string])[] {
  const kept = waiting.map((name) => `${PODS}${name}`).sort();
  return [PODS, ...kept.map((key) => `${key}!`)].map((start, index) => [start, kept[index] ?? PODS_END]);
}

/** etcd's default for `--max-txn-ops`. */
const RANGES_AT_ONCE = 128;

/** Each waiting pod adds a range. With one etcdctl for each, thousands would take longer than a step may. */
function deletePodsShell(waiting: readonly string[]): readonly string[] {
  // etcdctl reads quoted words as Go does, so no name can end its line.
  const requests = rangesWithout(waiting).map(
    (range) => `del --range ${range.map((key) => JSON.stringify(key)).join(' ')}`,
  );
  return Array.from({ length: Math.ceil(requests.length / RANGES_AT_ONCE) }, (_, index) => {
    const some = requests.slice(index * RANGES_AT_ONCE, (index + 1) * RANGES_AT_ONCE);
    // An empty line ends each of three lists: the conditions, the requests if they hold, and those if they do not.
    return `${command('printf', '%s\\n', '', ...some, '', '')} | ${askEtcd('txn')} > /dev/null`;
  });
}

function restoreShell(action: EtcdRestoredAction): readonly string[] {
  const member = [...memberFlags(action), '--initial-cluster-token', `restored-${action.backup.slice(0, 12)}`];
  const raised = ['--bump-revision', String(action.bumpRevisions), '--mark-compacted'];
  return [restoreSnapshotShell([...member, ...raised]), 'rm -f snapshot.db', startEtcdShell(member)];
}

export const etcdRestoredKind: Kind<EtcdRestoredAction> = {
  words: ({ node }) => `restore the snapshot of etcd on ${node}, without the nodes and pods of before`,
  effects: { unguarded: 'only cures and restores have the action' },
  details: ({ bumpRevisions, waitingPods, entries = [] }) => ({
    command: [
      command(
        'etcdutl',
        'snapshot',
        'restore',
        'SNAPSHOT',
        '--bump-revision',
        String(bumpRevisions),
        '--mark-compacted',
      ),
      ...OF_MACHINES.map((prefix) => command('etcdctl', 'del', '--prefix', prefix)),
      ...rangesWithout(waitingPods).map((range) => command('etcdctl', 'del', '--range', ...range)),
      ...entries.map(({ key }) => command('etcdctl', 'put', key)),
    ].join('\n'),
  }),
  probes: () => [{ probe: 'file', path: RESTORE_MARK, text: true }],
  progress: ({ backup }, reading) => doneIf(reading.read(restoredKey), (value) => value === backup),
  script: (action) => ({
    shell: [
      `[ ! -e ${ETCD_DATA}/member ] || { echo ${quote(`${ETCD_DATA} has data of etcd`)}; exit ${DRIFTED_EXIT}; }`,
      // Both marks are on the disk before etcd has data, so that a later run knows whose it is.
      `${command('kw_ledger', RESTORE_MARK, 'mark')}; ${command('kw_ledger', INIT_MARK, 'mark')}`,
      `printf %s ${action.backup} > ${RESTORE_MARK}; : > ${INIT_MARK}; sync ${RESTORE_MARK} ${INIT_MARK} ${STATE_DIR}`,
      openWorkShell(action),
      `free=$(df -Pk . | awk 'NR == 2 { print $4 }'); needed=${Math.ceil((2 * action.sizeBytes) / 1024) + SPARE_KIB}`,
      '[ "$free" -ge "$needed" ] || ' +
        `{ echo "${ETCD_DATA}: $((free / 1024)) MiB free, $((needed / 1024)) MiB needed"; exit 1; }`,
      `openssl enc -d -aes-256-ctr -pbkdf2 -pass "file:$KW_IN/${inputName(action.key)}" ` +
        `-in ${quote(`${BLOB_DIR}/${action.blob.sha256}`)} | gzip -dc > snapshot.db`,
      ...restoreShell(action),
      ...OF_MACHINES.map((prefix) => `${askEtcd('del', '--prefix', prefix)} > /dev/null`),
      ...deletePodsShell(action.waitingPods),
      ...(action.entries ?? []).map(
        ({ key, base64 }) =>
          `printf %s ${quote(base64)} | base64 -d > entry; ${askEtcd('put', key)} < entry > /dev/null`,
      ),
      PLACE_DATA_SHELL,
      command('rm', '-f', `${BLOB_DIR}/${action.blob.sha256}`),
    ].join('\n'),
    inputs: [action.key],
  }),
  blobs: ({ blob }) => [blob],
  predict: ({ backup }, view) =>
    withHost(view, ({ files }) => ({
      hasEtcdData: true,
      files: { ...files, [INIT_MARK]: markOf(''), [RESTORE_MARK]: markOf(backup) },
    })),
};

const markOf = (text: string): FileFact => ({
  type: 'file',
  sha256: sha256(text),
  sizeBytes: text.length,
  mode: '644',
  owner: 'root:root',
  text,
});

/** The backup whose data etcd has. Empty if it has none, or another one. */
const restoredKey = platformKey('restored backup', ({ files, hasEtcdData }) => {
  const mark = files[RESTORE_MARK];
  return hasEtcdData && mark?.type === 'file' ? (mark.text ?? '') : '';
});

/**
 * The control plane on this machine has stopped for good, because another member of etcd becomes the new cluster. The
 * data of its member and its manifests are kept in a directory.
 * The machine has the mark of an interrupted join, so the next `apply` cleans it and joins it again.
 */
export interface EtcdSetAsideAction {
  readonly kind: 'etcd-set-aside';
  readonly node: string;
  readonly directory: string;
}

const MANIFESTS = CONTROL_PLANE_COMPONENTS.map(manifestPath);
const hasDataKey = platformKey('data of an etcd member', ({ hasEtcdData }) => hasEtcdData);

/** The data is copied if etcd has a disk of its own. That must not run out of space halfway. */
export const expectSpace = (directory: string): string => `if [ -d ${ETCD_DATA}/member ] \
&& [ "$(stat -c %d ${ETCD_DATA}/member)" != "$(stat -c %d ${quote(directory)})" ]; then
  needed=$(du -sk ${ETCD_DATA}/member | cut -f1); free=$(df -Pk ${quote(directory)} | awk 'END { print $4 }')
  [ "$free" -gt "$needed" ] || { printf 'the data of etcd needs %s kB in %s, \
and %s kB are free\\n' "$needed" ${quote(directory)} "$free"; exit 1; }
fi`;

export const etcdSetAsideKind: Kind<EtcdSetAsideAction> = {
  words: ({ node, directory }) =>
    `stop the control plane of ${node}, and move the data of its etcd member to ${directory}`,
  effects: { unguarded: 'only cures and restores have the action' },
  details: ({ node, directory }) => ({
    command: command('mv', `${ETCD_DATA}/member`, directory),
    restarts: `the control plane of ${node}, which stops until it joins again`,
  }),
  probes: () => MANIFESTS.map((path) => ({ probe: 'file', path, text: false }) as const),
  progress: (_action, reading) => {
    const facts = [reading.read(hasDataKey), ...MANIFESTS.map((path) => reading.read(fileKey(path)))];
    if (facts.some(({ state }) => state !== 'known')) return 'unknown';
    return facts.every(
      (fact) => fact.state === 'known' && (typeof fact.value === 'object' ? fact.value.type === 'absent' : !fact.value),
    )
      ? 'done'
      : 'absent';
  },
  script: ({ directory }) => ({
    shell: [
      STILL_CONTROL_PLANE,
      `(umask 077; mkdir -p ${command(`${directory}/manifests`)})`,
      expectSpace(directory),
      // The mark comes first. If the run dies later, the machine is still known as one that may be cleaned.
      command('kw_ledger', JOIN_MARK, 'mark'),
      `: > ${JOIN_MARK}; sync ${JOIN_MARK}`,
      'kw_still',
      `for file in ${command(...MANIFESTS)}; do ` +
        `[ ! -e "$file" ] || mv -f "$file" ${command(`${directory}/manifests/`)}; done`,
      KEEP_MEMBER_SHELL,
      `[ ! -d ${ETCD_DATA}/member ] || { ${command('kw_keep_member', directory)}; rm -rf ${ETCD_DATA}/member; }`,
      'sync',
    ].join('\n'),
  }),
  predict: (_action, view) =>
    withHost(view, ({ files }) => ({
      hasEtcdData: false,
      files: { ...files, ...Object.fromEntries(MANIFESTS.map((path) => [path, { type: 'absent' }])) },
    })),
};
