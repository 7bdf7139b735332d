import { KUBELET_CONF } from '../kubernetes-paths.ts';
import { CLUSTER_LINKS, CONTAINERS_SHELL, STATE_SHELL } from '../../shell/ledger-shell.ts';
import { BLOB_DIR, LEDGER, SALT } from '../../shell/remote-paths.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { SECRET_COPIES_SHELL } from './secret-copies.ts';

/**
 * Prints `WHAT|PATH` of each line in the form of `kw_line`. Lines of early versions do not contain the earlier state.
 */
const FIELDS =
  `[ ! -s ${LEDGER} ] || sed -nE 's/^\\{"path":"(.*)","what":"([a-z]+)","sha256":"[0-9a-f]*",.*\\}$/\\2|\\1/p' ` +
  `${LEDGER} | sed 's/\\\\\\(.\\)/\\1/g' | sort -u`;

const NOW = shellFile('facts/ledger/ledger-now.sh', {
  values: { SALT },
  shell: { IS_CLUSTER_LINK: `case $1 in ${CLUSTER_LINKS}) ;; *) return 1 ;; esac` },
});

/**
 * Shell that prints the ledger, a line `##`, and the current state of each place in it as `PATH STATE|DIGEST`.
 * Then it prints the number of Kubernetes' containers, the names of other containers, and the copies of secrets.
 * It changes nothing. Earlier versions left kept copies on machines without a ledger.
 */
export const LEDGER_STATE = `uploads=$(ls ${BLOB_DIR} 2>/dev/null | wc -l)
${SECRET_COPIES_SHELL}
[ ! -s ${LEDGER} ] && [ "$uploads" = 0 ] && [ -z "$(kw_kept_copies)" ] || {
${STATE_SHELL}
${CONTAINERS_SHELL}
${NOW}
[ ! -s ${LEDGER} ] || cat ${LEDGER}; echo; echo '##'
places=$(${FIELDS})
kw_places() { printf %s "$places" | grep "$1" '^(file|program)[|]/'; }
kw_states() { while IFS='|' read -r what path; do printf '%s\\t' "$path"; kw_now "$what" "$path"; echo; done; }
# The parts of a pipe run at the same time, and the last line about a path counts.
{
  printf '##containers %s\\n' "$(kw_shims | wc -w)"
  printf '##others %s\\n' "$(kw_others)"
  kw_places -aE | kw_files
} | { states=$(kw_places -avE | kw_states); cat; printf '%s\\n' "$states"; }
printf '##uploads %s\\n' "$uploads"
{ kw_kept_copies; kw_snapshot_folders; kw_kubespray_backups; kw_admin_copies; } | sed 's/^/##copy /'
}`;

/**
 * Prints `yes` if the machine has no kubelet login, but its ledger has the CA of a cluster. Every version of kubewright
 * records that when a join has succeeded, and in an adoption. `kubeadm reset` keeps the ledger.
 */
export const FORMER_MEMBER = `[ ! -e ${KUBELET_CONF} ] && \
grep -qsa '"what":"cluster","sha256":"[0-9a-f]' ${LEDGER} && echo yes`;
