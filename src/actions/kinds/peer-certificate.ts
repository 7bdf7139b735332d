import {
  ETCD_PEER_CERTIFICATE,
  lastingNames,
  markOf,
  peerNamesKey,
  temporaryAddresses,
} from '../../facts/peer-certificate.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { command, quote } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { keyLike } from '../../shell/key-shell.ts';

/**
 * An etcd member whose peer certificate has exactly these names. Members accept a connection only from an address that
 * is in the certificate of the caller. While control planes get other addresses,
 * each of them may connect from its old or its new one.
 */
export interface PeerCertificateAction {
  readonly kind: 'peer-certificate';
  readonly node: string;
  /** Names and addresses that stay in the certificate. */
  readonly names: readonly string[];
  /** Addresses that the certificate has only until all control planes have moved. */
  readonly temporary: readonly string[];
  /**
   * Addresses of the other members. The action fails if the machine connects to one of them from an address that the
   * certificate would lack.
   */
  readonly others: readonly string[];
}

const KEY = `${PKI_DIR}/etcd/peer.key`;
const CA = `${PKI_DIR}/etcd/ca`;
/** In memory. */
const WORK_DIR = '/run/kubewright/peer-certificate';
/** kubeadm's certificates are valid for a year too. */
const VALID_DAYS = 365;
/** As kubeadm makes them. */
const EXTENSIONS = [
  'basicConstraints=critical,CA:false',
  'keyUsage=critical,digitalSignature,keyEncipherment',
  'extendedKeyUsage=serverAuth,clientAuth',
  'authorityKeyIdentifier=keyid',
];

const isAddress = (name: string): boolean => /^[\d.]+$/.test(name) || name.includes(':');
const isSame = (some: readonly string[], others: readonly string[]): boolean =>
  some.length === others.length && some.every((each) => others.includes(each));
const allNames = ({ names, temporary }: PeerCertificateAction): readonly string[] => [
  ...new Set([...names, ...temporary, ...temporary.map(markOf)]),
];

export const peerCertificateKind: Kind<PeerCertificateAction> = {
  words: ({ node, temporary }) =>
    temporary.length === 0
      ? `remove temporary addresses from the etcd peer certificate of ${node}`
      : `issue the etcd peer certificate of ${node} with ${temporary.join(', ')} too, until all control planes have their new addresses`,
  effects: 'none',
  details: () => ({ command: `openssl x509 -req -CA ${CA}.crt -CAkey ${CA}.key -out ${ETCD_PEER_CERTIFICATE}` }),
  probes: () => [{ probe: 'certificate', path: ETCD_PEER_CERTIFICATE }],
  progress: ({ temporary, names }, reading) => {
    const fact = reading.read(peerNamesKey);
    if (fact.state !== 'known') return 'unknown';
    const now = fact.value.split(' ');
    const lasting = lastingNames(now);
    // An IPv6 address has several forms.
    const hasNames = names.every((name) => name.includes(':') || lasting.includes(name));
    return hasNames && isSame(temporaryAddresses(now), temporary) ? 'done' : 'absent';
  },
  script: (action) => ({ shell: [sourcesShell(action), signShell(action), placeShell].join('\n') }),
  predict: (action, view) =>
    withHost(view, ({ certificates }) => {
      const now = certificates[ETCD_PEER_CERTIFICATE] ?? {
        subject: `CN=${action.node}`,
        issuer: 'CN=etcd-ca',
        notAfter: '',
        fingerprint: '',
      };
      const all = allNames(action);
      return {
        certificates: {
          ...certificates,
          [ETCD_PEER_CERTIFICATE]: {
            ...now,
            names: all.filter((name) => !isAddress(name)),
            addresses: all.filter(isAddress),
          },
        },
      };
    }),
};

/**
 * The kernel chooses the address from which a machine connects.
 * Without it in the certificate, the other members would reject this one.
 */
function sourcesShell({ names, temporary, others }: PeerCertificateAction): string {
  if (others.length === 0) return ':';
  return [
    `for other in ${others.map(quote).join(' ')}; do`,
    `  from=$(ip -o route get "$other" | sed -n 's/.* src \\([^ ]*\\).*/\\1/p')`,
    `  case ${quote(` ${[...names, ...temporary].join(' ')} `)} in *" $from "*) continue ;; esac`,
    "  printf 'this machine still connects to %s from %s. " +
      `Remove that address from the machine, or change its routes, and run apply again\\n' "$other" "$from"; exit 1`,
    'done',
  ].join('\n');
}

/**
 * An existing key stays. etcd reads both files at each connection, so only the certificate may change while it runs.
 */
function signShell(action: PeerCertificateAction): string {
  const d = WORK_DIR;
  const alternative = allNames(action).map((name) => `${isAddress(name) ? 'IP' : 'DNS'}:${name}`);
  return [
    `rm -rf ${d}; mkdir -p -m 0700 ${d}; trap 'rm -rf ${d}' EXIT`,
    `if [ -s ${ETCD_PEER_CERTIFICATE} ] && [ -s ${KEY} ]; then`,
    `  openssl x509 -x509toreq -in ${ETCD_PEER_CERTIFICATE} -signkey ${KEY} -out ${d}/request 2>&1`,
    'else',
    `  (umask 077; ${keyLike(`${CA}.key`, `${d}/key`)})`,
    `  ${command('openssl', 'req', '-new', '-key', `${d}/key`, '-subj', `/CN=${action.node}`, '-out', `${d}/request`)}`,
    'fi',
    `${command('printf', '%s\\n', ...EXTENSIONS, `subjectAltName=${alternative.join(',')}`)} > ${d}/extensions`,
    [
      `openssl x509 -req -in ${d}/request -CA ${CA}.crt -CAkey ${CA}.key -set_serial "0x$(openssl rand -hex 16)"`,
      `-days ${VALID_DAYS} -sha256 -extfile ${d}/extensions -out ${d}/certificate 2>&1`,
    ].join(' '),
    `openssl verify -CAfile ${CA}.crt ${d}/certificate > /dev/null`,
  ].join('\n');
}

const placeShell = [
  `if [ -e ${WORK_DIR}/key ]; then (umask 077; cat ${WORK_DIR}/key > "$KW_IN/new"); ` +
    `kw_put_secret ${KEY} 600 root:root; fi`,
  `cat ${WORK_DIR}/certificate > "$KW_IN/new"`,
  `kw_put ${ETCD_PEER_CERTIFICATE} 644 root:root`,
].join('\n');
