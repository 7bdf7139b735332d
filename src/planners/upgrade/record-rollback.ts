import type { Action } from '../../actions/action.ts';
import { HIGHEST_VERSION, highestVersionKey, imageVersion } from '../../facts/node-versions.ts';
import {
  ROLLED_BACK_ENTRY,
  rollbackAuthorEntry,
  rolledBackReleases,
  rolledBackText,
  wordsOfRollback,
} from '../../facts/rolled-back.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { toHostId, type Planned } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { DraftNeed, SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal, means } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import type { Planning } from '../planning/planning.ts';

/** Records who rolls back from this version, and the highest version, which limits later rollbacks. */
export function recordVersion({ board, wide }: Planning, version: string, turns: Turns): void {
  const cluster = board.peek();
  const before = cluster.state === 'known' ? rolledBackReleases(cluster.value) : [];
  const isHighest = compareVersions(version, board.read(undefined, highestVersionKey) ?? '') > 0;
  const from = version === wide.kubernetesVersion ? failedRelease(board, version) : version;
  const isNew = from !== undefined && !before.includes(from);
  const releases = [...before.filter((each) => each !== wide.kubernetesVersion), ...(isNew ? [from] : [])];
  const actions = [
    // It comes first, because a run that continues after the list has no reason to write it.
    ...(isNew ? [means({ kind: 'authors-recorded', entries: [rollbackAuthorEntry(from)] })] : []),
    ...(rolledBackText(releases) === rolledBackText(before) ? [] : [rolledBackList(releases)]),
    ...(isHighest ? [goal({ kind: 'entry-recorded', entry: HIGHEST_VERSION, text: version })] : []),
  ];
  if (actions.length === 0) return;
  turns.require({
    id: 'cluster/record-version',
    title: `record that the cluster has run ${version}`,
    on: { anyOf: CONTROL_PLANES },
    actions,
  });
}

/**
 * If an upgrade has failed right after etcd, only the images that it has imported show its release.
 * A node that lies here can at most make an upgrade need `--allow`.
 */
function failedRelease(board: DraftBoard, running: string): string | undefined {
  const cluster = board.peek();
  return Object.values(cluster.state === 'known' ? cluster.value.nodes : {})
    .flatMap(({ name, isControlPlane }) => (isControlPlane && board.peekHost(toHostId(name))) || [])
    .flatMap(({ images }) => (images.state === 'known' ? Object.keys(images.value) : []))
    .flatMap((image) => (image.includes('/kube-apiserver:') ? imageVersion(image) : []))
    .filter((each) => isRelease(each) && minorsBetween(running, each) === 1)
    .toSorted(compareVersions)
    .at(-1);
}

/** Precedes an upgrade to a release that was rolled back. Afterwards, that upgrade continues like any other. */
export function forgetRollback({ board, wide }: Planning, needs: readonly DraftNeed[]): SomeStep {
  const [cluster, release] = [board.peek(), wide.kubernetesVersion];
  const who = cluster.state === 'known' ? wordsOfRollback(cluster.value, release) : undefined;
  if (cluster.state !== 'known' || who === undefined) return undefined;
  return board.add({
    id: 'cluster/upgrade-again',
    title: `record the new attempt with ${release}, which ${who}`,
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [rolledBackList(rolledBackReleases(cluster.value).filter((each) => each !== release))],
  });
}

const rolledBackList = (releases: readonly string[]): Planned<Action> =>
  goal({ kind: 'entry-recorded', entry: ROLLED_BACK_ENTRY, text: rolledBackText(releases) });
