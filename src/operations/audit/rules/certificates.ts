import { posix } from 'node:path';
import { addressInAnyRange, hostOfServer, isAddress, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { settingOf, valueOf } from '../../../facts/machine/components.ts';
import { startsLater } from '../../../facts/probes/certificates.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { nearCaExpiry, nearExpiry } from '../../../rules/evidence/near-expiry.ts';
import { isOrdinaryInCertificates } from '../../../rules/evidence/ordinary-words.ts';
import { EARLY_CERTIFICATE } from '../../../rules/evidence/shared-texts.ts';
import { complainBySeverity, complainOf } from '../../../rules/rule.ts';
import { count } from '../../../util/count.ts';
import type { MachineCertificate } from '../facts/audit-facts.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { certificateOf, certificatesInUse, SHOWN_CERTIFICATES } from './evidence/certificates-in-use.ts';
import { apiServerAddress, componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { EXPIRED_CA_ADVICE } from '../../../model/certificates.ts';

const DUE_CA = {
  title: 'a CA expires soon',
  fix: 'run kubewright rotate ca --prepare, and then kubewright rotate ca. In clusters of other tools, replace the CA with that tool. A renewal of certificates renews no CA',
};

export const auditedCertificateExpiry = defineAuditRule({
  code: 'certificate-expiry',
  severity: 'warning',
  title: 'a certificate in use expires within 30 days',
  why: 'nobody accepts an expired certificate, so the control plane, etcd or the node stops working. On machines that were set up together, this happens at the same time',
  fix: 'run kubewright certs renew. In clusters of other tools, run kubeadm certs renew all on the machine, and restart its static pods. The kubelet renews its own certificate: if it does not, read journalctl -u kubelet',
  grades: 'an error if it has expired. A CA is reported 90 days before its end, or when a quarter of its life is left',
  judge: (view) =>
    seenMachines(view).flatMap((machine) => {
      const used = certificatesInUse(machine);
      const near = used.flatMap(({ path, certificate }) =>
        certificate.isCA ? [] : (nearExpiry(path, certificate, view.now) ?? []),
      );
      const due = used.flatMap(({ path, certificate }) =>
        certificate.isCA ? (nearCaExpiry(path, certificate, view.now) ?? []) : [],
      );
      return [
        ...complainBySeverity(due, (some, severity) => ({
          evidence: some.map(({ line }) => line),
          node: machine.name,
          ...(severity === 'error' ? { title: 'a CA has expired', fix: EXPIRED_CA_ADVICE } : DUE_CA),
        })),
        ...complainBySeverity(near, (some, severity) => ({
          evidence: some.map(({ line }) => line),
          node: machine.name,
          ...(severity === 'error' && { title: 'a certificate in use has expired' }),
        })),
      ];
    }),
});

export const auditedEarlyCertificate = defineAuditRule({
  ...EARLY_CERTIFICATE,
  fix: 'check the clocks of the control planes and of your workstation. Then run kubewright certs renew, or renew the certificate with the tool that made the cluster',
  judge: (view) =>
    seenMachines(view).flatMap((machine) => {
      const evidence = certificatesInUse(machine)
        .filter(({ certificate }) => startsLater(certificate.notBefore, view.now.getTime()))
        .map(({ path, certificate }) => `${path} is not valid before ${certificate.notBefore}`);
      return complainOf(evidence, { node: machine.name });
    }),
});

/** Names of the service kubernetes, without the longest one: that depends on the domain of the cluster. */
const SERVICE_NAMES = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];

/** The certificate must contain every name and address that clients use. */
export const certificateNamesMissing = defineAuditRule({
  code: 'certificate-names-missing',
  severity: 'error',
  title: 'a serving certificate lacks a name that clients use',
  why: 'clients that use that name or address reject the connection',
  fix: "move the certificate and its key away, issue them again with kubeadm init phase certs and the machine's own configuration, and restart the static pod",
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf([...ofApiServer(view, machine), ...ofEtcd(machine)], { node: machine.name }),
    ),
});

function ofApiServer(view: AuditView, machine: Machine): readonly string[] {
  const used = certificateOf(machine, 'kube-apiserver', 'tls-cert-file');
  if (used === undefined) return [];
  const component = componentOn(machine, 'kube-apiserver');
  const range = (valueOf(component, 'service-cluster-ip-range') ?? '').split(',')[0] ?? '';
  const endpoint = hostOfServer(sharedValueAt(view, KUBEADM, 'controlPlaneEndpoint')?.value ?? '');
  // If the endpoint is a single machine, only that machine must serve it, and another rule reports it.
  const isOfAnother = view.machines.some(({ addresses, name }) => addresses.includes(endpoint) || name === endpoint);
  const wanted = [
    apiServerAddress(machine),
    addressInAnyRange(range, 1) ?? '',
    ...(isNeutralHost(endpoint) || isOfAnother ? [] : [endpoint]),
    ...SERVICE_NAMES,
  ];
  return lacking(used.certificate, wanted).map((name) => `${used.path} lacks ${name}`);
}

/** Members connect to each other by the peer URLs. API servers use the client URLs. */
function ofEtcd(machine: Machine): readonly string[] {
  const component = componentOn(machine, 'etcd');
  const pairs = [
    ['cert-file', 'advertise-client-urls'],
    ['peer-cert-file', 'initial-advertise-peer-urls'],
  ] as const;
  return pairs.flatMap(([flag, urls]) => {
    const used = certificateOf(machine, 'etcd', flag);
    const setting = settingOf(component, urls);
    // Another rule reports an advertised address that is not the machine's.
    const own = (setting?.value.split(',') ?? [])
      .map(hostOfServer)
      .filter((host) => !isAddress(host) || machine.addresses.includes(host));
    return used === undefined ? [] : lacking(used.certificate, own).map((name) => `${used.path} lacks ${name}`);
  });
}

function lacking({ names, addresses }: MachineCertificate, wanted: readonly string[]): readonly string[] {
  const all = [...names.map((name) => name.toLowerCase()), ...addresses];
  return [...new Set(wanted)].filter((name) => name !== '' && !all.includes(name));
}

export const certificateKeyMismatch = defineAuditRule({
  code: 'certificate-key-mismatch',
  severity: 'error',
  title: 'a certificate and its key do not match',
  why: 'the component still runs with the files that it read at its start. After its next restart, it does not start',
  fix: 'restore the key that belongs to the certificate, or reissue both with kubeadm init phase certs',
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

export const certificateOfDeparted = defineAuditRule({
  code: 'certificate-of-departed',
  severity: 'warning',
  title: 'certificates contain a removed machine',
  why: 'a machine that gets that name or address can pretend to be an API server or etcd member. The old client keys of the removed machine still give access to etcd',
  fix: 'delete the certificates and keys of that machine, and reissue the serving certificates without its name and address',
  judge: (view) => {
    const { departed } = view;
    return seenMachines(view).flatMap((machine) =>
      complainOf([...names(machine, departed), ...files(view, machine)], { node: machine.name }),
    );
  },
});

/** Certificates in use that contain the name or address of a removed machine. */
function names(machine: Machine, departed: ReadonlyMap<string, string>): readonly string[] {
  return certificatesInUse(machine).flatMap(({ path, certificate }) => {
    const stale = [...certificate.names, ...certificate.addresses].filter(
      (name) => departed.has(name) && !isOrdinaryInCertificates(name),
    );
    return stale.length === 0 ? [] : [`${path} contains ${stale.join(', ')}`];
  });
}

/** Certificates that were issued to a removed machine. */
function files(view: AuditView, { facts }: Machine): readonly string[] {
  const gone = namesOfMachines(view).gone.filter((name) => !isOrdinaryInCertificates(name));
  return Object.entries(facts?.certificates ?? {}).flatMap(([path, { subject }]) => {
    const name = gone.find((candidate) => wordIn(posix.basename(path), candidate) || wordIn(subject, candidate));
    return name === undefined ? [] : [`${path} (${subject}) is a certificate of ${name}`];
  });
}

const YEAR_MS = 365.25 * 86_400_000;
const MOST_YEARS = 10;
/** kubeadm's CAs are valid for ten years. Someone may have chosen twice as long on purpose. */
const MOST_YEARS_OF_AUTHORITY = 25;

export const certificateEndless = defineAuditRule({
  code: 'certificate-endless',
  severity: 'warning',
  title: 'certificates are valid for decades',
  why: 'etcd and kubeadm cannot revoke certificates. A key from an old disk or a backup gives access for decades, and nobody practises the renewal',
  fix: 'reissue them with the tool that made them: for one year, and their CA for ten years. In a cluster that kubewright has adopted, run kubewright rotate ca',
  judge: (view) => {
    const evidence = seenMachines(view).flatMap(({ name, facts }) => {
      const long = Object.entries(facts.certificates).filter(
        ([, certificate]) => yearsOf(certificate) > (isAuthority(certificate) ? MOST_YEARS_OF_AUTHORITY : MOST_YEARS),
      );
      const [first] = long;
      return first === undefined
        ? []
        : [
            `${name}: ${count(long.length, 'certificate')}, such as ${first[0]} (${first[1].subject}), valid for ${Math.round(yearsOf(first[1]))} years, until ${first[1].notAfter}`,
          ];
    });
    return complainOf(evidence);
  },
});

function yearsOf({ notBefore, notAfter }: MachineCertificate): number {
  return (Date.parse(notAfter) - Date.parse(notBefore)) / YEAR_MS;
}

function isAuthority({ isCA, subject, issuer }: MachineCertificate): boolean {
  return isCA || subject === issuer;
}
