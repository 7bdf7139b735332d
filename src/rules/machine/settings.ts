import type { HostFacts } from '../../facts/host-facts.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { recordedFeatures } from '../../facts/recorded-features.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { EXISTING_CLUSTER } from '../../model/etcd.ts';
import type { Feature, Features } from '../../model/features.ts';
import { tolerance } from '../../model/quorum.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { controlPlanesOf, type ExpectedCluster } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import type { VerifyInput, VerifyRule, SettingCheck } from '../verify/verify-input.ts';
import { isPendingOn } from '../../facts/drift.ts';
import { PLAIN_SYSTEM } from '../../model/node-system.ts';

/** The probes of this rule follow from the cluster file. */
export function nodeSettingsProbes(
  expected: ExpectedCluster,
  checks: readonly SettingCheck[],
): readonly ProbeRequest[] {
  const systems = [...new Set(expected.nodes.map(({ system }) => system ?? PLAIN_SYSTEM))];
  return systems.flatMap((system) => checks.flatMap(({ probes }) => probes(system, expected)));
}

/** The node's own records show the settings of the file, so somebody has changed the node since. */
const wasApplied = (node: string, { drift }: VerifyInput): boolean =>
  drift?.state === 'known' && !isPendingOn(drift.value, node);

export const nodeSettings: VerifyRule = defineRule({
  code: 'node-settings',
  severity: 'warning',
  grades: 'an error if no change of the cluster file waits for the node',
  title: 'the node differs from its settings in the cluster file',
  why: 'pods that rely on a package, a kernel setting, a runtime or a registry fail on this node',
  fix: 'run kubewright apply. If the difference comes back, find the program that changes it, such as tuned',
  command: 'kubewright apply',
  judge: (input: VerifyInput) =>
    input.expected.nodes
      .filter(({ system }) => system !== undefined || input.expected.registryCas !== undefined)
      .flatMap((node) =>
        onHost(node, input, 'its settings', (host) => {
          const found = input.settings.flatMap((each) =>
            each.differences(node.system ?? PLAIN_SYSTEM, host, input.expected),
          );
          const lines = found.filter((each) => typeof each === 'string');
          return [
            ...found.flatMap((each) => (typeof each === 'string' ? [] : { node: node.name, ...each })),
            ...complainOf(lines, { node: node.name, ...(wasApplied(node.name, input) && { severity: 'error' }) }),
          ];
        }),
      ),
});

/** systemd's own hard limit. Only a login with a lower one was limited on purpose. */
const USUAL_OPEN_FILES = 524_288;

function judgeHost(node: string, { platform }: HostFacts, held: Features): readonly Verdict[] {
  const advise = (name: Feature, isWrong: boolean, evidence: string): readonly Verdict[] =>
    complainOf(isWrong && !held.has(name) ? [evidence] : [], {
      node,
      fix: `add ${name} to spec.defaults, and run kubewright apply`,
    });
  const { openFilesHardLimit: limit, hasCapSysResource, isResolvedBypassed = false } = platform;
  const isLimited = limit < USUAL_OPEN_FILES && hasCapSysResource;
  return [
    ...advise('full-file-limit', isLimited, `pods get the limit of the SSH login, which is ${limit} open files`),
    ...advise(
      'machine-resolver',
      isResolvedBypassed,
      'by default, pods follow systemd-resolved, which /etc/resolv.conf does not use',
    ),
  ];
}

/** A member that lists others needs their votes, so it cannot start a cluster of its own. */
function judgeMember(node: string, { processes }: HostFacts): readonly Verdict[] {
  const { args = [] } = processes.find(({ name }) => name === 'etcd') ?? {};
  const members = args.findLast((word) => word.startsWith('--initial-cluster='));
  if (members === undefined || members.includes(',') || args.includes(EXISTING_CLUSTER)) return [];
  return complainOf([`etcd lists only itself, and lacks ${EXISTING_CLUSTER}`], {
    node,
    severity: 'notice',
    title: 'the etcd member would start an empty cluster if its data were missing',
    fix: 'set spec.defaults: [no-empty-etcd], and run kubewright apply. The member restarts, and the API pauses meanwhile',
  });
}

export const oldDefault: VerifyRule = defineRule({
  code: 'old-default',
  severity: 'warning',
  grades: 'a notice if etcd lacks no-empty-etcd, and has too few members to get it without a pause',
  title: 'a default of an earlier kubewright does not suit the machine',
  why: 'a running cluster keeps its defaults. Here, pods may run out of files or miss names that the machine finds, or etcd may start without its data',
  fix: 'add the newer default to spec.defaults, and run kubewright apply',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) => {
      const held = recordedFeatures(cluster);
      // Otherwise the next `apply` restarts the member by itself.
      const needsAsking = !held.has('no-empty-etcd') && tolerance(controlPlanesOf(expected).length) === 0;
      return knownHosts(snapshot).flatMap(([node, host]) => [
        ...judgeHost(node, host, held),
        ...(needsAsking ? judgeMember(node, host) : []),
      ]);
    }),
});
