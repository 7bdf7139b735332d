import { fileKey } from '../../../facts/keys.ts';
import {
  ADMIN_CONF,
  ETCD_DATA,
  KUBELET_CONFIG,
  KUBERNETES_DIR,
  MANIFESTS_DIR,
} from '../../../facts/kubernetes-paths.ts';
import { KUBESPRAY_BACKUPS } from '../../../facts/ledger/secret-copies.ts';
import { ROOTS_KUBECONFIG } from '../../../facts/machine/machine-paths.ts';
import {
  ADOPTION_DIR,
  ADOPTION_RECORD,
  EARLIER_LEDGER,
  ETCD_SWITCH,
  ETCD_UNIT,
} from '../../../shell/adoption-paths.ts';
import { command } from '../../../shell/quote.ts';
import { USER_FILE_LIST } from '../../../facts/machine/user-file-list.ts';
import { BACKUP_DIR, BLOB_DIR, INPUTS_DIR, LEDGER, SALT } from '../../../shell/remote-paths.ts';
import { doneIf, type Kind } from '../../../actions/kind.ts';
import { withFile } from '../../../actions/predict.ts';
import { UNSHARED_TABLES } from '../../../shell/ledger-shell.ts';
import { MACHINE_STATES } from '../../../shell/machine-shell.ts';
import { clusterDnsIn, FILES_WITH_CLUSTER_DNS } from '../../../shell/resolver-shell.ts';
import { RENEWAL_RESULT } from '../../../facts/renewal-timer.ts';

/**
 * A node without the record of its old layout. `finished`: its ledger gives the old files to the cluster.
 * `undone`: it has the ledger from before, or none.
 */
export interface AdoptionClosedAction {
  readonly kind: 'adoption-closed';
  readonly how: 'finished' | 'undone';
  /** etcd ran as a unit, whose files go. */
  readonly hadEtcdUnit: boolean;
  /** A worker whose member was removed. Its copies of all Secrets and its keys for etcd go too. */
  readonly hasLeftEtcd?: true;
  /** The name of that worker. */
  readonly node?: string;
  /** DNS servers of pods that are no part of the cluster. The machine keeps them when it leaves. */
  readonly otherDns?: readonly string[];
}

const UNITS = '/etc/systemd/system';
const RENEWAL = 'k8s-certs-renew';
/**
 * Kubespray's files that nothing reads any more.
 * Its timer would restart the control plane every month, and the files of its joins have tokens.
 */
const OF_KUBESPRAY = [
  `${UNITS}/${RENEWAL}.timer`,
  `${UNITS}/${RENEWAL}.service`,
  `/usr/local/bin/${RENEWAL}.sh`,
  ...[
    'kubelet.env',
    'kubelet-config.yaml',
    'kubeadm-controlplane.yaml',
    'kubeadm-client.conf',
    'kubeadm-cert-controlplane.conf',
  ].map((name) => `${KUBERNETES_DIR}/${name}`),
];
const OF_ETCD_UNIT = [`${UNITS}/${ETCD_UNIT}`, '/etc/etcd.env', '/usr/local/bin/etcd', '/usr/local/bin/etcdctl.sh'];
/** Kubespray's certificates for etcd. Pods may mount them, so they stay until the node leaves. */
const OLD_ETCD_PKI = '/etc/ssl/etcd';

/**
 * Kubespray gives each member the keys of the CA and of all members and clients. The node's own client key stays,
 * because Kubespray also gives that to other workers, for their CNI plugin.
 */
const removeMember = (node = ''): string => `rm -rf ${ETCD_DATA}/member ${KUBESPRAY_BACKUPS}
[ ! -d ${OLD_ETCD_PKI}/ssl ] || ${command('find', `${OLD_ETCD_PKI}/ssl/`, '-name', '*-key.pem', '!', '-name', `node-${node}-key.pem`, '-delete')}`;

/** The switch goes last, because it keeps the unit from starting. */
const REMOVE_ETCD_UNIT = `systemctl disable -q ${ETCD_UNIT} 2> /dev/null || :
${command('rm', '-f', ...OF_ETCD_UNIT)}
if [ -z "$(find /lib/systemd/system /usr/lib/systemd/system -name ${ETCD_UNIT} 2> /dev/null)" ]; then
  rm -f ${ETCD_SWITCH}; rmdir "$(dirname ${ETCD_SWITCH})" 2> /dev/null || :; fi`;

/**
 * Writes the ledger again as if the machine had been bare. A later removal then deletes the old files with the new
 * ones, and starts no old unit. Files that kubewright only edits keep their earlier state.
 * So do the entries of `os.files`, and a containerd that Docker uses too.
 */
const claimShell = (otherDns: readonly string[]): string => `shared=
users=$(sed -n 's|^\\(/[^ #]*\\) .*|\\\\#"path":"\\1"#b|p' ${USER_FILE_LIST} 2> /dev/null) || :
if [ -e /run/docker.sock ]; then shared='/"path":"[^"]*containerd[^"]*"/b'; else kw_ledger containerd.service unit; fi
{
  [ ! -f ${EARLIER_LEDGER} ] || cat ${EARLIER_LEDGER}
  cat ${LEDGER}
  [ ! -f ${OLD_ETCD_PKI}/ssl/ca.pem ] || kw_line ${OLD_ETCD_PKI} tree '' false '' ''
  export KW_DNS="$(${clusterDnsIn(KUBELET_CONFIG, otherDns)} 2> /dev/null)"
  named=$(${FILES_WITH_CLUSTER_DNS})
  [ -z "$KW_DNS" ] || [ -z "$named" ] || kw_line '${MACHINE_STATES.resolver.path}' resolver '' true '' "$KW_DNS"
} | sed -E -e "$shared" -e "$users" -e '\\#"path":"/etc/(hosts|cloud/[^"]*)"#b' \\
  -e '/"what":"tree"/s/"was":"[0-9]+ ([0-7]+ [^ "]+)[^"]*"/"was":"0 \\1"/' \\
  -e '/"what":"(file|program|removed|secret)"/s/"existed":true,\
"backup":"[0-9a-f]*","was":"[^"]*"/"existed":false,"backup":"","was":""/' \\
  -e '/"what":"unit"/s/"was":"[^"]*"/"was":"disabled inactive"/' \\
  -e '/"what":"tables"/s#${UNSHARED_TABLES} ##g' \\
  -e '/"what":"(links|chains)"/s/"was":"[^"]*"/"was":""/' > ${LEDGER}.new
sync -d ${LEDGER}.new; mv -f ${LEDGER}.new ${LEDGER}
for copy in ${BACKUP_DIR}/*; do grep -qF "\\"backup\\":\\"\${copy##*/}\\"" ${LEDGER} || rm -rf "$copy"; done`;

/** A copy of the old `admin.conf` names the old endpoint. A file that differs in more than its server is the user's. */
const UPDATE_ROOTS_KUBECONFIG = `login() { grep -v '^ *server: ' "$1"; }
if [ -f ${ADMIN_CONF} ] && [ -f ${ROOTS_KUBECONFIG} ] && [ ! -L ${ROOTS_KUBECONFIG} ] && [ "$(login ${ADMIN_CONF})" \
= "$(login ${ROOTS_KUBECONFIG})" ]; then install -m 600 ${ADMIN_CONF} ${ROOTS_KUBECONFIG}; fi`;

function finishShell({ hadEtcdUnit, hasLeftEtcd, node, otherDns = [] }: AdoptionClosedAction): readonly string[] {
  return [
    'umask 077',
    `systemctl disable -q --now ${RENEWAL}.timer 2> /dev/null || :`,
    command('rm', '-f', ...OF_KUBESPRAY),
    UPDATE_ROOTS_KUBECONFIG,
    ...(hadEtcdUnit ? [REMOVE_ETCD_UNIT] : []),
    ...(hasLeftEtcd === true ? [removeMember(node)] : []),
    'systemctl daemon-reload',
    // Kubespray gives them to the user kube, who could then start any static pod.
    `for owned in ${KUBERNETES_DIR} ${MANIFESTS_DIR} /opt/cni /etc/cni; do [ ! -d "$owned" ] || ` +
      'find "$owned" -maxdepth 2 ! -type l -user kube -exec chown root:root {} + 2> /dev/null || :; done',
    claimShell(otherDns),
    `rm -rf ${ADOPTION_DIR}`,
  ];
}

/**
 * The record goes first. With it and the earlier ledger, another `--undo` would take back the repairs of `audit --fix`.
 * The snapshot of etcd stays.
 */
const UNDO = [
  `sync; rm -rf ${RENEWAL_RESULT} ${ADOPTION_DIR}.old; mv -T ${ADOPTION_DIR} ${ADOPTION_DIR}.old`,
  `if [ -f ${ADOPTION_DIR}.old/ledger.jsonl ]; then mv -f ${ADOPTION_DIR}.old/ledger.jsonl ${LEDGER}; ` +
    `else ${command('rm', '-rf', LEDGER, SALT, BACKUP_DIR, BLOB_DIR, INPUTS_DIR)}; fi`,
  `rm -rf ${ADOPTION_DIR}.old`,
];

export const adoptionClosedKind: Kind<AdoptionClosedAction> = {
  words: ({ how }) =>
    how === 'finished'
      ? `delete the old units and the copies for --undo, give the old directories to the cluster, and update a copy of admin.conf in ${ROOTS_KUBECONFIG}`
      : 'delete the record of the adoption',
  effects: 'none',
  details: ({ how, hadEtcdUnit, hasLeftEtcd, node }) => {
    const files = how === 'finished' ? [...OF_KUBESPRAY, ...(hadEtcdUnit ? OF_ETCD_UNIT : [])] : [];
    const ofMember = hasLeftEtcd === true ? [removeMember(node)] : [];
    return { command: [...ofMember, command('rm', '-rf', ...files, ADOPTION_DIR)].join('\n') };
  },
  probes: () => [{ probe: 'file', path: ADOPTION_RECORD, text: true }],
  progress: (_action, reading) => doneIf(reading.read(fileKey(ADOPTION_RECORD)), (value) => value.type === 'absent'),
  script: (action) => ({
    shell: [`[ -d ${ADOPTION_DIR} ] || exit 0`, ...(action.how === 'finished' ? finishShell(action) : UNDO)].join('\n'),
  }),
  predict: (_action, view) => withFile(view, ADOPTION_RECORD, { type: 'absent' }),
};
