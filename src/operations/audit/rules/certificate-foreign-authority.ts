import type { ComponentName } from '../../../facts/machine/programs.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';
import { certificateOf } from './evidence/certificates-in-use.ts';
import { usedKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';

/** Certificates, each with the file on the same machine that contains the CA by which clients verify them. */
const PAIRS: readonly (readonly [
  component: ComponentName,
  certificate: string,
  authorityComponent: ComponentName,
  authority: string,
])[] = [
  ['kube-apiserver', 'tls-cert-file', 'kube-controller-manager', 'root-ca-file'],
  ['kube-apiserver', 'kubelet-client-certificate', 'kube-apiserver', 'client-ca-file'],
  ['kube-apiserver', 'etcd-certfile', 'kube-apiserver', 'etcd-cafile'],
  ['kube-apiserver', 'proxy-client-cert-file', 'kube-apiserver', 'requestheader-client-ca-file'],
  ['etcd', 'cert-file', 'etcd', 'trusted-ca-file'],
  ['etcd', 'peer-cert-file', 'etcd', 'peer-trusted-ca-file'],
];

export const certificateForeignAuthority = defineAuditRule({
  code: 'certificate-foreign-authority',
  severity: 'error',
  title: 'a certificate is signed by the wrong CA',
  why: 'clients reject the connection',
  fix: 'reissue the certificate with kubeadm init phase certs or kubeconfig, signed by the CA that all machines have',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...ofFlags(machine), ...ofKubeconfigs(machine)], { node: machine.name }),
    ),
});

function ofFlags(machine: Machine): readonly string[] {
  return PAIRS.flatMap(([component, flag, authorityComponent, authorityFlag]) => {
    const used = certificateOf(machine, component, flag);
    const authority = certificateOf(machine, authorityComponent, authorityFlag);
    if (
      used === undefined ||
      authority === undefined ||
      used.certificate.signedBy.includes(authority.certificate.fingerprint)
    )
      return [];
    return [`${used.path} (issuer ${used.certificate.issuer}) is not signed by ${authority.path}`];
  });
}

/** Compares client certificates in kubeconfigs with the CA that the API server on the same machine trusts. */
function ofKubeconfigs(machine: Machine): readonly string[] {
  const authority = certificateOf(machine, 'kube-apiserver', 'client-ca-file');
  if (authority === undefined) return [];
  return usedKubeconfigs({ machines: [machine] }).flatMap(({ path, use, view: { clientCertificate } }) =>
    // Kubeconfigs that people keep there may belong to another cluster.
    use === 'people' ||
    clientCertificate === undefined ||
    clientCertificate.signedBy.includes(authority.certificate.fingerprint)
      ? []
      : [`the client certificate of ${path} (issuer ${clientCertificate.issuer}) is not signed by ${authority.path}`],
  );
}
