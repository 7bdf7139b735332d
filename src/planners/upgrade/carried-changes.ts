import type { Topic } from '../../facts/attempts.ts';
import { failedChangeWords } from '../../facts/decisions/rollout-stops.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Setting } from '../board/step-types.ts';
import { runtimeActions } from '../machine/prepare-actions.ts';
import { settingsOf } from '../machine/settings-of.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import type { Planning } from '../planning/planning.ts';
import { upgradeSettingsReader } from '../settings/plan-kubelets.ts';

/**
 * Another version of Kubernetes writes all settings of kubelets, runtimes and kube-proxy again.
 * Returns why that would take a change past the rollout rule.
 */
export function whyNoRewrite(planning: Planning, contexts: readonly NodeContext[]): string | undefined {
  const { account, rule } = planning.board;
  if (rule.whyLimited !== undefined)
    return `the new version would also bring a change that still waits for a drain. ${rule.whyLimited}`;
  const due = contexts.filter(
    (context) => account.takesTurns(context.node.name) && runsOtherKubelet(planning, context),
  );
  const failedWith = (topic: Topic, settings: (context: NodeContext) => readonly Setting[]): readonly string[] =>
    rule.failedWith(topic, () => due.map((each) => ({ node: each.node.name, topic, settings: settings(each) })));
  const failed = new Set([
    ...failedWith('kubelet', upgradeSettingsReader(planning)),
    ...failedWith('machine', (context) => settingsOf(planning, context, runtimeActions(planning, context))),
  ]);
  if (failed.size === 0) return undefined;
  return `the new version would also bring a change of settings to more nodes. ${failedChangeWords([...failed])}`;
}
