import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { initializeCA, initializeCTLog, initializeTLog } from '@sigstore/mock';
import type { LogReceipt, Signature, Signer } from '../upstream/signature.ts';
import type { TrustRoot } from '../upstream/trust-root.ts';
import { sha256 } from '../../util/sha256.ts';

/** A CA and logs like Sigstore's, for a test. */
export interface TestSigner {
  readonly root: TrustRoot;
  /** Signs like cosign. The certificate is encoded in base64 once more, as Kubernetes publishes it. */
  readonly sign: (content: Uint8Array, signer: Signer) => Promise<Required<Signature>>;
}

const BASE64 = 'base64';
const ISSUER_EXTENSION = '1.3.6.1.4.1.57264.1.1';
const ECDSA_P256 = 5;
const FOR_EVER = { start: new Date(0), end: undefined };

export async function testSigner(): Promise<TestSigner> {
  const keys = () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const certificateLog = await initializeCTLog(keys());
  const authority = await initializeCA(keys(), certificateLog);
  const log = await initializeTLog('https://rekor.example.com', keys());
  const logInstance = (key: Buffer): TrustRoot['tlogs'][number] => ({
    baseUrl: 'https://log.example.com',
    hashAlgorithm: 1,
    publicKey: { rawBytes: key, keyDetails: ECDSA_P256, validFor: FOR_EVER },
    logId: { keyId: createHash('sha256').update(key).digest() },
    checkpointKeyId: undefined,
    operator: 'test',
  });
  const certificates = [{ rawBytes: bytesOf(authority.rootCertificate) }];
  return {
    root: {
      mediaType: 'application/vnd.dev.sigstore.trustedroot+json;version=0.1',
      certificateAuthorities: [
        { subject: undefined, uri: '', certChain: { certificates }, validFor: FOR_EVER, operator: 'test' },
      ],
      ctlogs: [logInstance(certificateLog.publicKey)],
      tlogs: [logInstance(log.publicKey)],
      timestampAuthorities: [],
    },
    sign: async (content, { identity, issuer }) => {
      const { publicKey, privateKey } = keys();
      const certificate = await authority.issueCertificate({
        publicKey: publicKey.export({ format: 'der', type: 'spki' }),
        subjectAltName: identity,
        extensions: [{ oid: ISSUER_EXTENSION, value: issuer, legacy: true }],
      });
      const pem = `-----BEGIN CERTIFICATE-----\n${bytesOf(certificate).toString(BASE64)}\n-----END CERTIFICATE-----\n`;
      const signature = sign('sha256', content, privateKey).toString(BASE64);
      const spec = {
        data: { hash: { algorithm: 'sha256', value: sha256(content) } },
        signature: { content: signature, publicKey: { content: Buffer.from(pem).toString(BASE64) } },
      };
      const entries = (await log.log({ kind: 'hashedrekord', apiVersion: '0.0.1', spec })) as Readonly<
        Record<string, LogEntry>
      >;
      const receipts = Object.values(entries).map(receiptOf);
      return { content, signature, certificate: Buffer.from(pem).toString(BASE64), receipt: receipts[0] as LogReceipt };
    },
  };
}

type LogEntry = LogReceipt['Payload'] & { readonly verification: { readonly signedEntryTimestamp: string } };

function receiptOf({ body, integratedTime, logIndex, logID, verification }: LogEntry): LogReceipt {
  return {
    SignedEntryTimestamp: verification.signedEntryTimestamp,
    Payload: { body, integratedTime, logIndex, logID },
  };
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer<ArrayBuffer> {
  return Buffer.from(buffer as ArrayBuffer, byteOffset, byteLength);
}
