import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { SHOWN_CERTIFICATES, certificateOf } from './evidence/certificates-in-use.ts';

export const certificateKeyMismatch = defineAuditRule({
  code: 'certificate-key-mismatch',
  severity: 'error',
  title: 'a certificate and its key do not match',
  why: 'the component still runs with the files that it read at its start. After its next restart, it does not start',
  fix: 'put back the key that belongs to the certificate, or reissue both with kubeadm init phase certs',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...pairs(machine), ...signingPair(machine)], { node: machine.name }),
    ),
});

function pairs(machine: Machine): readonly string[] {
  return SHOWN_CERTIFICATES.flatMap(([component, certificateFlag, keyFlag]) => {
    const used = certificateOf(machine, component, certificateFlag);
    return used === undefined
      ? []
      : unlike(
          machine,
          used.path,
          used.certificate.publicKey,
          settingOf(componentOn(machine, component), keyFlag)?.value,
        );
  });
}

/** The CA with which the controller manager signs. */
function signingPair(machine: Machine): readonly string[] {
  const used = certificateOf(machine, 'kube-controller-manager', 'cluster-signing-cert-file');
  const key = settingOf(componentOn(machine, 'kube-controller-manager'), 'cluster-signing-key-file')?.value;
  return used === undefined ? [] : unlike(machine, used.path, used.certificate.publicKey, key);
}

function unlike({ facts }: Machine, path: string, publicKey: string, keyPath: string | undefined): readonly string[] {
  const fact = keyPath === undefined ? undefined : facts?.publicKeys[keyPath];
  if (keyPath === undefined || fact?.state !== 'known' || fact.value === publicKey) return [];
  return [
    `${path} has public key sha256:${publicKey.slice(0, 16)}, ${keyPath} belongs to sha256:${fact.value.slice(0, 16)}`,
  ];
}
