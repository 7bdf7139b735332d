import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { settingOf, valueOf } from '../../../facts/machine/components.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import type { Severity } from '../../../rules/finding.ts';
import type { Repair } from '../../../rules/repair.ts';
import { complainBySeverity, complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { initialCluster } from './evidence/departed.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';
import { extraArgsIn, listAt } from './evidence/shared-documents.ts';
import { sharedByMachines } from './twins.ts';

/** Names and URLs must be unique among members, in etcd's list and in the arguments of the processes. */
export const sameEtcdIdentity = defineAuditRule({
  code: 'same-etcd-identity',
  severity: 'error',
  title: 'two etcd members have the same name or peer URL',
  why: 'etcd identifies members by these values. It mistakes one member for the other, and one of them does not start after its next restart',
  fix: "give each member its own --name and --initial-advertise-peer-urls, and restart only one at a time. If etcd lists a wrong peer URL, correct it with etcdctl member update. Replace a member only if its data is a copy of another member's",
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

const FLAGS = ['advertise-client-urls', 'initial-advertise-peer-urls'];

/**
 * Compares the URLs that a member advertises, and those in etcd's list of members, with the interfaces of its machine.
 */
export const etcdUrlForeign = defineAuditRule({
  code: 'etcd-url-foreign',
  severity: 'error',
  title: 'an etcd member has an address that its machine does not have',
  why: 'the other members and the API servers connect to that address and do not reach this member. It counts as lost although it runs',
  fix: 'give the member a peer URL with the address of its machine, with etcdctl member update. Correct the flags in the reported manifest or environment file, and restart the member',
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

/** The flags contain removed members, lack new ones, or name one member for all. */
export const etcdServersStale = defineAuditRule({
  code: 'etcd-servers-stale',
  severity: 'error',
  title: 'an API server uses etcd members that do not exist, or only one of several',
  why: 'requests to a removed member time out, and the API server does not start if no member in its list works. With only one member in the list, the API server fails when that member fails',
  fix: 'set --etcd-servers in the reported kube-apiserver manifests to the client URLs of all members, one control plane after another. Write them into etcd.external.endpoints of kubeadm-config too',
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
        line: `${machine.name}: ${setting.where}: --etcd-servers=${setting.value} contains ${dead.join(', ')}, where etcd has no member`,
      },
    ];
  if (asked.length === 1 && !isLocal && memberCount > 1)
    return [
      {
        ...base,
        severity: 'warning',
        line: `${machine.name}: ${setting.where}: --etcd-servers=${setting.value} names only one of ${memberCount} members, on another machine`,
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

/** The list was written by `kubeadm init` and does not follow the members. */
export const sharedEtcdEndpoints = defineAuditRule({
  code: 'shared-etcd-endpoints',
  severity: 'error',
  title: 'kubeadm-config has an outdated list of etcd members',
  why: 'every control plane that joins or is upgraded gets this list for its API server. Requests wait for removed members. If members are missing, the API server fails when the listed ones fail',
  fix: 'write the client URLs of the current members into etcd.external.endpoints in the ConfigMap kube-system/kubeadm-config',
  isRepaired: true,
  grades: 'a warning if the list only lacks members',
  judge: (view) => {
    const listed = listAt(view, KUBEADM, 'etcd.external.endpoints');
    if (listed.length === 0 || view.members === undefined) return [];
    const urls = view.members.flatMap(({ clientURLs }) => clientURLs);
    const hosts = urls.map(hostOfServer);
    const dead = listed.filter(({ value }) => !hosts.includes(hostOfServer(value)));
    const missing = urls.filter((url) => !listed.some(({ value }) => hostOfServer(value) === hostOfServer(url)));
    if (dead.length === 0 && missing.length === 0) return [];
    return [
      {
        severity: dead.length > 0 ? 'error' : 'warning',
        evidence: [
          ...dead.map(({ where, value }) => `${where} is ${value}, where etcd has no member`),
          ...missing.map((url) => `${listed[0]?.where.replace(/\.\d+$/, '')} lacks the member at ${url}`),
        ],
        repair: {
          kind: 'etcd-servers',
          servers: [...urls].sort(),
          shared: listed.map(({ place }) => place),
          nodes: [],
        },
      },
    ];
  },
});

/** kubeadm uses the first `advertise-client-urls` in the shared arguments as `--etcd-servers` of every API server. */
export const sharedEtcdIdentity = defineAuditRule({
  code: 'shared-etcd-identity',
  severity: 'warning',
  title: "kubeadm-config gives one etcd member's name or address to every member",
  why: 'every member that joins uses that name or address as its own, and every API server uses only that one member. If it fails, all API servers fail',
  fix: 'remove the flag from etcd.local.extraArgs in the ConfigMap kube-system/kubeadm-config. kubeadm sets it itself on each control plane',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) => leakedArgs(view, ({ component }) => component === 'etcd').map((leak) => complainOfLeak(view, leak)),
});

/** etcd reads this value only when it starts without data. Then it must be correct. */
export const etcdInitialClusterStale = defineAuditRule({
  code: 'etcd-initial-cluster-stale',
  severity: 'notice',
  title: 'the initial cluster of an etcd member contains removed members',
  why: 'etcd ignores this list while the member has its data. If the data is lost, the member does not start with this list, or waits for the removed one',
  fix: 'nothing to do while the member has its data. If you add the member again, use the list that etcdctl member add prints',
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
            `${machine.name}: ${setting.where}: contains ${gone.map(({ name, url }) => `${name}=${url}`).join(', ')}, where etcd has no member`,
          ];
    });
    return complainOf(evidence);
  },
});

/** `kubeadm init` writes such a manifest for the first member, and `kubeadm upgrade` for every member. */
export const etcdMayStartEmpty = defineAuditRule({
  code: 'etcd-may-start-empty',
  severity: 'notice',
  title: 'an etcd member would start a new cluster if its data were missing',
  why: 'if its disk is replaced or not mounted at a boot, the member starts without the others. Its API server then serves an empty cluster',
  fix: 'if kubewright manages the cluster, run kubewright apply. With fewer than three control planes, first add no-empty-etcd to spec.defaults. Otherwise, give etcd the flag --initial-cluster-state=existing, and restart only one member at a time. kubeadm upgrade removes the flag, unless a patch adds it. Do not put it into kubeadm-config',
  judge: (view) =>
    complainOf(
      seenMachines(view).flatMap((machine) => {
        const etcd = componentOn(machine, 'etcd');
        const list = settingOf(etcd, 'initial-cluster');
        // A member that lists others needs their votes.
        const isAlone = list !== undefined && new Set(initialCluster(list.value).map(({ name }) => name)).size === 1;
        return isAlone && valueOf(etcd, 'initial-cluster-state') !== 'existing'
          ? [`${machine.name}: ${list.where}: lists only this member, without --initial-cluster-state=existing`]
          : [];
      }),
    ),
});
