import { expect, it } from 'vitest';
import { certificateListJson, type CertificateJson } from '../../../contract/certificate-list.ts';
import { renderCertificates } from './render-certificates.ts';
import { paintFor } from '../../../render/paint.ts';

function certificate(node: string, path: string, daysLeft: number): CertificateJson {
  return { node, path, subject: 'CN=x', notAfter: '2026-06-11T12:00:00.000Z', daysLeft };
}

const list = certificateListJson({
  cluster: 'demo',
  time: '2026-06-01T00:00:00.000Z',
  certificates: [
    certificate('cp-1', '/etc/kubernetes/pki/apiserver.crt', -1),
    certificate('w-1', '/var/lib/kubelet/pki/kubelet-server-current.pem', 10),
  ],
  missing: [
    { node: 'cp-1', path: '/etc/kubernetes/admin.conf' },
    ...['w-7', 'w-8', 'w-9'].map((node) => ({ node, path: '/etc/kubernetes/kubelet.conf' })),
  ],
  unknown: [{ node: 'cp-3', what: 'certificates', why: 'no route to cp-3' }],
});

it('shows certificates, what is missing, and what could not be seen', () => {
  expect(renderCertificates(list, paintFor(false))).toMatchInlineSnapshot(`
    "NODE  FILE                                             DAYS     EXPIRES
    cp-1  /etc/kubernetes/pki/apiserver.crt                EXPIRED  2026-06-11
    w-1   /var/lib/kubelet/pki/kubelet-server-current.pem  10       2026-06-11

    not a node yet, without certificates: w-7 to w-9
    cp-1: no readable certificate in /etc/kubernetes/admin.conf

    could not be checked
      cp-3: certificates: no route to cp-3
    "
  `);
});

it('puts file names on lines of their own if the terminal is narrow', () => {
  expect(renderCertificates({ ...list, missing: [], unknown: [] }, paintFor(false, 60))).toMatchInlineSnapshot(`
    "NODE  FILE                               DAYS     EXPIRES
    cp-1  /etc/kubernetes/pki/               EXPIRED  2026-06-11
          apiserver.crt
    w-1   /var/lib/kubelet/pki/              10       2026-06-11
          kubelet-server-current.pem
    "
  `);
});

it('says that there is none', () => {
  expect(renderCertificates({ ...list, certificates: [], missing: [], unknown: [] }, paintFor(false))).toBe(
    'no certificates\n',
  );
});

it('does not say that there is none if it could not look', () => {
  const text = renderCertificates({ ...list, certificates: [], missing: [] }, paintFor(false));
  expect(text).toMatch(/^could not be checked/);
});
