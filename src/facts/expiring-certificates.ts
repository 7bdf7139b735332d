import { RENEWAL_DAYS } from '../model/certificates.ts';
import { STATE_DIR } from '../shell/remote-paths.ts';
import type { HostFacts } from './host-facts.ts';
import { fileKey, platformKey } from './keys.ts';
import { KUBELET_SERVING_CERTIFICATE } from './kubelet-addresses.ts';
import { ADMIN_CONF, KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF, KUBERNETES_DIR, PKI_DIR } from './kubernetes-paths.ts';
import type { CertificateFact } from './machine/machine-facts.ts';
import type { ProbeRequest } from './probe-request.ts';

const DAY_MS = 86_400_000;

/** Certificates that `kubeadm certs renew all` renews. CAs are not among them, and kubelets renew their own. */
const CERTIFICATES = [
  'apiserver',
  'apiserver-etcd-client',
  'apiserver-kubelet-client',
  'front-proxy-client',
  'etcd/healthcheck-client',
  'etcd/peer',
  'etcd/server',
].map((name) => `${PKI_DIR}/${name}.crt`);
const KUBECONFIGS = [ADMIN_CONF, `${KUBERNETES_DIR}/controller-manager.conf`, `${KUBERNETES_DIR}/scheduler.conf`];

/** The same files, for scripts. */
export const RENEWED_FILES: readonly string[] = [...CERTIFICATES, ...KUBECONFIGS];

/**
 * Exists from before a renewal until all components have restarted, so that an interrupted renewal is finished.
 * It is empty until all files are written.
 */
export const RENEWAL_MARK = `${STATE_DIR}/renewal-begun`;

export const expiryProbes: readonly ProbeRequest[] = [
  ...CERTIFICATES.map((path) => ({ probe: 'certificate', path }) as const),
  ...KUBECONFIGS.map((path) => ({ probe: 'kubeconfig', path }) as const),
  { probe: 'file', path: RENEWAL_MARK, text: false },
];

/** When the first certificate of a control plane expires, if that is soon; otherwise empty. */
export const firstExpiryKey = (days = RENEWAL_DAYS) =>
  platformKey(`certificates that expire within ${days} days`, (host) => firstExpiry(host, days));
/** When the first certificate of a control plane expired; empty if all are valid. */
export const expiredKey = platformKey('certificates that have expired', (host) => firstExpiry(host, 0));
export const renewalMarkKey = fileKey(RENEWAL_MARK);

export const AUTHORITIES = ['ca', 'etcd/ca', 'front-proxy-ca'].map((name) => `${PKI_DIR}/${name}.crt`);
export const authorityProbes: readonly ProbeRequest[] = AUTHORITIES.map((path) => ({ probe: 'certificate', path }));
/** The file of a CA that has expired; empty if all are valid. Nobody accepts certificates of such a CA. */
export const expiredAuthorityOn = ({ certificates, lookedAt }: HostFacts): string =>
  AUTHORITIES.find(
    (path) => lookedAt !== undefined && Date.parse(certificates[path]?.notAfter ?? '') < lookedAt.untilMs,
  ) ?? '';
export const expiredAuthorityKey = platformKey('CA that has expired', expiredAuthorityOn);

function firstExpiry({ certificates, kubeconfigs, lookedAt }: HostFacts, days: number): string {
  if (lookedAt === undefined) return '';
  const all = [
    ...CERTIFICATES.map((path) => certificates[path]),
    ...KUBECONFIGS.map((path) => kubeconfigs[path]?.clientCertificate),
  ];
  // Nobody accepts a certificate before its start either, so it counts as expired.
  const [early] = all.flatMap((fact) => fact?.startsAt ?? []);
  if (early !== undefined) return early;
  const soon = all
    .map((fact) => fact?.notAfter)
    .filter((date): date is string => date !== undefined && Date.parse(date) < lookedAt.untilMs + days * DAY_MS);
  return soon.toSorted((a, b) => Date.parse(a) - Date.parse(b))[0] ?? '';
}

const renewed = (
  { startsAt: _past, isShortLived: _short, ...fact }: CertificateFact,
  notAfter: string,
): CertificateFact => ({
  ...fact,
  notAfter,
});

const inOneYear = ({ lookedAt }: HostFacts): string => new Date((lookedAt?.untilMs ?? 0) + 365 * DAY_MS).toISOString();

/**
 * The facts of a control plane whose certificates were written again at the time of the look.
 * Its components may still use the old ones.
 */
export function withWrittenCertificates(host: HostFacts): Pick<HostFacts, 'certificates' | 'kubeconfigs'> {
  const notAfter = inOneYear(host);
  const certificates = Object.fromEntries(
    Object.entries(host.certificates).map(([path, fact]) => [
      path,
      CERTIFICATES.includes(path) ? renewed(fact, notAfter) : fact,
    ]),
  );
  const kubeconfigs = Object.fromEntries(
    Object.entries(host.kubeconfigs).map(([path, fact]) => [
      path,
      KUBECONFIGS.includes(path) && fact.clientCertificate !== undefined
        ? { ...fact, clientCertificate: renewed(fact.clientCertificate, notAfter) }
        : fact,
    ]),
  );
  return { certificates, kubeconfigs };
}

/** The facts of a control plane whose components use their new certificates. */
export function withRenewedCertificates(host: HostFacts): Partial<HostFacts> {
  return { ...withWrittenCertificates(host), files: { ...host.files, [RENEWAL_MARK]: { type: 'absent' } } };
}

export const kubeletExpiryProbes: readonly ProbeRequest[] = [
  { probe: 'certificate', path: KUBELET_CLIENT_CERTIFICATE },
  { probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE },
  { probe: 'kubeconfig', path: KUBELET_CONF },
];

/**
 * The certificates with which a kubelet logs in.
 * Its kubeconfig may contain one of its own instead of the path to the file (kubernetes 71825).
 */
export function kubeletLogins({ certificates, kubeconfigs }: HostFacts): readonly CertificateFact[] {
  return [certificates[KUBELET_CLIENT_CERTIFICATE], kubeconfigs[KUBELET_CONF]?.clientCertificate].filter(
    (fact) => fact !== undefined,
  );
}

/**
 * When the kubelet's client certificate expired; empty if it is valid. With an expired one, the kubelet does not start.
 */
export const kubeletExpiredKey = platformKey('expired client certificate of the kubelet', (host) => {
  const { lookedAt } = host;
  return (
    (lookedAt !== undefined &&
      kubeletLogins(host).find(({ notAfter }) => Date.parse(notAfter) < lookedAt.untilMs)?.notAfter) ||
    ''
  );
});

/** A kubelet never replaces such a certificate by itself (rke2 1702, k0s 3732). */
export const kubeletEarlyKey = platformKey('a certificate of the kubelet is not valid yet', (host) =>
  [...kubeletLogins(host), host.certificates[KUBELET_SERVING_CERTIFICATE]].some((fact) => fact?.startsAt !== undefined),
);

/** The facts of a node whose kubelet got a new client certificate at the time of the look. */
export function withKubeletCertificate(host: HostFacts): Partial<HostFacts> {
  const now = kubeletLogins(host)[0];
  if (now === undefined) return {};
  const clientCertificate = renewed(now, inOneYear(host));
  const serving = host.certificates[KUBELET_SERVING_CERTIFICATE];
  const conf = host.kubeconfigs[KUBELET_CONF];
  return {
    certificates: {
      ...host.certificates,
      [KUBELET_CLIENT_CERTIFICATE]: clientCertificate,
      ...(serving?.startsAt !== undefined && { [KUBELET_SERVING_CERTIFICATE]: renewed(serving, inOneYear(host)) }),
    },
    ...(conf !== undefined && {
      kubeconfigs: { ...host.kubeconfigs, [KUBELET_CONF]: { server: conf.server, clientCertificate } },
    }),
  };
}
