[ ! -f /var/lib/kubelet/config.yaml ] || stat -c %Y /var/lib/kubelet/config.yaml
[ ! -s /var/lib/kubewright/ledger.jsonl ] || LC_ALL=C sed -nE 's/^\{"path":"([^"]*)","what":"file","sha256":"([0-9a-f]+)".*/\1 \2/p' /var/lib/kubewright/ledger.jsonl
