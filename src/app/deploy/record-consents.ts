import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { takenOverBy } from '../../facts/decisions/node-owners.ts';
import { unknownInRecord, writerOf } from '../../facts/record-writer.ts';
import { wordsOfRollback } from '../../facts/rolled-back.ts';
import { OWN_VERSION } from '../../model/own-version.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import type { Change } from '../../planners/changes/change.ts';
import { lostDefaults } from '../../planners/changes/cluster-record.ts';
import type { DeployAnswer, DeployInput } from '../../planners/deploy/plan-deploy.ts';
import type { Consent } from '../consents/consents.ts';
import { raise, type Objection } from '../consents/missing-consents.ts';
import type { PlanContext } from './plan-context.ts';

/**
 * Reports where the plan goes against the cluster's record. Returns the consents that it needs, and rejects a run
 * without them. Nothing here may stop a restore.
 */
export function checkRecordConsents(
  { plan, changes }: DeployAnswer,
  { cluster, snapshot }: Pick<DeployInput, 'cluster' | 'snapshot'>,
  context: PlanContext,
): readonly Consent[] {
  if (snapshot.cluster.state !== 'known' || context.mode.kind === 'restore' || plan.steps.length === 0) return [];
  const seen = snapshot.cluster.value;
  const lost = [...lostDefaults(new DraftBoard(snapshot))];
  if (lost.length > 0)
    context.onProgress(
      `the cluster's record has lost the defaults ${lost.join(', ')}, probably to an earlier kubewright. This plan restores them`,
      'notice',
    );
  const objections = [
    ...ofLaterKubewright(seen, cluster.wide.name),
    ...changes.flatMap((change) => ofRollback(seen, change)),
    ...takenOverBy(cluster, seen).map(ofTakeOver),
  ];
  for (const objection of objections) raise(objection, context);
  return objections.map(({ consent }) => consent);
}

function ofLaterKubewright(seen: ClusterFacts, name: string): readonly Objection[] {
  const unknown = unknownInRecord(seen);
  if (unknown.length === 0) return [];
  return [
    {
      consent: { code: 'newer-record', node: name },
      what: `this plan may undo the work of ${wordsOfWriter(writerOf(seen))}`,
      details: unknown.map((each) => `the cluster has ${each}, which kubewright ${OWN_VERSION} does not know`),
      advice: 'update kubewright. To continue with this one',
    },
  ];
}

function ofRollback(seen: ClusterFacts, change: Change): readonly Objection[] {
  if (change.change !== 'version' || change.isRollback) return [];
  const who = wordsOfRollback(seen, change.to);
  if (who === undefined) return [];
  return [
    {
      consent: { code: 'upgrade-again', node: change.to },
      what: `this plan upgrades to Kubernetes ${change.to}, which ${who}`,
      advice: 'check spec.kubernetes.version, because the file may be older than the rollback. To upgrade again',
    },
  ];
}

const ofTakeOver = (node: string): Objection => ({
  consent: { code: 'take-over', node },
  what: `this plan takes over ${node}, which others have joined`,
  details: [`${node} gets kubewright's binaries and settings. A later removal cannot restore its machine`],
  advice: 'to leave it as it is, remove it from the cluster file. To take it over',
});

const wordsOfWriter = (version: string | undefined): string =>
  version === undefined || version === OWN_VERSION ? 'a later kubewright' : `kubewright ${version}`;
