import type { HostFacts } from '../../facts/host-facts.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import type { Feature, Features } from '../../model/features.ts';
import { complainOf, defineRule, type Verdict, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';
import { recordedFeatures } from '../../facts/recorded-features.ts';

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

export const oldDefault: VerifyRule = defineRule({
  code: 'old-default',
  severity: 'warning',
  title: 'a default of an earlier kubewright does not suit the machine',
  why: 'a running cluster keeps its defaults. Here, pods may run out of files, or miss names that the machine finds',
  fix: 'add the newer default to spec.defaults, and run kubewright apply',
  judge: ({ snapshot }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) => {
      const held = recordedFeatures(cluster);
      return knownHosts(snapshot).flatMap(([node, host]) => judgeHost(node, host, held));
    }),
});
