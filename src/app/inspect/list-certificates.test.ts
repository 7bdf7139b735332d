import { expect, it } from 'vitest';
import { certificateListSchema, type CertificateListJson } from '../../contract/certificate-list.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { toHostId } from '../../plan/plan.ts';
import { healthyExpected, withHost } from '../../rules/testing/healthy-snapshot.ts';
import { certificateListOf } from './list-certificates.ts';

const now = new Date('2026-06-01T00:00:00Z');
const SERVING = '/var/lib/kubelet/pki/kubelet-server-current.pem';
const CLIENT = '/var/lib/kubelet/pki/kubelet-client-current.pem';

/** The list as JSON. */
function listOf(snapshot: Pick<Snapshot, 'hosts'>): CertificateListJson {
  return certificateListSchema.parse(JSON.parse(JSON.stringify(certificateListOf(healthyExpected, snapshot, now))));
}

function certificate(subject: string, notAfter: string): CertificateFact {
  return {
    subject: `CN=${subject}`,
    issuer: 'CN=kubernetes',
    names: [],
    addresses: [],
    notAfter,
    fingerprint: subject,
  };
}

/** The listed paths of a node with changed facts. */
function pathsOf(name: string, change: (host: HostFacts) => Partial<HostFacts>): readonly string[] {
  return listOf(withHost(name, change).snapshot)
    .certificates.filter(({ node }) => node === name)
    .map(({ path }) => path);
}

it('has every certificate of every node, and the first to expire comes first', () => {
  const { snapshot } = withHost('cp-2', (host) => ({
    certificates: {
      ...host.certificates,
      '/etc/kubernetes/pki/apiserver.crt': certificate('kube-apiserver', '2026-05-31T23:00:00.000Z'),
      [SERVING]: certificate('system:node:cp-2', '2026-06-11T12:00:00.000Z'),
    },
  }));
  const { cluster, certificates, missing, unknown } = listOf(snapshot);
  expect({ cluster, missing, unknown }).toEqual({ cluster: 'demo', missing: [], unknown: [] });
  expect(certificates.slice(0, 3).map(({ node, path, daysLeft }) => [node, path, daysLeft])).toEqual([
    ['cp-2', '/etc/kubernetes/pki/apiserver.crt', -1],
    ['cp-2', SERVING, 10],
    ['cp-1', '/etc/kubernetes/pki/apiserver-etcd-client.crt', 214],
  ]);
  expect(new Set(certificates.map(({ node }) => node))).toEqual(new Set(['cp-1', 'cp-2', 'cp-3', 'w-1']));
});

it(
  'names a certificate that several files have once for each copy, ' +
    'but not for a kubeconfig that only refers to the file',
  () => {
    const kubeconfigs = (embedsCertificate: boolean): ((host: HostFacts) => Partial<HostFacts>) => {
      const own = certificate('system:node:w-1', '2027-01-01T00:00:00.000Z');
      return (host) => ({
        certificates: { ...host.certificates, [CLIENT]: own },
        kubeconfigs: {
          '/etc/kubernetes/kubelet.conf': {
            server: '',
            clientCertificate: own,
            ...(embedsCertificate && { embedsCertificate }),
          },
        },
      });
    };
    expect(pathsOf('w-1', kubeconfigs(true))).toContain('/etc/kubernetes/kubelet.conf');
    expect(pathsOf('w-1', kubeconfigs(false))).not.toContain('/etc/kubernetes/kubelet.conf');
  },
);

it('has the certificate that a kubelet signed itself only if the kubelet uses it', () => {
  const selfSigned = { '/var/lib/kubelet/pki/kubelet.crt': certificate('w-1@1', '2027-01-01T00:00:00.000Z') };
  expect(pathsOf('w-1', () => ({ certificates: selfSigned }))).toContain('/var/lib/kubelet/pki/kubelet.crt');
  const both = { ...selfSigned, [SERVING]: certificate('system:node:w-1', '2027-01-01T00:00:00.000Z') };
  expect(pathsOf('w-1', () => ({ certificates: both }))).not.toContain('/var/lib/kubelet/pki/kubelet.crt');
});

it('names files without a certificate, and nodes that could not be seen', () => {
  const { hosts } = withHost('w-1', ({ certificates }) => ({
    certificates: Object.fromEntries(Object.entries(certificates).filter(([path]) => path !== CLIENT)),
  })).snapshot;
  const { missing, unknown, certificates } = listOf({
    hosts: { ...hosts, [toHostId('cp-3')]: { state: 'unreachable', why: 'no route to cp-3', advice: 'next: look' } },
  });
  expect(missing).toEqual([{ node: 'w-1', path: CLIENT }]);
  expect(unknown).toEqual([{ node: 'cp-3', what: 'certificates', why: 'no route to cp-3', advice: ['next: look'] }]);
  expect(certificates.some(({ node }) => node === 'cp-3')).toBe(false);
});
