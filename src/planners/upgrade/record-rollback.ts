import { HIGHEST_VERSION, highestVersionKey } from '../../facts/node-versions.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import type { Planning } from '../planning/planning.ts';

export function recordVersion({ board }: Planning, version: string, turns: Turns): void {
  if (compareVersions(version, board.read(undefined, highestVersionKey) ?? '') <= 0) return;
  turns.require({
    id: 'cluster/record-version',
    title: `record that the cluster has run ${version}`,
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'entry-recorded', entry: HIGHEST_VERSION, text: version })],
  });
}
