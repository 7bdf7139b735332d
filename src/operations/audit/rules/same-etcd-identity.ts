import { valueOf } from '../../../facts/machine/components.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn } from './evidence/machine.ts';
import { sharedByMachines } from './evidence/same-identity.ts';

/** Names and URLs must be unique among members, in etcd's list and in the arguments of the processes. */
export const sameEtcdIdentity = defineAuditRule({
  code: 'same-etcd-identity',
  severity: 'error',
  title: 'two etcd members have the same name or peer URL',
  why:
    'etcd identifies members by these values. ' +
    'It mistakes one member for the other, and one of them does not start after its next restart',
  fix:
    'give each member its own --name and --initial-advertise-peer-urls, and restart only one at a time. ' +
    'If etcd lists a wrong peer URL, correct it with etcdctl member update. ' +
    "Replace a member only if its data is a copy of another member's",
  judge: (view) => {
    const listed = listedTwice(view);
    // Do not report the same problem a second time from the processes.
    return listed.length > 0 ? listed : startedTwice(view);
  },
});

function listedTwice({ members = [] }: AuditView): readonly Complaint[] {
  const names = members
    .map(({ name }) => name)
    .filter((name, index, all) => name !== '' && all.indexOf(name) !== index);
  const urls = members.flatMap(({ peerURLs }) => peerURLs).filter((url, index, all) => all.indexOf(url) !== index);
  return complainOf([
    ...names.map((name) => `two members are called ${name}`),
    ...urls.map((url) => `two members have the peer URL ${url}`),
  ]);
}

function startedTwice(view: AuditView): readonly Complaint[] {
  const of = (flag: string) =>
    sharedByMachines(view, `etcd --${flag}`, (machine) => {
      const value = valueOf(componentOn(machine, 'etcd'), flag);
      return value === undefined ? [] : [value];
    });
  return [...of('name'), ...of('initial-advertise-peer-urls')];
}
