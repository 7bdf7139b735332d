import { quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';

/** A port, and the file with the certificate that it must show. */
export interface CertifiedPort {
  readonly port: number;
  readonly certificate: string;
  /** Certificate of a client, for servers that accept no others. Its key is next to it. */
  readonly client?: string;
}

/** Each of these ports shows the current certificate in its file, which is valid. */
export interface PortCertificatesAction {
  readonly kind: 'port-certificates';
  readonly node: string;
  readonly address: string;
  readonly ports: readonly CertifiedPort[];
}

const ETCD_CLIENT = `${PKI_DIR}/etcd/healthcheck-client.crt`;
export const CONTROL_PLANE_PORTS: readonly CertifiedPort[] = [
  { port: API_SERVER_PORT, certificate: `${PKI_DIR}/apiserver.crt` },
  { port: 2379, certificate: `${PKI_DIR}/etcd/server.crt`, client: ETCD_CLIENT },
  { port: 2380, certificate: `${PKI_DIR}/etcd/peer.crt`, client: ETCD_CLIENT },
];

/** A kubelet waits until a control plane has approved its new certificate. */
const SHOWN_SECONDS = 180;

export function shownShell(address: string, { port, certificate, client }: CertifiedPort): readonly string[] {
  const at = `${address.includes(':') ? `[${address}]` : address}:${port}`;
  const login = client === undefined ? '' : ` -cert ${quote(client)} -key ${quote(client.replace(/\.crt$/, '.key'))}`;
  return [
    'shows() {',
    '  wanted=$(openssl x509 -noout -fingerprint -sha256 ' +
      `-checkend 0 -in ${quote(certificate)} 2>/dev/null) || return 1`,
    `  shown=$(openssl s_client -connect ${quote(at)}${login} < /dev/null 2>/dev/null | ` +
      'openssl x509 -noout -fingerprint -sha256 2>/dev/null)',
    `  [ "$shown" = "$(printf '%s\\n' "$wanted" | grep -i fingerprint)" ]`,
    '}',
    `kw_until ${SHOWN_SECONDS} ${quote(`${at} to show the valid certificate in ${certificate}`)} shows`,
  ];
}

export const portCertificatesKind: MeansKind<PortCertificatesAction> = {
  words: ({ node, ports }) =>
    `check the certificates that ${node} shows on port ${ports.map(({ port }) => port).join(', ')}`,
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: ({ ports }) => ({ mostSeconds: ports.length * SHOWN_SECONDS }),
  script: ({ address, ports }) => ({
    shell: ports.flatMap((port) => shownShell(address, port)).join('\n'),
  }),
};
