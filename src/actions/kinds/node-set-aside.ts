import { joinProbes } from '../../facts/join-state.ts';
import { CONTROL_PLANE_COMPONENTS, ETCD_DATA, KUBERNETES_DIR, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { Role } from '../../model/cluster.ts';
import { command, quote } from '../../shell/quote.ts';
import { ENCRYPTION_CONFIG, JOIN_MARK, RESTORE_MARK } from '../../shell/remote-paths.ts';
import { STILL_CONTROL_PLANE } from '../../shell/still-control-plane.ts';
import { count } from '../../util/count.ts';
import type { MeansKind } from '../kind.ts';
import { expectSpace } from './etcd-restored.ts';

/**
 * The node has stopped for good, because a backup replaces its cluster. The data of etcd, the keys and all files of
 * kubeadm are kept in a directory. The machine has the mark of an interrupted join,
 * so that the next action may clean it.
 */
export interface NodeSetAsideAction {
  readonly kind: 'node-set-aside';
  readonly node: string;
  readonly role: Role;
  readonly directory: string;
  /** `namespace/name` of pods that run here and that the backup does not know. */
  readonly unknownPods: readonly string[];
}

const MANIFESTS = CONTROL_PLANE_COMPONENTS.map(manifestPath);
/** In place of a backup's digest, because etcd has no data yet. */
export const SET_ASIDE = 'the old cluster is set aside';
const SHOWN = 10;

function podWords(pods: readonly string[]): string {
  if (pods.length === 0) return '';
  const more = pods.length > SHOWN ? ` and ${pods.length - SHOWN} more` : '';
  return `. ${count(pods.length, 'pod')} that the backup does not know ${pods.length === 1 ? 'ends' : 'end'}: ${pods.slice(0, SHOWN).join(', ')}${more}`;
}

/**
 * No other command may create an empty cluster here until the backup is restored.
 * The mark comes after etcd's data has gone, because with data it would mean that the restore has begun.
 */
const MARK = [
  command('kw_ledger', RESTORE_MARK, 'mark'),
  `printf %s ${quote(SET_ASIDE)} > ${RESTORE_MARK}; sync ${RESTORE_MARK}`,
];

export const nodeSetAsideKind: MeansKind<NodeSetAsideAction> = {
  words: ({ node, directory, unknownPods }) =>
    `stop everything on ${node}, and keep its data of etcd and its keys in ${directory}${podWords(unknownPods)}`,
  effects: { unguarded: 'only cures and restores have the action', interrupts: 'node' },
  details: ({ node, directory }) => ({
    command: [command('cp', '-a', KUBERNETES_DIR, directory), command('mv', `${ETCD_DATA}/member`, directory)].join(
      '\n',
    ),
    restarts: `all pods on ${node}`,
  }),
  probes: () => joinProbes,
  script: ({ role, directory }) => ({
    shell: [
      STILL_CONTROL_PLANE,
      `kept=${quote(directory)}; (umask 077; mkdir -p "$kept")`,
      expectSpace(directory),
      command('kw_ledger', JOIN_MARK, 'mark'),
      `: > ${JOIN_MARK}; sync ${JOIN_MARK}`,
      'kw_still',
      `[ -e "$kept/kubernetes" ] || [ ! -d ${KUBERNETES_DIR} ] || ` +
        `{ rm -rf "$kept/part"; cp -a ${KUBERNETES_DIR} "$kept/part"; sync; mv "$kept/part" "$kept/kubernetes"; }`,
      `[ -e "$kept/encryption.json" ] || [ ! -e ${ENCRYPTION_CONFIG} ] || ` +
        `cp -a ${ENCRYPTION_CONFIG} "$kept/encryption.json"`,
      // After a power failure, the kubelet would start an empty etcd from its manifest.
      `trap - EXIT; ${command('rm', '-f', ...MANIFESTS)}; sync`,
      // The backup may be older than the keys. Secrets in plain text could not be read with them.
      `sync; ${command('rm', '-f', ENCRYPTION_CONFIG)}`,
      `[ ! -d ${ETCD_DATA}/member ] || mv ${ETCD_DATA}/member "$kept/"`,
      'sync',
      ...(role === 'control-plane' ? MARK : []),
    ].join('\n'),
  }),
};
