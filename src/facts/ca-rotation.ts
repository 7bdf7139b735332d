import { certificateBlocks } from '../model/pem.ts';
import { sha256 } from '../util/sha256.ts';
import type { HostFacts } from './host-facts.ts';
import { KUBELET_SERVING_CERTIFICATE } from './kubelet-addresses.ts';
import { ADMIN_CONF, CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from './kubernetes-paths.ts';
import type { ProbeRequest } from './probe-request.ts';

/**
 * Exists on every node while the CAs are replaced.
 * It has the old CAs in `old`, and the new ones in `new`, in the same places as in kubeadm's directory.
 */
export const CA_ROTATION_DIR = `${PKI_DIR}/ca-rotation`;
/** The controller manager signs with this CA meanwhile. The file for that may contain only one certificate. */
export const SIGNING_CA = `${CA_ROTATION_DIR}/signing.crt`;
/** Each exists from before the files of a round are written until the programs that read them have restarted. */
export const CA_ROTATION_MARKS = {
  controlPlane: `${CA_ROTATION_DIR}/control-plane-restarts`,
  kubelet: `${CA_ROTATION_DIR}/kubelet-restarts`,
} as const;

/** The CAs of kubeadm: their files in its directory without the ending, and the names that it gives them. */
export const CLUSTER_CAS = { ca: 'kubernetes', 'etcd/ca': 'etcd-ca', 'front-proxy-ca': 'front-proxy-ca' } as const;
export const CA_FILES = Object.keys(CLUSTER_CAS) as readonly (keyof typeof CLUSTER_CAS)[];

export const newCaFile = (name: string): string => `${CA_ROTATION_DIR}/new/${name}`;
const NEW_CA = newCaFile('ca.crt');

/**
 * The CAs that a node trusts, one state after another. Nodes in neighbouring states accept each other's certificates,
 * others may not. With `issued`, the new CA comes first, because kubeadm signs with the first one.
 */
export const TRUST_STATES = ['old', 'both', 'issued', 'new'] as const;
export type TrustState = (typeof TRUST_STATES)[number];

/** `proxyCa`: the copy for the node's API proxy. */
export const caRotationProbes = (proxyCa: string): readonly ProbeRequest[] => [
  ...[CLUSTER_CA, proxyCa, NEW_CA].map((path) => ({ probe: 'file', path, text: true }) as const),
  ...[...Object.values(CA_ROTATION_MARKS), ...CA_FILES.map((name) => `${PKI_DIR}/${name}.key`)].map(
    (path) => ({ probe: 'file', path, text: false }) as const,
  ),
  ...[KUBELET_CLIENT_CERTIFICATE, KUBELET_SERVING_CERTIFICATE, NEW_CA].map(
    (path) => ({ probe: 'certificate', path }) as const,
  ),
  { probe: 'kubeconfig', path: ADMIN_CONF },
];

/** What one node has of a rotation. Certificates are named by their digests. */
export interface HeldCas {
  readonly trusted: readonly string[];
  /** In the file of the API proxy. */
  readonly proxied: readonly string[];
  /** Undefined if the node has not got the new CA yet. */
  readonly next: string | undefined;
  /** A round has not restarted all programs. */
  readonly isRestarting: boolean;
  /** The new CA has signed the certificates of the kubelet. */
  readonly isKubeletIssued: boolean;
  /** The new CA has signed the certificate in `admin.conf`. */
  readonly hasLogin: boolean;
}

export function heldCas({ files, certificates, kubeconfigs }: HostFacts, proxyCa: string): HeldCas {
  const digestsIn = (path: string): readonly string[] => {
    const file = files[path];
    return certificateBlocks(file?.type === 'file' ? (file.text ?? '') : '').map(sha256);
  };
  const subject = certificates[NEW_CA]?.subject;
  const ofKubelet = [KUBELET_CLIENT_CERTIFICATE, KUBELET_SERVING_CERTIFICATE].flatMap(
    (path) => certificates[path] ?? [],
  );
  return {
    trusted: digestsIn(CLUSTER_CA),
    proxied: digestsIn(proxyCa),
    next: digestsIn(NEW_CA)[0],
    isRestarting: Object.values(CA_ROTATION_MARKS).some((mark) => files[mark]?.type === 'file'),
    isKubeletIssued: subject !== undefined && ofKubelet.every(({ issuer }) => issuer === subject),
    hasLogin: subject !== undefined && kubeconfigs[ADMIN_CONF]?.clientCertificate?.issuer === subject,
  };
}
