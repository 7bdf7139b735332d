# `kw_all` prints the same as `kw_each`, with a few processes for all paths.
# If it misses one, `kw_files` does not use its answer, because `reset` would leave that path out.

SALT=

kw_file() {
  if [ -L "$1" ]; then printf 'link %s|' "$(readlink "$1")"
  elif [ -f "$1" ]; then digest=$(exec sha256sum < "$1")
    printf 'file %s|%s' "$(stat -c '%a %U:%G' "$1")" "${digest%% *}"
  elif [ -d "$1" ]; then printf 'directory|'
  else printf 'absent|'
  fi
}
kw_each() { for path; do printf '%s\t' "$path"; kw_file "$path"; echo; done; }
kw_all() {
  find "$@" -maxdepth 0 -type l -printf '%p\tlink %l|\n'
  {
    find "$@" -maxdepth 0 -type f -exec sha256sum -z {} + | tr '\0' '\n'
    find "$@" -maxdepth 0 -type f -exec stat --printf '%n\tfile %a %U:%G|\n' {} +
  } | awk -F'\t' 'NF == 1 { digest[substr($0, 67)] = substr($0, 1, 64); next } { print $0 digest[$1] }'
}
kw_files() {
  set --
  while IFS='|' read -r _what path; do if [ -L "$path" ] || [ -f "$path" ]; then
    set -- "$@" "$path"; else kw_each "$path"; fi; done
  [ "$#" -gt 0 ] || return 0
  all=$(kw_all "$@")
  if [ "$(printf %s "$all" | grep -ac '|')" = "$#" ]; then printf '%s\n' "$all"; else kw_each "$@"; fi
}
kw_tree() {
  if [ -d "$1" ]; then
    printf '%s %s|' "$(find "$1/" -mindepth 1 | wc -l)" "$(stat -Lc '%a %U:%G' "$1")"; else printf 'absent|'; fi
  [ ! -L "$1" ] || printf link
}
kw_is_cluster_link() { . "$IS_CLUSTER_LINK"; }
kw_links() { for i in /sys/class/net/*; do ! kw_is_cluster_link "${i##*/}" || printf '%s ' "${i##*/}"; done
  printf '|'; }
kw_now() {
  case $1 in
    tree) kw_tree "$2" ;;
    unit) printf '%s|' "$(kw_unit_state "$2")" ;;
    sysctl) if [ -e "$2" ]; then printf '%s|' "$(tr '\t' ' ' < "$2")"; else printf 'absent|'; fi ;;
    links) kw_links ;;
    chains) kw_chains; printf '|' ;;
    tables) kw_tables; printf '|' ;;
    package | module | cluster) printf '|' ;;
    secret) state=$(kw_file "$2"); printf '%s|' "${state%|*}"
      case $state in file*) [ ! -s "$SALT" ] || kw_sealed "$2" ;; esac ;;
    *) if kw_is_state "$1"; then printf '%s|' "$(kw_state "$1")"; else kw_file "$2"; fi ;;
  esac
}
