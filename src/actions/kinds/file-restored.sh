# Gives `$path` what its first line in the ledger describes, unless somebody else has changed it.

LEDGER=
OWN_WARNING=
BACKUP_DIR=
KEPT_DIR=

first=$(grep -aF "$about" "$LEDGER" | grep -a -m 1 '"run":"[^"]*"}$') || exit 0
field() { printf '%s\n' "$first" | sed -nE 's/.*"'"$1"'":"(([^"\\]|\\.)*)".*/\1/p' | sed 's/\\\(.\)/\1/g'; }
was=$(field was); backup=$(field backup)
is_known() { [ "$2" = "$backup" ] || kw_has "$about\"what\":\"$1\",\"sha256\":\"$2\""; }
is_ours() {
  if [ -L "$path" ]; then [ "link $(readlink "$path")" = "$was" ]; return; fi
  [ -e "$path" ] || return 0
  [ -f "$path" ] && { is_known file "$(kw_sha "$path")" || is_known secret "$(kw_seal "$path")"; }
}
stays() { printf '%s%s stays as it is, because %s\n' "$OWN_WARNING" "$path" "$1"; }
if is_ours; then case $was in
  '') rm -f -- "$path" ;;
  link\ *) kw_link_back "$path" "${was#link }" ;;
  *) if [ -n "$backup" ]; then kw_copy_back "$path" "$BACKUP_DIR/$backup" ${was#file }
    else stays 'kubewright has no copy of the earlier file'; exit 0; fi ;;
esac
elif [ -n "$backup" ]; then
  (umask 077; mkdir -p "$KEPT_DIR"); cp -p "$BACKUP_DIR/$backup" "$KEPT_DIR/"
  stays "somebody else has changed it. The earlier file is $KEPT_DIR/$backup"
else stays 'somebody else has changed it'; fi
forget
