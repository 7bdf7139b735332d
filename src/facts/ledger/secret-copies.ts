import { KEPT_DIR, OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { ADMIN_CONF, KUBELET_CONF } from '../kubernetes-paths.ts';

/** A pattern of the shell, from Kubespray's `roles/etcd/handlers/backup.yml`. */
export const KUBESPRAY_BACKUPS = '/var/backups/etcd-????-??-??_??:??:??';

export const SECRET_COPIES_SHELL = shellFile('facts/ledger/secret-copies.sh', {
  values: { KEPT_DIR, SNAPSHOT_DIR, OLD_SNAPSHOT_DIR, KUBELET_CONF, ADMIN_CONF, KUBESPRAY_BACKUPS },
});

const PLACES = [
  `${KEPT_DIR}/(before-restore|etcd|damaged|way-back)-[\\w.:-]+`,
  SNAPSHOT_DIR,
  OLD_SNAPSHOT_DIR,
  KUBESPRAY_BACKUPS.replaceAll('?', '\\d'),
  '/(root|home/\\w[\\w.@-]*)/\\.kube/config',
];
const PLACE = new RegExp(`^(${PLACES.join('|')})$`);

/** Whether a path that a machine reports is one of those that the shell lists. No other is deleted as a copy. */
export const isSecretCopy = (path: string): boolean => PLACE.test(path);
