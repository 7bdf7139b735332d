import { ETCD_DATA, KUBERNETES_DIR, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { INIT_MARK, STATE_DIR } from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT } from '../kind.ts';

/** Replaces the mark of init with the output of a command. After a power cut, it has the old text or the new one. */
export const writeMarkShell = (print: string): string =>
  `${print} > "$KW_IN/new"; cp "$KW_IN/new" ${INIT_MARK}.new; sync ${INIT_MARK}.new
mv -f ${INIT_MARK}.new ${INIT_MARK}; sync ${STATE_DIR}`;

/** Writes files, and folders with all their content, through to the disk. It skips paths that do not exist. */
export const syncShell = (...paths: readonly string[]): string =>
  `set --; for path in ${paths.join(' ')}; do [ ! -e "$path" ] || set -- "$@" "$path"; done
[ "$#" = 0 ] || find -H "$@" \\( -type f -o -type d \\) -exec sync {} +`;

/** Certificates that kubeadm issues for one node. The peer certificate of etcd may be kubewright's. */
const ISSUED = [
  'apiserver',
  'apiserver-etcd-client',
  'apiserver-kubelet-client',
  'front-proxy-client',
  'etcd/server',
  'etcd/healthcheck-client',
].map((name) => `${PKI_DIR}/${name}`);
const KUBECONFIGS = ['admin', 'super-admin', 'kubelet', 'controller-manager', 'scheduler'].map(
  (name) => `${KUBERNETES_DIR}/${name}.conf`,
);
const PEER = `${PKI_DIR}/etcd/peer`;

/** What a founder removes before each `kubeadm init`. */
export const REISSUED_FILES: readonly string[] = [
  ...ISSUED.flatMap((pair) => [`${pair}.crt`, `${pair}.key`]),
  ...KUBECONFIGS,
];

/**
 * Shell that commits a founder: no later run deletes its data. It can run again.
 * kubeadm keeps the files of an earlier attempt, and fails if they are cut off or lack a name that the file has gained.
 * So they go. Meanwhile, a kubelet would create the missing kubeconfig of a static pod as an empty file.
 */
export const COMMIT_FOUNDER_SHELL = `grep -qsxE 'prepared|started' ${INIT_MARK} && [ -d ${ETCD_DATA}/member ] ||
  { echo 'the machine is no longer prepared for this cluster'; exit ${DRIFTED_EXIT}; }
${writeMarkShell(`sed '1s/.*/started/' ${INIT_MARK}`)}
systemctl stop kubelet.service
rm -f ${REISSUED_FILES.join(' ')} /var/lib/kubelet/pki/kubelet-client-*.pem
[ -s ${PEER}.crt ] && [ -s ${PEER}.key ] || rm -f ${PEER}.crt ${PEER}.key`;

/** Shell that fails if the member of this machine may have run. */
export const EXPECT_UNSTARTED_SHELL = `[ ! -s ${INIT_MARK} ] || grep -qx prepared ${INIT_MARK} ||
  { echo 'the control plane has started since the plan was made'; exit ${DRIFTED_EXIT}; }`;
