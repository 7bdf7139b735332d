import type { TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule, Explanation, FailureEvidence } from './cause.ts';

/** Where to search for a text. `output` is the output of the failed script. */
export type Source = 'output' | 'kubelet' | 'runtime' | 'containers';

const linesOf: Readonly<Record<Exclude<Source, 'output'>, (facts: TroubleFacts) => readonly string[]>> = {
  kubelet: ({ kubeletLog }) => kubeletLog,
  runtime: ({ runtimeLog }) => runtimeLog,
  containers: ({ ended }) => ended.flatMap(({ log }) => log),
};

/** A line that shows the cause, with the match of the pattern. */
export interface Found {
  readonly line: string;
  readonly words: RegExpExecArray;
}

/**
 * Returns the newest matching line from the first source that has one. Escaped quotes are replaced by plain ones first.
 */
export function findWords(
  { output, facts }: FailureEvidence,
  sources: readonly Source[],
  pattern: RegExp,
): Found | undefined {
  for (const source of sources) {
    const lines = source === 'output' ? output : linesOf[source](facts);
    for (const line of lines.toReversed()) {
      const words = pattern.exec(line.replaceAll(/\\+"/g, '"'));
      if (words !== null) return { line, words };
    }
  }
  return undefined;
}

export interface TextCause extends Omit<CauseRule, 'explain'> {
  readonly in: readonly Source[];
  readonly pattern: RegExp;
  /** Gets the node and the groups of the pattern. */
  readonly say: (node: string, ...groups: readonly string[]) => string;
}

/** Defines a cause that programs report themselves, in a text that does not change. */
function defineTextCause({ in: sources, pattern, say, ...rule }: TextCause): CauseRule {
  const explain = (evidence: FailureEvidence): Explanation | undefined => {
    const found = findWords(evidence, sources, pattern);
    if (found === undefined) return undefined;
    const [, ...groups] = found.words;
    return {
      what: say(evidence.node, ...groups.map((group) => group ?? '')),
      seen: evidence.output.includes(found.line) ? [] : [found.line],
    };
  };
  return { ...rule, explain };
}

const AGAIN = 'then run the command again';

/**
 * Reasons that the kubelet logs when it does not start.
 * Sources: pkg/kubelet and cmd/kubelet of Kubernetes, and reports of kubeadm users.
 */
export const kubeletCauses = [
  defineTextCause({
    code: 'swap-on',
    meaning: 'the node has swap, and its kubelet does not start with it',
    remedy: `turn swap off (swapoff -a, and in /etc/fstab), ${AGAIN}`,
    in: ['kubelet', 'output'],
    pattern: /running with swap on is not supported/i,
    say: (node) => `the kubelet of ${node} does not start: swap is on`,
  }),
  defineTextCause({
    code: 'cgroup-v1',
    meaning: 'the node has cgroup v1, which this kubelet does not support',
    remedy: `start the node with systemd.unified_cgroup_hierarchy=1 on its kernel command line, ${AGAIN}`,
    in: ['kubelet'],
    pattern: /not run on a host using cgroup v1|cgroup v1 support is (?:unsupported|removed)/i,
    say: (node) => `the kubelet of ${node} does not start: the node has cgroup v1`,
  }),
  defineTextCause({
    code: 'cgroup-drivers-differ',
    meaning: 'the kubelet and the container runtime use different cgroup drivers',
    remedy: `let both use systemd: cgroupDriver of the kubelet, SystemdCgroup in /etc/containerd/config.toml, ${AGAIN}`,
    in: ['kubelet'],
    pattern: /kubelet cgroup driver: "(\w+)" is different from \w+ cgroup driver: "(\w+)"/,
    say: (node, kubelet, runtime) =>
      `the kubelet of ${node} does not start: its cgroup driver is ${kubelet}, that of the runtime is ${runtime}`,
  }),
  defineTextCause({
    code: 'kubelet-config',
    meaning: 'the kubelet rejects its configuration',
    remedy: `correct the settings of the kubelet in the cluster file or in /var/lib/kubelet/config.yaml, ${AGAIN}`,
    in: ['kubelet'],
    // Before kubeadm has written the file, every kubelet complains that there is none.
    pattern: /failed to (?:load|decode|validate) kubelet config(?!.*no such file).*?error: (.*?)"?$/i,
    say: (node, why) => `the kubelet of ${node} rejects its configuration: ${why}`,
  }),
  defineTextCause({
    code: 'runtime-without-cri',
    meaning: 'containerd runs without the interface that the kubelet needs',
    remedy: `journalctl -u containerd shows why a plugin has failed to load. If its database is invalid, run kubewright apply. Otherwise, check containerd.defaultRuntime and containerd.config in the cluster file, or remove cri from disabled_plugins in /etc/containerd/config.toml and restart containerd, ${AGAIN}`,
    in: ['output', 'kubelet'],
    pattern: /unknown service runtime\.v1\.RuntimeService|CRI v1 runtime API is not implemented/,
    say: (node) => `containerd of ${node} runs without its CRI plugin`,
  }),
];

/** Reasons in the surroundings of the kubelet, such as the clock, packages, the disk or the network. */
export const surroundingCauses = [
  defineTextCause({
    code: 'etcd-full',
    meaning: 'the database of etcd has reached its quota, so the API rejects changes',
    remedy: `run kubewright etcd defrag, ${AGAIN}`,
    in: ['output', 'kubelet', 'containers'],
    pattern: /mvcc: database space exceeded/,
    say: () => 'etcd accepts no changes: its database has reached its quota',
  }),
  defineTextCause({
    code: 'etcd-still-full',
    meaning: 'a defragmentation gave back too little, because the database of etcd is full of objects',
    remedy: `delete objects that nobody needs, ${AGAIN}. kubectl delete still works for most of them`,
    in: ['output'],
    pattern: /the database of etcd still has (.*) after the defragmentation/,
    say: (_node, size) => `etcd still accepts no changes: its database has ${size}, and old revisions are removed`,
  }),
  defineTextCause({
    code: 'clock-wrong',
    meaning: 'the clock of the node is wrong, so it accepts no certificate',
    remedy: `set the clock and keep it synchronized (timedatectl set-ntp true), ${AGAIN}`,
    in: ['output', 'kubelet', 'containers'],
    pattern: /certificate has expired or is not yet valid: current time (\S+) is before (\S+)/,
    say: (node, now, from) =>
      `the clock of ${node} is behind: it shows ${now}, and the certificate is valid from ${from}`,
  }),
  defineTextCause({
    code: 'certificate-expired',
    meaning: 'the node got an expired certificate from a server',
    remedy: `renew it (kubewright certs renew), ${AGAIN}`,
    in: ['output', 'kubelet', 'containers'],
    pattern: /certificate has expired or is not yet valid: current time (\S+) is after ([^\s,"]+)/,
    say: (node, _now, until) => `${node} got an expired certificate from a server: it was valid until ${until}`,
  }),
  defineTextCause({
    code: 'kernel-outdated',
    meaning: 'mirrors keep kernel modules only for the newest minor release, and the node runs an older kernel',
    remedy: `run dnf install --best kernel kernel-modules-extra on the node, reboot it, ${AGAIN}`,
    in: ['output'],
    pattern: /Unable to find a match: kernel-modules-extra-(\S+)/,
    say: (node, kernel) => `the package sources of ${node} have no modules for its running kernel ${kernel}`,
  }),
  defineTextCause({
    code: 'virtual-address-silent',
    meaning: 'the network drops packets for the virtual IP, as most clouds do, or no control plane holds it',
    remedy: `read the lines of keepalived. In a cloud, use spec.endpoint.external with a load balancer instead, ${AGAIN}`,
    in: ['output'],
    pattern: /timed out waiting for: an API server at the virtual address (\S+)/,
    say: (node, address) => `${node} gets no answer at the virtual IP ${address}`,
  }),
  defineTextCause({
    code: 'packages-unavailable',
    meaning: 'the package manager of the node cannot install what the node needs',
    remedy: `repair the package sources of the node, ${AGAIN}`,
    in: ['output'],
    pattern: new RegExp(
      '^(?:E: |Error: )((?:Unable to locate package|Failed to fetch|Package .* has no installation candidate|Unable to find a match|Failed to download|Unable to correct problems|dpkg was interrupted|Could not get lock).*)',
    ),
    say: (node, why) => `packages cannot be installed on ${node}: ${why}`,
  }),
  defineTextCause({
    code: 'download-failed',
    meaning: 'the node cannot download a program',
    remedy: `make sure that the node reaches the address, set a mirror in spec.distribution, or remove mode: pull, ${AGAIN}`,
    in: ['output'],
    pattern: /^curl: \(\d+\) (.*)/,
    say: (node, why) => `${node} cannot download a program: ${why}`,
  }),
  defineTextCause({
    code: 'plugin-missing',
    meaning: 'a network configuration on the node needs a program that is not installed',
    remedy: `remove the configurations of earlier networks from /etc/cni/net.d, ${AGAIN}`,
    in: ['kubelet', 'runtime'],
    pattern: /failed to find plugin "([^"]+)" in path/,
    say: (node, plugin) =>
      `pods on ${node} get no network: its configuration names plugin ${plugin}, which is not installed`,
  }),
  defineTextCause({
    code: 'disk-slow',
    meaning: 'the disk of the node is too slow: the runtime does not create containers in time',
    remedy: `give the node a faster disk, or wait until other programs use it less, ${AGAIN}`,
    in: ['kubelet'],
    pattern: /failed to reserve (?:container|sandbox) name/,
    say: (node) => `the runtime of ${node} does not create containers in time: its disk is slow`,
  }),
  defineTextCause({
    code: 'api-unreachable',
    fails: ['network'],
    meaning: 'the node does not reach an API server',
    remedy: `make sure that the control planes run and that no firewall blocks the node, ${AGAIN}`,
    in: ['output'],
    // The kubelet reports a failed probe of a pod in the same words, and etcd a member that is down.
    pattern: new RegExp(
      '(?<!probe failed: )(?:Get|Post|Put|Patch) "https://([^/"]+)(?<!:2379|:2380)/[^"]*":.*?(connection refused|' +
        'no route to host|i/o timeout|network is unreachable|no such host)',
    ),
    say: (node, server, why) => `${node} does not reach the API server at ${server}: ${why}`,
  }),
  defineTextCause({
    code: 'join-unanswered',
    meaning: 'no API server answered kubeadm join, which waits five minutes',
    remedy: `make sure that the control planes run and that no firewall blocks the node, ${AGAIN}`,
    in: ['output'],
    pattern: /failed to request the cluster-info ConfigMap: .*(?:context deadline|EOF)/,
    say: (node) => `no API server answered while ${node} tried to join`,
  }),
];

/**
 * A member with older data has forgotten votes and writes that it confirmed (kubeadm, `rollbackEtcdData` in
 * phases/upgrade/staticpods.go).
 */
export const etcdRolledBackCause = defineTextCause({
  code: 'etcd-rolled-back',
  meaning:
    'kubeadm put an older copy of the data of an etcd member back, which may lack writes that the member has confirmed',
  remedy:
    'if the cluster has other control planes, remove this node with kubewright node remove, and add it again. Otherwise check the cluster with kubewright verify',
  in: ['output'],
  pattern:
    /Rolling back etcd data|Etcd data rollback successful|fatal error (?:rolling back|upgrading) local etcd cluster/,
  say: (node) => `the upgrade of etcd failed on ${node}, and kubeadm put an older copy of its data back`,
});

export const newVersionFailsCause = defineTextCause({
  code: 'new-version-fails',
  meaning: 'a component of a control plane does not work with the new version of Kubernetes',
  remedy: `correct what its messages name, such as a flag, ${AGAIN}`,
  in: ['output'],
  pattern: /^(etcd|kube-[a-z-]+) does not work on \S+ with (v\d+\.\d+\.\d+(?:-rc\.\d+)?)/,
  say: (node, component, version) => `${component} does not work on ${node} with ${version}`,
});
