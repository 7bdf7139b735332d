import type { X509Certificate } from 'node:crypto';
import { chainFrom, isRoot, nameOf, readCertificates, pemOf } from '../../model/ca-chain.ts';
import { forbiddenNames, hasOtherNameConstraints, hasWeakSignature, pathLengthOf } from '../../model/ca-constraints.ts';
import type { Cluster } from '../../model/cluster.ts';
import { addressInRange } from '../../model/ranges.ts';
import type { SecretSource } from '../../model/secret-source.ts';
import type { SpecFinding } from '../problem.ts';
import { sourceOf } from '../resolve-registries.ts';
import type { ClusterFile } from '../schema.ts';
import type { ReadFile } from './read-files.ts';
import { readCas } from './trusted-cas.ts';

interface Workstation {
  readonly absolute: (path: string) => string;
  readonly readFile?: ReadFile;
  readonly whyMissing?: (source: SecretSource) => string | undefined;
}

const PATH = ['spec', 'controlPlane', 'ca', 'certificate'];

/**
 * Gives the cluster its `controlPlane.ca`. It does not read the key, and knows no clock.
 * There are findings only with `whyMissing`, so that a missing file blocks no command that works without it.
 */
export function withCompanyCa(
  cluster: Cluster,
  { spec }: ClusterFile,
  { absolute, readFile, whyMissing }: Workstation,
): { readonly cluster: Cluster; readonly findings: readonly SpecFinding[] } {
  if (spec.controlPlane.ca === undefined) return { cluster, findings: [] };
  const { certificate, key } = spec.controlPlane.ca;
  const isPath = typeof certificate === 'string';
  const source = isPath ? absolute(certificate) : 'certificate.content';
  const read = readCas(source, isPath ? readFile : () => ({ text: certificate.content, isSecret: false }));
  const chain = 'code' in read ? read : chainIn(source, read.text, cluster);
  const { secrets = new Map(), originals = [] } = cluster.userFiles ?? {};
  return {
    cluster: {
      ...cluster,
      wide: { ...cluster.wide, companyCa: typeof chain === 'string' ? { chain } : {} },
      ...(key !== undefined && { caKey: sourceOf(key, absolute) }),
      ...(isPath &&
        'text' in read && { userFiles: { secrets, originals: new Map([...originals, [source, read.text]]) } }),
    },
    findings: typeof chain === 'string' || whyMissing === undefined ? [] : [{ ...chain, path: PATH }],
  };
}

function chainIn(source: string, text: string, cluster: Cluster): string | Omit<SpecFinding, 'path'> {
  const all = readCertificates(text);
  const chain = all.slice(0, 1).flatMap((first) => chainFrom(first, all));
  const flaw = flawOfOrder(chain, all) ?? chain.flatMap((_each, below) => flawOf(chain, below, cluster) ?? [])[0];
  return flaw === undefined ? pemOf(chain) : { code: 'ca-unfit', message: `${source}: ${flaw}` };
}

function flawOfOrder(chain: readonly X509Certificate[], all: readonly X509Certificate[]): string | undefined {
  const [first, last] = [chain[0], chain.at(-1)];
  if (first === undefined || last === undefined) return 'it has no certificate';
  if (isRoot(first))
    return `it starts with the root ${nameOf(first)}. Put the intermediate first, and its issuers after it`;
  if (!isRoot(last)) return `it lacks the certificate that has signed ${nameOf(last)}. Add the issuers up to the root`;
  const stray = all.find((each) => !pemOf(chain).includes(String(each)));
  return stray && `${nameOf(stray)} is not an issuer of the first certificate, ${nameOf(first)}`;
}

const USAGES = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;
const LEAST_RSA_BITS = 2048;
const CURVES: ReadonlySet<string | undefined> = new Set(['prime256v1', 'secp384r1', 'secp521r1']);
/** All warnings of an expiry count from the intermediate, and start at least two weeks before it. */
const EARLIER_ISSUER_MS = 7 * 86_400_000;
const SHOWN_NAMES = 8;

/** `below`: the position in the chain, which is also the number of CAs below this one. */
function flawOf(chain: readonly X509Certificate[], below: number, cluster: Cluster): string | undefined {
  const [intermediate, certificate] = [chain[0], chain[below]];
  if (intermediate === undefined || certificate === undefined) return undefined;
  const name = nameOf(certificate);
  if (!certificate.ca) return `${name} may not sign certificates. It needs CA:TRUE, and keyCertSign in its key usage`;
  if (!hasFittingKey(certificate, below === 0))
    return `the key of ${name} is neither RSA with at least ${LEAST_RSA_BITS} bits, nor ECDSA with P-256, P-384 or P-521`;
  if (Date.parse(certificate.validTo) < Date.parse(intermediate.validTo) - EARLIER_ISSUER_MS)
    return `${name} expires before the intermediate, on ${certificate.validTo}`;
  // Only the intermediate checks clients. Node calls the extended key usage `keyUsage`.
  const usages = (certificate as Partial<X509Certificate>).keyUsage;
  const needed = below === 0 ? (['serverAuth', 'clientAuth'] as const) : (['serverAuth'] as const);
  const lacking = needed.find((usage) => usages?.includes(USAGES[usage]) === false);
  if (lacking !== undefined) return `the extended key usage of ${name} lacks ${lacking}`;
  try {
    return flawOfConstraints(certificate, below, cluster);
  } catch {
    // The exception has only an offset.
    return `the extensions of ${name} cannot be read`;
  }
}

/** kubeadm signs only with RSA and ECDSA. Issuers must only be strong enough for OpenSSL. */
function hasFittingKey({ publicKey }: X509Certificate, signs: boolean): boolean {
  const { modulusLength = 0, namedCurve } = publicKey.asymmetricKeyDetails ?? {};
  if (publicKey.asymmetricKeyType === 'rsa') return modulusLength >= LEAST_RSA_BITS;
  return !signs || CURVES.has(namedCurve);
}

function flawOfConstraints(certificate: X509Certificate, below: number, cluster: Cluster): string | undefined {
  const name = nameOf(certificate);
  if (!isRoot(certificate) && hasWeakSignature(certificate)) return `${name} is signed with SHA-1 or MD5`;
  if (pathLengthOf(certificate) < below) return `the path length of ${name} does not allow the CAs below it`;
  if (hasOtherNameConstraints(certificate))
    return `${name} has name constraints on subjects, or of another type that Kubernetes cannot meet`;
  const forbidden = forbiddenNames(certificate, namesOf(cluster));
  const shown = forbidden.slice(0, SHOWN_NAMES).join(', ') + (forbidden.length > SHOWN_NAMES ? ' and more' : '');
  return forbidden.length === 0 ? undefined : `the name constraints of ${name} forbid ${shown}`;
}

/** The names and addresses in the serving certificates of API servers and kubelets. */
function namesOf({ wide: { endpoint, network, certSANs }, nodes }: Cluster): readonly string[] {
  const ofNodes = nodes.flatMap(({ name, address, ipv6Address, extraAddresses }) => [
    name,
    address.openFor(name),
    ipv6Address?.openFor(name) ?? [],
    extraAddresses?.openFor(name) ?? [],
  ]);
  const service = 'kubernetes.default.svc';
  const ofService = ['kubernetes', 'kubernetes.default', service, `${service}.${network.dnsDomain}`];
  const address = addressInRange(network.serviceCIDR, 1);
  return [...new Set([ofService, address, endpoint.host, certSANs, ...ofNodes].flat())];
}
