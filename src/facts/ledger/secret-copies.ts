import { command, quote } from '../../shell/quote.ts';
import { KEPT_DIR, OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { ADMIN_CONF, KUBELET_CONF } from '../kubernetes-paths.ts';

/** A pattern of the shell, from Kubespray's `roles/etcd/handlers/backup.yml`. */
export const KUBESPRAY_BACKUPS = '/var/backups/etcd-????-??-??_??:??:??';

export const SECRET_COPIES_SHELL = shellFile('facts/ledger/secret-copies.sh', {
  values: { KEPT_DIR, SNAPSHOT_DIR, OLD_SNAPSHOT_DIR, KUBELET_CONF, ADMIN_CONF, KUBESPRAY_BACKUPS },
});

export const SNAPSHOT_FOLDERS: readonly string[] = [SNAPSHOT_DIR, OLD_SNAPSHOT_DIR];

const PLACES = [
  `${KEPT_DIR}/(before-restore|etcd|damaged|way-back)-[\\w.:-]+`,
  ...SNAPSHOT_FOLDERS,
  KUBESPRAY_BACKUPS.replaceAll('?', '\\d'),
  '/(root|home/\\w[\\w.@-]*)/\\.kube/config',
];
const PLACE = new RegExp(`^(${PLACES.join('|')})$`);

/** Whether a path that a machine reports is one of those that the shell lists. No other is deleted as a copy. */
export const isSecretCopy = (path: string): boolean => PLACE.test(path);

/**
 * Shell that deletes a copy. A folder that is a mount point stays, without its content. Behind a link, only our
 * snapshots go, which all have their keys next to them. Those on a file server may belong to other control planes.
 */
export function deletingCopy(path: string): string {
  const whole = `${command('rm', '-rf', '--', path)} 2> /dev/null || ${command('find', path, '-mindepth', '1', '-delete')}`;
  if (!SNAPSHOT_FOLDERS.includes(path)) return whole;
  const folder = quote(path);
  return `if ! df -l ${folder} > /dev/null 2>&1; then :
elif [ -L ${folder} ]; then
  for keys in ${folder}/*.pki.tar; do
    name=\${keys%.pki.tar}; rm -f "$name.db" "$name.encryption.json" "$name.seen" "$keys"
  done
  rm -f ${folder}/new.db ${folder}/new.db.part ${folder}/new.json ${folder}/new.tar ${folder}/last.json
else ${whole}
fi`;
}
