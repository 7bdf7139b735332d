import { NODE_SERVICES } from '../../facts/node-services.ts';
import {
  kubeletExpiredKey,
  kubeletExpiryProbes,
  withKubeletCertificate,
  kubeletEarlyKey,
} from '../../facts/expiring-certificates.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { Slot } from '../../plan/plan.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { inputName, type Kind, type MeansKind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';

/** A new key for a kubelet. It stays on its machine, which reports only the public key. */
export interface KubeletKeyAction {
  readonly kind: 'kubelet-key';
  readonly node: string;
  readonly slot: Slot<'text'>;
}

/** A control plane signs a certificate for the kubelet with this public key. It needs only the files of the CA. */
export interface KubeletSignatureAction {
  readonly kind: 'kubelet-signature';
  readonly node: string;
  readonly publicKey: Slot<'text'>;
  readonly slot: Slot<'text'>;
  /** Address for a serving certificate. Without it, the kubelet gets a client certificate. */
  readonly serves?: string;
  /** Valid for 24 hours, which is the least that OpenSSL 3.0 signs. The kubelet must request its next certificate. */
  readonly isShortLived?: true;
}

/** A kubelet that runs with a valid client certificate. */
export interface KubeletClientCertificateAction {
  readonly kind: 'kubelet-client-certificate';
  readonly node: string;
  readonly certificate: Slot<'text'>;
}

/** In memory. */
const KEY_DIR = '/run/kubewright/kubelet-key';
const KEY = `${KEY_DIR}/key.pem`;
/** kubeadm's certificates are valid for a year too. */
const VALID_DAYS = 365;
const RUNS_SECONDS = 60;

export const kubeletKeyKind: MeansKind<KubeletKeyAction> = {
  words: ({ node }) => `make a new key for the kubelet of ${node}`,
  effects: 'none',
  details: () => ({}),
  script: ({ slot }) => ({
    shell: [
      `rm -rf ${KEY_DIR}; mkdir -p -m 0700 ${KEY_DIR}`,
      `(umask 077; openssl ecparam -name prime256v1 -genkey -noout -out ${KEY})`,
      `public=$(openssl pkey -in ${KEY} -pubout)`,
      `printf '%s\\n' "$public" | kw_slot ${inputName(slot).slice('slot-'.length)}`,
    ].join('\n'),
  }),
  provides: ({ slot }) => [{ slot, value: 'public-key' }],
};

/** As the controller manager signs them (KubeAPIServerClientKubeletSignerName, KubeletServingSignerName). */
function extensionsOf({ node, serves }: KubeletSignatureAction): readonly string[] {
  const use =
    serves === undefined
      ? ['extendedKeyUsage=clientAuth']
      : ['extendedKeyUsage=serverAuth', `subjectAltName=DNS:${node},IP:${serves}`];
  return [
    'basicConstraints=critical,CA:false',
    'keyUsage=critical,digitalSignature',
    ...use,
    'authorityKeyIdentifier=keyid',
  ];
}

export const kubeletSignatureKind: MeansKind<KubeletSignatureAction> = {
  words: ({ node, serves, isShortLived }) =>
    `sign a ${serves === undefined ? 'client' : 'serving'} certificate for the kubelet of ${node}${isShortLived ? ', for 24 hours' : ''}`,
  effects: 'none',
  details: () => ({}),
  script: (action) => {
    const { node, publicKey, slot, isShortLived } = action;
    return {
      shell: [
        `printf '%s\\n' ${extensionsOf(action).map(quote).join(' ')} > "$KW_IN/extensions"`,
        // The name comes from the plan, so a machine cannot get the certificate of another node.
        [
          `openssl x509 -new -force_pubkey "$KW_IN/${inputName(publicKey)}" ` +
            `-subj ${quote(`/O=system:nodes/CN=system:node:${node}`)} -CA ${CLUSTER_CA} -CAkey ${PKI_DIR}/ca.key`,
          `-set_serial "0x$(openssl rand -hex 16)" -days ${isShortLived ? 1 : VALID_DAYS} ` +
            '-sha256 -extfile "$KW_IN/extensions" -out "$KW_IN/certificate"',
        ].join(' '),
        `kw_slot ${inputName(slot).slice('slot-'.length)} < "$KW_IN/certificate"`,
      ].join('\n'),
      inputs: [publicKey],
    };
  },
  provides: ({ slot }) => [{ slot, value: 'certificates' }],
};

/** Shell that gives the kubelet a certificate for its new key. It expects a link to a file with a date. */
export function placeKubeletCertificate(certificate: string, link: string): string {
  const name = link.slice(0, -'-current.pem'.length);
  return [
    `[ "$(openssl x509 -noout -pubkey -in ${certificate})" = "$(openssl pkey -in ${KEY} -pubout)" ] || ` +
      "{ echo 'the new certificate is not for the key of this kubelet'; exit 1; }",
    // Clocks may differ by seconds, and the certificate is new.
    `openssl verify -no_check_time -partial_chain -CAfile ${CLUSTER_CA} ${certificate} > /dev/null`,
    `pki=$(dirname ${link}); file=${name}-$(date -u +%Y-%m-%d-%H-%M-%S).pem`,
    `(umask 077; cat ${certificate} ${KEY} > "$file"); sync -d "$file"`,
    `ln -sfn "$file" "$pki/.kubewright-new"; mv -fT "$pki/.kubewright-new" ${link}`,
  ].join('\n');
}

export const FORGET_KUBELET_KEY = `rm -rf ${KEY_DIR}`;

/**
 * A kubeconfig with a copy of the old certificate must name the file.
 * A kubelet that signed its own serving certificate makes a new one only if there is none.
 */
export const LEAVE_OLD_KUBELET_CERTIFICATES = [
  `sed 's|client-certificate-data: .*|client-certificate: ${KUBELET_CLIENT_CERTIFICATE}|; ` +
    `s|client-key-data: .*|client-key: ${KUBELET_CLIENT_CERTIFICATE}|' ${KUBELET_CONF} > "$KW_IN/new"`,
  `kw_rewrite "$(readlink -f ${KUBELET_CONF})"`,
  'if [ -e "$pki/kubelet.crt" ] && ! openssl x509 -noout -checkend 0 -in "$pki/kubelet.crt" > /dev/null; then ' +
    'rm -f "$pki/kubelet.crt" "$pki/kubelet.key"; fi',
].join('\n');

/** Without the link, the kubelet requests a new one. The `date` of uutils cannot read the dates of openssl. */
const LEAVE_EARLY_SERVING_CERTIFICATE =
  `if openssl verify -partial_chain -CAfile ${CLUSTER_CA} ${KUBELET_SERVING_CERTIFICATE} 2>&1 | ` +
  `grep -q 'not yet valid'; then rm -f ${KUBELET_SERVING_CERTIFICATE}; fi`;

export const restartKubelet = (node: string): string =>
  [
    'systemctl restart kubelet',
    'is_well() { [ "$(curl -fsS --noproxy "*" ' +
      `--max-time ${limit(5)} http://127.0.0.1:10248/healthz 2>/dev/null)" = ok ]; }`,
    `kw_until ${RUNS_SECONDS} ${quote(`the kubelet of ${node} to run again`)} is_well || ` +
      '{ journalctl -u kubelet --no-pager -n 10 2>&1; exit 1; }',
  ].join('\n');

export const kubeletClientCertificateKind: Kind<KubeletClientCertificateAction> = {
  words: ({ node }) => `give the kubelet of ${node} a new client certificate, and restart it`,
  effects: { restarts: () => [NODE_SERVICES.kubelet] },
  details: () => ({ restarts: 'kubelet' }),
  probes: () => kubeletExpiryProbes,
  progress: (_action, reading) => {
    const expired = reading.read(kubeletExpiredKey);
    const early = reading.read(kubeletEarlyKey);
    if (expired.state !== 'known' || early.state !== 'known') return 'unknown';
    return expired.value === '' && !early.value ? 'done' : 'absent';
  },
  lasts: () => ({ mostSeconds: RUNS_SECONDS }),
  script: ({ node, certificate }) => ({
    shell: [
      placeKubeletCertificate(`"$KW_IN/${inputName(certificate)}"`, KUBELET_CLIENT_CERTIFICATE),
      FORGET_KUBELET_KEY,
      LEAVE_OLD_KUBELET_CERTIFICATES,
      LEAVE_EARLY_SERVING_CERTIFICATE,
      restartKubelet(node),
    ].join('\n'),
    inputs: [certificate],
  }),
  predict: (_action, view) => withHost(view, withKubeletCertificate),
};
