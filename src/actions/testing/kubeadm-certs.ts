import { execFileSync } from 'node:child_process';
import type { CertificateTerms } from '../kinds/issue-shell.ts';

const REQUEST = 'req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=a -days'.split(' ');

/** A key and its self-signed certificate, in one text. */
export const validFor = (days: number): string =>
  execFileSync('openssl', [...REQUEST, `${days}`], { encoding: 'utf8', stdio: 'pipe' });

/** The lines of a kubeconfig that renewals read. */
export const loginWith = (pem: string): string =>
  '    certificate-authority-data: b2xk\n' +
  `    client-certificate-data: ${btoa(pem)}\n    client-key-data: ${btoa(pem)}\n`;

export const TERMS: CertificateTerms = {
  node: 'cp-1',
  address: '127.0.0.1',
  keyType: 'RSA-2048',
  period: '8760h0m0s',
  cluster: {
    clusterName: 'prod',
    controlPlaneEndpoint: 'api.prod.internal:7443',
    networking: { serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local' },
  },
};

/**
 * A stand-in for kubeadm's work on certificates below `root`, which writes `pem`. Like kubeadm, it writes in place,
 * rejects files that it cannot read, skips those without the key of their CA, and creates only missing ones.
 * `cut`: it is cut off after it has emptied the file with this name. Other commands go on to the shell after it.
 */
export const kubeadmCerts = (root: string, pem: string, cut = 'nothing'): string => `for last; do :; done
case $* in *'--rootfs '*) [ -f "$last/renewal.yaml" ] || exit 1; k=$last${root} ;; *) k=${root} ;; esac
k=$k/etc/kubernetes
put() {
  case $1 in *.crt) echo '${pem}' > "\${1%.crt}.key" ;; esac
  : > "$1"; [ "\${1##*/}" != ${cut} ] || kill -9 $$
  case $1 in *.conf) printf %s '${loginWith(pem)}' ;; *) printf %s '${pem}' ;; esac > "$1"
}
case "$1 $2 $3" in
  version*) exec echo v1.36.3 ;;
  'init phase certs') f=$k/pki/$(echo "$4" | sed 's|^etcd-|etcd/|'); [ ! -e "$f.crt" ] || exit 1; put "$f.crt"; exit ;;
  'init phase kubeconfig') [ ! -e "$k/$4.conf" ] || exit 1; put "$k/$4.conf"; exit ;;
  'certs renew '*)
    for f in $(find "$k" -name '*.crt' ! -name '*ca.crt' -o -name '*.conf' ! -name kubelet.conf | sort); do
      [ "$3" = all ] || [ "$3" = "\${f##*/}" ] || continue
      [ -f "$k/pki/ca.key" ] || continue
      grep -qE 'END CERTIFICATE|client-key-data' "$f" || { echo "error: failed to load $f" >&2; exit 1; }
      put "$f"
    done
    exit ;;
esac`;
