import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { extraArgsIn } from './evidence/shared-documents.ts';

const FLAGS = ['advertise-client-urls', 'initial-advertise-peer-urls'];

/**
 * Compares the URLs that a member advertises, and those in etcd's list of members, with the interfaces of its machine.
 */
export const etcdUrlForeign = defineAuditRule({
  code: 'etcd-url-foreign',
  severity: 'error',
  title: 'an etcd member has an address that its machine does not have',
  why:
    'the other members and the API servers connect to that address and do not reach this member. ' +
    'It counts as lost although it runs',
  fix:
    'give the member a peer URL with the address of its machine, with etcdctl member update. ' +
    'Correct the flags in the reported manifest or environment file, and restart the member',
  judge: (view) => {
    const shared = new Set(extraArgsIn(view, 'etcd.local').map(({ flag }) => flag));
    return seenMachines(view).flatMap((machine) => {
      const own = machine.facts.addresses.map(({ address }) => address);
      const component = componentOn(machine, 'etcd');
      const foreign = (urls: readonly string[]): readonly string[] =>
        urls.filter((url) => !own.includes(hostOfServer(url)) && !isNeutralHost(hostOfServer(url)));
      const flags = FLAGS.filter((flag) => !shared.has(flag)).flatMap((flag) => {
        const setting = settingOf(component, flag);
        return setting === undefined
          ? []
          : foreign(setting.value.split(',')).map(
              (url) => `${setting.where}: --${flag} contains ${url}; the machine has ${machine.addresses.join(', ')}`,
            );
      });
      const listed =
        flags.length > 0
          ? []
          : listedUrls(view, settingOf(component, 'name')?.value).flatMap(({ kind, url }) =>
              foreign([url]).length > 0
                ? [`etcd has the ${kind} URL ${url} for its member; the machine has ${machine.addresses.join(', ')}`]
                : [],
            );
      return complainOf([...flags, ...listed], { node: machine.name });
    });
  },
});

/** URLs of a member in etcd's list. Empty if several members share the name, because their machine is then unclear. */
function listedUrls(
  { members = [] }: AuditView,
  name: string | undefined,
): readonly { readonly kind: string; readonly url: string }[] {
  const [member, ...others] = members.filter((candidate) => candidate.name === name);
  if (name === undefined || member === undefined || others.length > 0) return [];
  return [
    ...member.peerURLs.map((url) => ({ kind: 'peer', url })),
    ...member.clientURLs.map((url) => ({ kind: 'client', url })),
  ];
}
