import * as fc from 'fast-check';
import { expect, it, test } from 'vitest';
import { certificateTextOf, encryptionTextOf, privateKeyOf, publicKeyOf } from '../sim/pki-texts.ts';
import { MARK, hostileValue } from './testing/hostile-values.ts';
import { acceptReported, parseReported, type ReportedKind } from './reported.ts';

const CERTIFICATE = certificateTextOf('kubernetes');
const [PRIVATE_KEY, PUBLIC_KEY] = [privateKeyOf('a'), publicKeyOf('a')];

const VALID: Readonly<Record<ReportedKind, readonly string[]>> = {
  'node-name': ['cp-1', 'cp-1.example.com', '1a'],
  address: ['10.0.0.11', 'fd00::11'],
  host: ['api.demo.kubewright.internal', '10.0.0.100', 'fd00::1'],
  port: ['1', '6443', '65535'],
  server: ['https://10.0.0.11:2379', 'https://[fd00::11]:2379', 'http://etcd-1.example.com:2379'],
  servers: ['https://10.0.0.11:2379', 'https://10.0.0.11:2379,https://[fd00::12]:2379'],
  'label-key': ['disk', 'example.com/disk'],
  'taint-id': ['dedicated:NoSchedule', 'example.com/gpu:NoExecute'],
  token: ['abcdef.0123456789abcdef'],
  'token-id': ['abcdef'],
  pin: [`sha256:${'0a'.repeat(32)}`],
  certificates: [CERTIFICATE, `${CERTIFICATE}${certificateTextOf('next')}`],
  'private-key': [PRIVATE_KEY],
  'encryption-config': [encryptionTextOf('cp-1')],
  'encryption-secret': [`${'aZ9+/'.repeat(8)}AAA=`],
  'public-key': [PUBLIC_KEY],
  'public-keys': [PUBLIC_KEY, `${PUBLIC_KEY}${publicKeyOf('b')}`],
};

const cases = (Object.keys(VALID) as readonly ReportedKind[]).map((kind) => [kind, VALID[kind]] as const);

test.each(cases)('%s: valid values pass as they are', (kind, values) => {
  expect(values.map((value) => parseReported(kind, value))).toEqual(values);
});

test.each(cases)('%s: nothing of a hostile value passes', async (kind, [valid = '']) => {
  await fc.assert(
    fc.property(hostileValue(valid), (value) => {
      expect(parseReported(kind, value) ?? '').not.toContain(MARK);
    }),
  );
});

test.each([
  ['address', '010.0.0.1'],
  ['address', '10.1'],
  ['address', 'fe80::1%eth0'],
  ['node-name', '10.0.0.11'],
  ['node-name', 'CP-1'],
  ['port', '0'],
  ['port', '65536'],
  ['server', 'https://10.0.0.11:2379/path'],
  ['server', 'https://10.0.0.11'],
  ['certificates', PRIVATE_KEY],
  ['certificates', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'],
  ['private-key', CERTIFICATE],
  ['private-key', `${PRIVATE_KEY}${PRIVATE_KEY}`],
  ['public-key', `${PUBLIC_KEY}${PUBLIC_KEY}`],
  ['public-keys', `${PUBLIC_KEY}-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n`],
] as const)('%s: %j is rejected', (kind, value) => expect(parseReported(kind, value)).toBeUndefined());

it('takes a certificate out of the text around it', () => {
  expect(parseReported('certificates', `Certificate:\n  Issuer: x\n${CERTIFICATE.replaceAll('\n', '\r\n')}# end`)).toBe(
    CERTIFICATE,
  );
});

it('an error names the node and the kind, says what to do, and does not show the value', () => {
  const act = (): unknown => acceptReported('token', 'abcdef.SECRET', { node: 'cp-2', what: 'a join token' });
  expect(act).toThrow(
    expect.objectContaining({
      code: 'answer-rejected',
      message: 'cp-2 reported a join token that is not a bootstrap token. kubewright did not use it',
      hint: expect.stringContaining('cp-2'),
    }),
  );
  expect(act).not.toThrow(/SECRET/);
});
