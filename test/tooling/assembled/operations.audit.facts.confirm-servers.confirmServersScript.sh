export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
curl -s --noproxy '*' --connect-timeout $((3 * ${KW_FACTOR:-1})) -m $((5 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --connect-to kubernetes:443:10.0.0.11:6443 -o /dev/null https://kubernetes/version 2>/dev/null </dev/null && echo https://10.0.0.11:6443
true
