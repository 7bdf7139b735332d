/**
 * `kw_change PATH INPUTS...`: writes the inputs to a file of kubeadm and keeps its mode and owner. `kw_put_back PATH`:
 * restores the old content. The ledger does not record these files, because they are removed with their directories.
 */
export const PUT_BACK_SHELL = `
kw_rewrite() { kw_replace "$1" "$(stat -c %a "$1")" "$(stat -c %U:%G "$1")"; }
kw_change() { path=$1; shift; (umask 077; cat "$path" > "$KW_IN/before"; cat "$@" > "$KW_IN/new"); kw_rewrite "$path"; }
kw_put_back() { (umask 077; cat "$KW_IN/before" > "$KW_IN/new"); kw_rewrite "$1"; }`.trim();
