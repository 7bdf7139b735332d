import { CLUSTER_LINKS, CONTAINERS_SHELL, STATE_SHELL } from '../../shell/ledger-shell.ts';
import { BLOB_DIR, LEDGER, SALT } from '../../shell/remote-paths.ts';

/** Prints `WHAT|PATH` of each line in the form of `kw_line`. Lines of early versions do not contain the earlier state. */
const FIELDS = `[ ! -s ${LEDGER} ] || sed -nE 's/^\\{"path":"(.*)","what":"([a-z]+)","sha256":"[0-9a-f]*",.*\\}$/\\2|\\1/p' ${LEDGER} | sed 's/\\\\\\(.\\)/\\1/g' | sort -u`;

const NOW = `
kw_file() {
  if [ -L "$1" ]; then printf 'link %s|' "$(readlink "$1")"
  elif [ -f "$1" ]; then digest=$(exec sha256sum < "$1"); printf 'file %s|%s' "$(stat -c '%a %U:%G' "$1")" "\${digest%% *}"
  elif [ -d "$1" ]; then printf 'directory|'
  else printf 'absent|'
  fi
}
kw_tree() {
  if [ -d "$1" ]; then printf '%s %s|' "$(find "$1/" -mindepth 1 | wc -l)" "$(stat -Lc '%a %U:%G' "$1")"; else printf 'absent|'; fi
}
kw_links() { for i in /sys/class/net/*; do i=\${i##*/}; case $i in ${CLUSTER_LINKS}) printf '%s ' "$i";; esac; done; printf '|'; }
kw_now() {
  case $1 in
    tree) kw_tree "$2" ;;
    unit) printf '%s|' "$(kw_unit_state "$2")" ;;
    sysctl) if [ -e "$2" ]; then printf '%s|' "$(tr '\\t' ' ' < "$2")"; else printf 'absent|'; fi ;;
    links) kw_links ;;
    chains) kw_chains; printf '|' ;;
    tables) kw_tables; printf '|' ;;
    package | module | cluster) printf '|' ;;
    secret) state=$(kw_file "$2"); printf '%s|' "\${state%|*}"; case $state in file*) [ ! -s ${SALT} ] || kw_sealed "$2" ;; esac ;;
    *) kw_file "$2" ;;
  esac
}`.trim();

/**
 * Shell that prints the ledger, a line `##`, and the current state of each place in it as `PATH STATE|DIGEST`. Then it prints the number of Kubernetes' containers and the names of
 * other containers. It changes nothing.
 */
export const LEDGER_STATE = `uploads=$(ls ${BLOB_DIR} 2>/dev/null | wc -l)
[ ! -s ${LEDGER} ] && [ "$uploads" = 0 ] || {
${STATE_SHELL}
${CONTAINERS_SHELL}
${NOW}
[ ! -s ${LEDGER} ] || cat ${LEDGER}; echo; echo '##'
kw_states() { ${FIELDS} | grep "$1" '^(tree|unit|sysctl|links|chains|tables)[|]' | while IFS='|' read -r what path; do printf '%s\\t' "$path"; kw_now "$what" "$path"; echo; done; }
# The parts of a pipe run at the same time, and each prints the earlier ones after its own lines.
{
  printf '##containers %s\\n' "$(kw_shims | wc -w)"
  printf '##others %s\\n' "$(kw_others)"
} | { kw_states -aE < /dev/null; cat; } | { kw_states -avE < /dev/null; cat; }
printf '##uploads %s\\n' "$uploads"
}`;
