import { fileKey } from '../../facts/keys.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { command, quote } from '../../shell/quote.ts';
import { setMode } from '../../shell/set-mode.ts';
import type { Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { sha256 } from '../../util/sha256.ts';

/** `/var/lib/etcd` is a link to another folder, so kubeadm, backups and `reset` need no other path. */
export interface EtcdFolderAction {
  readonly kind: 'etcd-folder';
  readonly folder: string;
  /** The member of this node runs in that folder already. */
  readonly hasMember: boolean;
}

export const etcdFolderKind: Kind<EtcdFolderAction> = {
  words: ({ folder }) => `make ${ETCD_DATA} a link to ${folder}`,
  details: ({ folder }) => ({ command: command('ln', '-sT', folder, ETCD_DATA) }),
  probes: () => [{ probe: 'file', path: ETCD_DATA, text: false }],
  progress: ({ folder }, reading) => {
    const fact = reading.read(fileKey(ETCD_DATA));
    if (fact.state !== 'known') return 'unknown';
    return fact.value.type === 'link' && fact.value.target === folder ? 'done' : 'absent';
  },
  // `reset` empties the folder, and kubeadm joins only with an empty one.
  script: ({ folder, hasMember }) => ({
    shell: `kw_ground; folder=${quote(folder)}
mkdir -p "$folder"; rmdir "$folder/lost+found" 2> /dev/null || :
other=$(find "$folder/" -mindepth 1 -maxdepth 1${hasMember ? ' ! -name member' : ''} | head -n 1)
[ -z "$other" ] || { printf 'etcd needs a folder of its own. Move %s away\\n' "$other"; exit 1; }
${setMode(folder, '700')}
if [ -d ${ETCD_DATA} ] && [ ! -L ${ETCD_DATA} ]; then
  kw_ledger ${ETCD_DATA} tree ${sha256(folder)}
  rmdir ${ETCD_DATA} ||
    { echo '${ETCD_DATA} has a disk or files. Move them away, or leave out controlPlane.etcd.dataDir'; exit 1; }
fi
ln -sfT "$folder" ${ETCD_DATA}; sync "$(dirname ${ETCD_DATA})"`,
    inputs: [],
  }),
  predict: ({ folder, hasMember }, view) =>
    withHost(withFile(view, ETCD_DATA, { type: 'link', target: folder, targetSizeBytes: undefined }), () => ({
      hasEtcdData: hasMember,
    })),
};
