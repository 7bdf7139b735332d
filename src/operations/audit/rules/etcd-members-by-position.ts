import { hostOfServer } from '../../../facts/machine/addresses.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

const NUMBERED = /^(.*?)(\d+)$/;

/** A new order of the list renames members. */
export const etcdMembersByPosition = defineAuditRule({
  code: 'etcd-members-by-position',
  severity: 'notice',
  title: 'etcd members are named by their position in a list',
  why:
    'the deployment tool numbers members by the order of its inventory. ' +
    'If that order changes, a new member may get the name of an existing one',
  fix:
    'nothing to do while the order of the inventory stays. ' +
    'Before you add or remove a machine, set the name of each member there',
  judge: ({ members, machines }) => {
    const named = (members ?? []).flatMap(({ name, peerURLs }) => {
      const machine = machines.find(({ addresses }) => peerURLs.some((url) => addresses.includes(hostOfServer(url))));
      return machine === undefined || machine.name === name || !NUMBERED.test(name)
        ? []
        : [{ member: name, machine: machine.name, stem: NUMBERED.exec(name)?.[1] }];
    });
    const isNumbered =
      named.length > 1 && named.length === members?.length && new Set(named.map(({ stem }) => stem)).size === 1;
    return complainOf(
      isNumbered
        ? [
            `members ${named
              .map(({ member, machine }) => `${member} on ${machine}`)
              .sort()
              .join(', ')}`,
          ]
        : [],
    );
  },
});
