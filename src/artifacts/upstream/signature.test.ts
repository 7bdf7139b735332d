import { beforeAll, describe, expect, it } from 'vitest';
import { testSigner, type TestSigner } from '../testing/test-signer.ts';
import { signatureProblem, type Signature, type Signer } from './signature.ts';
import { shippedRoot } from './trust-root.ts';

const RELEASE: Signer = { identity: 'release@example.com', issuer: 'https://accounts.example.com' };
const CONTENT = Buffer.from('a program');

let signer: TestSigner;
let logged: Required<Signature>;
let bare: Signature;
beforeAll(async () => {
  signer = await testSigner();
  logged = await signer.sign(CONTENT, RELEASE);
  const { receipt: _receipt, ...rest } = logged;
  bare = rest;
});

describe('a signature', () => {
  it('is good with the receipt of the log and without one, its certificate plain or in base64', async () => {
    expect(signatureProblem(logged, RELEASE, signer.root)).toBeUndefined();
    expect(signatureProblem(bare, RELEASE, signer.root)).toBeUndefined();
    expect(
      signatureProblem(
        { ...bare, certificate: Buffer.from(bare.certificate, 'base64').toString() },
        RELEASE,
        signer.root,
      ),
    ).toBeUndefined();
  });

  it.each<readonly [what: string, change: () => Promise<Partial<Signature>> | Partial<Signature>, problem: string]>([
    ['of other content', () => ({ content: Buffer.from('another program') }), 'signature verification failed'],
    [
      'by another account',
      () => signer.sign(CONTENT, { ...RELEASE, identity: 'someone@example.com' }),
      'certificate identity error',
    ],
    [
      'by an account whose name only looks alike',
      () => signer.sign(CONTENT, { ...RELEASE, identity: 'release@exampleXcom' }),
      'certificate identity error',
    ],
    [
      'by an account whose name has more to it',
      () => signer.sign(CONTENT, { ...RELEASE, identity: 'release@example.com.evil.org' }),
      'certificate identity error',
    ],
    [
      'of another issuer',
      () => signer.sign(CONTENT, { ...RELEASE, issuer: 'https://evil.example.com' }),
      'invalid certificate extension',
    ],
    ['by another authority', async () => (await testSigner()).sign(CONTENT, RELEASE), 'certificate'],
    ['without a certificate', () => ({ certificate: '<html>' }), 'is not a certificate'],
    ['that is none', () => ({ signature: '' }), 'invalid'],
  ])('%s is not good, without a receipt and with one', async (_what, change, problem) => {
    const changed = await change();
    const { receipt = logged.receipt, ...rest } = { ...bare, ...changed };
    expect(signatureProblem(rest, RELEASE, signer.root)).toContain(problem);
    expect(signatureProblem({ ...rest, receipt }, RELEASE, signer.root)).toEqual(expect.any(String));
  });

  it('whose receipt is of another signature is not good', async () => {
    const { receipt } = await signer.sign(Buffer.from('another program'), RELEASE);
    expect(signatureProblem({ ...logged, receipt }, RELEASE, signer.root)).toContain('mismatch');
    const { Payload } = logged.receipt;
    const late = { ...logged.receipt, Payload: { ...Payload, integratedTime: Payload.integratedTime + 1 } };
    expect(signatureProblem({ ...logged, receipt: late }, RELEASE, signer.root)).toContain('inclusion promise');
  });

  it('of an authority made for a test is not good by the shipped keys', async () => {
    expect(signatureProblem(bare, RELEASE, shippedRoot())).toContain('certificate');
  });
});
