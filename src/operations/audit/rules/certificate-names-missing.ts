import { addressInAnyRange, hostOfServer, isAddress, isNeutralHost } from '../../../facts/machine/addresses.ts';
import type { MachineCertificate } from '../facts/audit-facts.ts';
import { settingOf, valueOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, apiServerAddress, seenMachines, type Machine } from './evidence/machine.ts';
import { certificateOf } from './evidence/certificates-in-use.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

/** Names of the service kubernetes, without the longest one: that depends on the domain of the cluster. */
const SERVICE_NAMES = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];

/** The certificate must contain every name and address that clients use. */
export const certificateNamesMissing = defineAuditRule({
  code: 'certificate-names-missing',
  severity: 'error',
  title: 'a serving certificate lacks a name that clients use',
  why: 'clients that use that name or address reject the connection',
  fix:
    'move the certificate and its key away, ' +
    "issue them again with kubeadm init phase certs and the machine's own configuration, and restart the static pod",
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
