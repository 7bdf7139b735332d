import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const KUBELET_PKI = '/var/lib/kubelet/pki';

/** Times as `date -d` reads them. */
interface Validity {
  readonly from: string;
  readonly until: string;
}
const EXPIRED: Validity = { from: '2025-01-01', until: 'yesterday' };

/**
 * Signs two certificates for a kubelet with these times, and prints each with its key.
 * `x509` of Debian 12 accepts no dates.
 */
const signOld = ({ name, address }: Machine, { from, until }: Validity): string => `set -e; d=$(mktemp -d); cd "$d"
trap 'rm -r "$d"' EXIT
printf '[ca]\\ndefault_ca=d\\n[d]\\ndatabase=db\\nnew_certs_dir=.\\nrand_serial=yes\\ndefault_md=\
sha256\\npolicy=p\\nunique_subject=no\\n[p]\\norganizationName=supplied\\ncommonName=supplied\\n' > ca.cnf
: > db
printf 'extendedKeyUsage=clientAuth\\n' > client.ext
printf 'extendedKeyUsage=serverAuth\\nsubjectAltName=DNS:${name},IP:${address}\\n' > server.ext
for use in client server; do
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \
-keyout $use.key -subj /O=system:nodes/CN=system:node:${name} -out $use.csr 2> /dev/null
  openssl ca -batch -notext -config ca.cnf -cert /etc/kubernetes/pki/ca.crt \
-keyfile /etc/kubernetes/pki/ca.key -startdate "$(date -u -d '${from}' +%Y%m%d%H%M%SZ)" \\
    -enddate "$(date -u -d '${until}' +%Y%m%d%H%M%SZ)" -extfile $use.ext -in $use.csr -out $use.crt 2> /dev/null
  cat $use.crt $use.key > $use.pem; base64 -w0 $use.pem; echo
done`;

/**
 * Gives these kubelets certificates that expired yesterday or have other times, signed by the CA on a control plane.
 * Their kubelets no longer start, and on control planes neither do the static pods.
 */
export async function expireKubelets(machines: readonly Machine[], signer: Machine, validity = EXPIRED): Promise<void> {
  for (const machine of machines) {
    const [client = '', server = ''] = (await read(signer, signOld(machine, validity), { isSecret: true }))
      .trim()
      .split('\n');
    const place = ([use, text]: readonly string[]): string =>
      `echo ${text} | base64 -d > ${KUBELET_PKI}/kubelet-${use}-old.pem; ` +
      `ln -sfn ${KUBELET_PKI}/kubelet-${use}-old.pem ${KUBELET_PKI}/kubelet-${use}-current.pem`;
    await read(machine, ['systemctl stop kubelet', ...Object.entries({ client, server }).map(place)].join('\n'), {
      isSecret: true,
    });
  }
}
