import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { settingOf } from '../../../facts/machine/components.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import type { Severity } from '../../../rules/finding.ts';
import { complainBySeverity, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, type Machine } from './evidence/machine.ts';
import type { Repair } from '../../../rules/repair.ts';

/** The flags contain removed members, lack new ones, or name one member for all. */
export const etcdServersStale = defineAuditRule({
  code: 'etcd-servers-stale',
  severity: 'error',
  title: 'an API server uses etcd members that do not exist, or only one of several',
  why:
    'requests to a removed member time out, and the API server does not start if no member in its list works. ' +
    'With only one member in the list, the API server fails when that member fails',
  fix:
    'set --etcd-servers in the reported kube-apiserver manifests to the client URLs of all members, ' +
    'one control plane after another. Write them into etcd.external.endpoints of kubeadm-config too',
  isRepaired: true,
  grades: 'a warning if it uses only one member, on another machine',
  judge: (view) => {
    const { members } = view;
    if (members === undefined) return [];
    const clientUrls = members.flatMap(({ clientURLs }) => clientURLs);
    const judged = view.controlPlanes.flatMap((machine) => judgeServers(machine, clientUrls, members.length));
    return complainBySeverity(judged, (some) => complaintOf(some, members));
  },
});

interface JudgedServers {
  readonly severity: Severity;
  readonly line: string;
  readonly node: string;
  readonly where: string;
  readonly value: string;
}

function judgeServers(machine: Machine, clientUrls: readonly string[], memberCount: number): readonly JudgedServers[] {
  const setting = settingOf(componentOn(machine, 'kube-apiserver'), 'etcd-servers');
  if (setting === undefined) return [];
  const hosts = new Set(clientUrls.map(hostOfServer));
  const asked = [...new Set(setting.value.split(',').map((url) => hostOfServer(url)))];
  const dead = asked.filter((host) => !hosts.has(host) && !isNeutralHost(host) && !machine.addresses.includes(host));
  const isLocal = asked.some((host) => isNeutralHost(host) || machine.addresses.includes(host));
  const base = { node: machine.name, where: setting.where, value: setting.value };
  if (dead.length > 0)
    return [
      {
        ...base,
        severity: 'error',
        line:
          `${machine.name}: ${setting.where}: ` +
          `--etcd-servers=${setting.value} contains ${dead.join(', ')}, where etcd has no member`,
      },
    ];
  if (asked.length === 1 && !isLocal && memberCount > 1)
    return [
      {
        ...base,
        severity: 'warning',
        line:
          `${machine.name}: ${setting.where}: ` +
          `--etcd-servers=${setting.value} names only one of ${memberCount} members, on another machine`,
      },
    ];
  return [];
}

function complaintOf(some: readonly JudgedServers[], members: readonly EtcdMemberFact[]): Complaint {
  const [first, ...others] = some;
  // A learner rejects most requests of an API server (etcd documentation, learner).
  const voters = members.filter(({ isLearner }) => !isLearner);
  const servers = [...new Set(voters.flatMap(({ clientURLs }) => clientURLs))].sort();
  // If members advertise the same URL, that must be repaired first.
  // Otherwise the flags would contain one member for all.
  const isOneForEach = servers.length >= voters.length;
  return {
    evidence: [...some.map(({ line }) => line), `client URLs of the members: ${servers.join(', ')}`],
    ...(first !== undefined && others.length === 0 && { node: first.node }),
    ...(!isOneForEach && {
      fix:
        'give each etcd member its own --advertise-client-urls in its manifest, one after another. ' +
        'Wait until each is healthy; then run the audit again',
    }),
    ...(isOneForEach && { repair: etcdServers(some, servers) }),
  };
}

function etcdServers(some: readonly JudgedServers[], servers: readonly string[]): Repair {
  return {
    kind: 'etcd-servers',
    servers,
    shared: [],
    nodes: some.map(({ node, where, value }) => ({ node, where, from: value, to: servers.join(',') })),
  };
}
