import { posix } from 'node:path';
import { isOrdinaryInCertificates } from '../../../rules/evidence/ordinary-words.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';
import { certificatesInUse } from './evidence/certificates-in-use.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';

export const certificateOfDeparted = defineAuditRule({
  code: 'certificate-of-departed',
  severity: 'warning',
  title: 'certificates contain a removed machine',
  why:
    'a machine that gets that name or address can pretend to be an API server or etcd member. ' +
    'The old client keys of the removed machine still give access to etcd',
  fix:
    'delete the certificates and keys of that machine, ' +
    'and reissue the serving certificates without its name and address',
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
