# Shell functions for the CAs of a node. Each can run again after an interruption.
# - `kw_new_ca FILE INPUT`: stores a file of the new CAs.
# - `kw_trust CA STATE`: the CA file has the certificates of this state.
#   A new intermediate is stored with its issuers, for openssl. `kw_first FILE` prints it without them.
# - `kw_embed KUBECONFIG...`: kubeconfigs contain the CAs of `ca.crt`.
#   `kubeadm certs renew` embeds only the first of them.

CA_ROTATION_DIR=
PKI_DIR=
CLUSTER_CA=

kw_new_ca() {
  file="$CA_ROTATION_DIR/new/$1"
  (umask 077; mkdir -p "$(dirname "$file")"; cat "$2" > "$file.part")
  sync -d "$file.part"; mv -f "$file.part" "$file"
}
kw_first() { sed '/-END CERTIFICATE-/q' "$1"; }
kw_trust() {
  old="$CA_ROTATION_DIR/old/$1.crt"; new="$CA_ROTATION_DIR/new/$1.crt"; file="$PKI_DIR/$1.crt"
  if [ ! -e "$old" ]; then (umask 077; mkdir -p "$(dirname "$old")"; cat "$file" > "$old.part")
    sync -d "$old.part"; mv -f "$old.part" "$old"; fi
  case $2 in
    both) cat "$old"; kw_first "$new" ;;
    issued) kw_first "$new"; cat "$old" ;;
    new) kw_first "$new" ;;
  esac > "$KW_IN/new"
  cmp -s "$KW_IN/new" "$file" || kw_rewrite "$file"
}
kw_embed() {
  data=$(base64 -w0 < "$CLUSTER_CA")
  for file; do
    [ -f "$file" ] || continue
    (umask 077; sed "s|certificate-authority-data: .*|certificate-authority-data: $data|" "$file" > "$KW_IN/new")
    kw_rewrite "$file"
  done
}
