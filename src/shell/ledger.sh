# The ledger is the only record of the machine before kubewright. It has one line for a path and content, and one copy
# for a path, so it does not grow with runs. Each line is on the disk before the change that it describes.
# - `kw_ledger PATH WHAT [SHA256]`: records that `reset` must undo this change. The line says what will be at the path.
#   The first line for a path also says what was there. That is a file's digest, mode and owner, a link's target, a
#   unit's state, or a kernel setting's value. The ledger keeps a copy of the old file. For a `secret`, it does so
#   only with `$kw_keeps_secret`, and names the copy after its sealed digest.
# - `kw_json TEXT`: sets `$json` to the text as it stands between the quotes of a line.
# - `kw_seal FILE`: the digest to record for a secret.
# - `kw_mkdir DIRECTORY`: makes a directory and its parents, and records each.
# - `kw_ground`: starts the ledger with the contents of directories that a cluster fills, network interfaces, the
#   packet filter and kernel settings.
# - `kw_later_trees`: adds the trees that an earlier version did not record.
#   A ledger without any tree gets none, because `reset` must still reject it.
# - `kw_claim`: records the machine's cluster by its name (`KW_CLUSTER`) and, as soon as it exists, its CA.
#   The last of these lines counts.

SALT=
BACKUP_DIR=
LEDGER=
STATE_DIR=
CLUSTER_TREES=
CLUSTER_DIRECTORIES=
CLUSTER_SYSCTLS=
AUTHORITY_FILE=
LATER_TREES=
# Entries of the ledger for network interfaces, and for chains and tables of the packet filter, that existed before.
LEDGER_LINKS='network interfaces'
LEDGER_CHAINS='packet filter chains'
LEDGER_TABLES='packet filter tables'

. "$STATE_SHELL"
kw_json() {
  case $1 in
    *[!A-Za-z0-9/._:@+\ -]*) json=$(printf %s "$1" | tr '\n\t' '  ' | sed 's/[\\"]/\\&/g') ;;
    *) json=$1 ;;
  esac
}
kw_line() {
  kw_json "$1"; json_path=$json; kw_json "$6"
  printf '{"path":"%s","what":"%s","sha256":"%s","existed":%s,"backup":"%s","was":"%s","run":"%s"}\n' \
    "$json_path" "$2" "$3" "$4" "$5" "$json" "${KW_RUN:-}"
}
kw_seal() {
  kw_ground
  [ -s "$SALT" ] || { (umask 077; head -c 32 /dev/urandom > "$SALT.new")
    sync -d "$SALT.new"; mv -f "$SALT.new" "$SALT"; }
  kw_sealed "$1"
}
kw_keep() {
  backup=$2
  cp -p "$1" "$BACKUP_DIR/$backup.new"; sync "$BACKUP_DIR/$backup.new"
  mv -f "$BACKUP_DIR/$backup.new" "$BACKUP_DIR/$backup"
}
# Of a tree, which may be a link to one, in which nothing but directories lies: these.
kw_directories() {
  [ -z "$(find "$1/" -mindepth 1 ! -type d -print -o -name '*[[:space:]]*' -print | head -n 1)" ] || return 0
  find "$1/" -mindepth 1 -printf ' %m,%u:%g,%P'
}
kw_tree_line() {
  if [ -d "$1" ]; then
    kw_line "$1" tree '' true '' "$(find "$1/" -mindepth 1 | wc -l) $(stat -Lc '%a %U:%G' "$1")$(kw_directories "$1")"
  else kw_line "$1" tree '' false '' ''; fi
}
kw_ground() {
  [ ! -e "$LEDGER" ] || return 0
  (
    umask 077; mkdir -p "$STATE_DIR" "$BACKUP_DIR"; chmod 0700 "$STATE_DIR"; rm -f "$KW_IN/ledger-checked"
    {
      for tree in $CLUSTER_TREES; do kw_tree_line "$tree"; done
      for directory in $CLUSTER_DIRECTORIES; do
        [ -d "$directory" ] || kw_line "$directory" directory '' false '' ''; done
      for setting in $CLUSTER_SYSCTLS; do
        [ ! -r "$setting" ] || kw_line "$setting" sysctl '' true '' "$(cat "$setting")"; done
      kw_line "$LEDGER_LINKS" links '' true '' "$(ls /sys/class/net | tr '\n' ' ')"
      kw_line "$LEDGER_CHAINS" chains '' true '' "$(kw_chains)"
      kw_line "$LEDGER_TABLES" tables '' true '' "$(kw_tables)"
    } > "$LEDGER.new"
    sync -d "$LEDGER.new"; mv -f "$LEDGER.new" "$LEDGER"
  )
}
kw_before() {
  case $2 in
    unit) was=$(kw_unit_state "$1"); existed=true ;;
    package | module) ;;
    sysctl) if [ -r "$1" ]; then existed=true; was=$(cat "$1"); fi ;;
    *)
      if kw_is_state "$2"; then existed=true; was=$(kw_state "$2")
      elif [ -L "$1" ]; then existed=true; was="link $(readlink "$1")"
      elif [ -f "$1" ]; then
        existed=true; was="file $(stat -c '%a %U:%G' "$1")"
        if [ "$2" != secret ]; then kw_keep "$1" "$(kw_sha "$1")"
        elif [ -n "${kw_keeps_secret:-}" ]; then kw_keep "$1" "$(kw_seal "$1")"; fi
      elif [ -d "$1" ]; then existed=true; was=directory
      fi ;;
  esac
}
# A line that a power cut has halved tells of a change that was never made.
# An earlier version has ended such lines, so that only whole ones count.
kw_whole_lines() {
  [ -s "$LEDGER" ] && [ "$(tail -c 1 "$LEDGER" | wc -l)" = 0 ] || return 0
  (umask 077; sed '$d' "$LEDGER" > "$LEDGER.new"); sync -d "$LEDGER.new"; mv -f "$LEDGER.new" "$LEDGER"
}
kw_has() { grep -aF "$1" "$LEDGER" | grep -qa '"run":"[^"]*"}$'; }
kw_claim() {
  [ -n "${KW_CLUSTER:-}" ] || return 0
  authority=; [ ! -f "$AUTHORITY_FILE" ] || authority=$(kw_sha "$AUTHORITY_FILE")
  kw_json "$KW_CLUSTER"; claim="{\"path\":\"$json\",\"what\":\"cluster\",\"sha256\":\"$authority"
  case $(grep -a '"what":"cluster"' "$LEDGER" | tail -n 1) in "$claim"*) return 0 ;; esac
  kw_line "$KW_CLUSTER" cluster "$authority" false '' '' >> "$LEDGER"
  sync -d "$LEDGER"
}
kw_later_trees() {
  for later_tree in $LATER_TREES; do
    if ! grep -qaF "{\"path\":\"$later_tree\"," "$LEDGER" \
      && kw_has '"what":"tree"'; then kw_tree_line "$later_tree" >> "$LEDGER"; fi
  done
}
# `ledger-checked` exists after the first new line of a script. Later lines skip the checks of the whole ledger, which
# start a dozen processes. Only the CA may change within a script.
kw_ledger() {
  kw_ground
  [ -e "$KW_IN/ledger-checked" ] || kw_whole_lines
  kw_json "$1"; line="{\"path\":\"$json\","
  is_known=; if grep -qaF "$line" "$LEDGER" && kw_has "$line"; then is_known=yes; fi
  if [ -n "$is_known" ] && kw_has "$line\"what\":\"$2\",\"sha256\":\"${3:-}\""; then return 0; fi
  if [ ! -e "$KW_IN/ledger-checked" ]; then kw_claim; kw_later_trees
    : > "$KW_IN/ledger-checked"; elif [ -f "$AUTHORITY_FILE" ]; then kw_claim; fi
  existed=false; backup=; was=
  if [ -z "$is_known" ]; then kw_before "$1" "$2"; fi
  kw_line "$1" "$2" "${3:-}" "$existed" "$backup" "$was" >> "$LEDGER"
  sync -d "$LEDGER"
}
kw_mkdir() {
  [ ! -d "$1/" ] || return 0
  kw_mkdir "$(dirname "$1")"
  kw_ledger "$1" directory
  mkdir -p "$1"
}
