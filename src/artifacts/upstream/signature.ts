import { bundleFromJSON } from '@sigstore/bundle';
import { Verifier, toSignedEntity, toTrustMaterial, type SignedEntity } from '@sigstore/verify';
import { sha256 } from '../../util/sha256.ts';
import type { TrustRoot } from './trust-root.ts';

/**
 * A signer without a long-lived key. A certificate that is valid for a few minutes names the account and the issuer
 * that confirmed it.
 */
export interface Signer {
  readonly identity: string;
  readonly issuer: string;
}

/** A signature as cosign publishes it. */
export interface Signature {
  readonly content: Uint8Array;
  /** Base64. */
  readonly signature: string;
  /** PEM, plain or in base64. */
  readonly certificate: string;
  /** Receipt of the public log. Images have one, files do not. */
  readonly receipt?: LogReceipt;
}

/** The annotation `dev.sigstore.cosign/bundle` of an image's signature. */
export interface LogReceipt {
  readonly SignedEntryTimestamp: string;
  readonly Payload: {
    readonly body: string;
    readonly integratedTime: number;
    readonly logIndex: number;
    readonly logID: string;
  };
}

const BUNDLE = 'application/vnd.dev.sigstore.bundle+json;version=0.1';
const BASE64 = 'base64';
const SECOND_MS = 1000;

/**
 * Returns why the content is not signed by this account, or undefined if it is. The certificate must come from
 * Sigstore's CA and be in its certificate log. With a receipt, the certificate must have been valid when the signature
 * was logged. Without one, it is checked for the time when it was issued. Asking the log would need one more site,
 * which no mirror has. An attacker who can block that site could also skip the check.
 */
export function signatureProblem(signed: Signature, signer: Signer, root: TrustRoot): string | undefined {
  try {
    const entity = toSignedEntity(bundleFromJSON(bundleOf(signed)), Buffer.from(signed.content));
    const verifier = new Verifier(toTrustMaterial(root), { tlogThreshold: signed.receipt === undefined ? 0 : 1 });
    // The library treats the identity as a regular expression.
    const identity = `^${signer.identity.replaceAll('.', '\\.')}$`;
    verifier.verify(signed.receipt === undefined ? judgedAtIssue(entity) : entity, {
      subjectAlternativeName: identity,
      extensions: { issuer: signer.issuer },
    });
    return undefined;
  } catch (cause) {
    // Data from a server may break any parser of the library, and each has its own errors.
    if (cause instanceof Error) return cause.message;
    throw cause;
  }
}

function bundleOf({ content, signature, certificate, receipt }: Signature): object {
  return {
    mediaType: BUNDLE,
    messageSignature: {
      messageDigest: { algorithm: 'SHA2_256', digest: Buffer.from(sha256(content), 'hex').toString(BASE64) },
      signature: signature.trim(),
    },
    verificationMaterial: {
      x509CertificateChain: { certificates: [{ rawBytes: derOf(certificate) }] },
      tlogEntries: receipt === undefined ? [] : [entryOf(receipt)],
    },
  };
}

function entryOf({ SignedEntryTimestamp, Payload }: LogReceipt): object {
  const { kind, apiVersion } = JSON.parse(Buffer.from(Payload.body, BASE64).toString('utf8')) as {
    readonly kind: string;
    readonly apiVersion: string;
  };
  return {
    logIndex: String(Payload.logIndex),
    logId: { keyId: Buffer.from(Payload.logID, 'hex').toString(BASE64) },
    kindVersion: { kind, version: apiVersion },
    integratedTime: String(Payload.integratedTime),
    inclusionPromise: { signedEntryTimestamp: SignedEntryTimestamp },
    canonicalizedBody: Payload.body,
  };
}

/** The first certificate of a PEM text. Release tools encode the text in base64 once more. */
function derOf(certificate: string): string {
  const pem = certificate.includes('-----BEGIN') ? certificate : Buffer.from(certificate, BASE64).toString('utf8');
  const body = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/.exec(pem)?.[1];
  if (body === undefined) throw new Error('the published file is not a certificate');
  return body.replaceAll(/\s/g, '');
}

function judgedAtIssue(entity: SignedEntity): SignedEntity {
  if (entity.key.$case !== 'certificate') throw new Error('the signature has no certificate');
  const issuedAt = Math.floor(entity.key.certificate.notBefore.getTime() / SECOND_MS);
  const nothing = Buffer.alloc(0);
  const tlogEntry = {
    logIndex: '0',
    logId: { keyId: nothing },
    kindVersion: { kind: '', version: '' },
    integratedTime: String(issuedAt),
    inclusionPromise: { signedEntryTimestamp: nothing },
    inclusionProof: undefined,
    canonicalizedBody: nothing,
  };
  return { ...entity, timestamps: [{ $case: 'transparency-log', tlogEntry }] };
}
