import { hostOfServer } from '../../../facts/machine/addresses.ts';
import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { initialCluster } from './evidence/departed.ts';

/** etcd reads this value only when it starts without data. Then it must be correct. */
export const etcdInitialClusterStale = defineAuditRule({
  code: 'etcd-initial-cluster-stale',
  severity: 'notice',
  title: 'the initial cluster of an etcd member contains removed members',
  why:
    'etcd ignores this list while the member has its data. ' +
    'If the data is lost, the member does not start with this list, or waits for the removed one',
  fix:
    'nothing to do while the member has its data. ' +
    'If you add the member again, use the list that etcdctl member add prints',
  judge: (view) => {
    const { members } = view;
    if (members === undefined) return [];
    const peers = members.flatMap(({ peerURLs }) => peerURLs.map(hostOfServer));
    const isOfMachine = (host: string): boolean => view.machines.some(({ addresses }) => addresses.includes(host));
    const evidence = seenMachines(view).flatMap((machine) => {
      const setting = settingOf(componentOn(machine, 'etcd'), 'initial-cluster');
      const gone = initialCluster(setting?.value).filter(
        ({ name, url }) =>
          !peers.includes(hostOfServer(url)) &&
          !members.some((member) => member.name === name) &&
          !isOfMachine(hostOfServer(url)),
      );
      return setting === undefined || gone.length === 0
        ? []
        : [
            `${machine.name}: ${setting.where}: ` +
              `contains ${gone.map(({ name, url }) => `${name}=${url}`).join(', ')}, where etcd has no member`,
          ];
    });
    return complainOf(evidence);
  },
});
