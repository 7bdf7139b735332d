import { authorEntry } from '../../../facts/setting-authors.ts';
import { after, isRefused } from '../../board/step-handle.ts';
import { CONTROL_PLANES, means } from '../../board/step-types.ts';
import { firstKeys, onlyIn } from '../../settings/changed-keys.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** No plan shows these as undone. */
const ONE_WAY = /^spec\.(defaults|addons)\b/;

/** Records who applies new values. It waits for no change, because a run that fails leaves some of them behind. */
export function recordAuthors(
  { planning, contexts, keys, isRunning }: Deployment,
  { api, builtIns }: Reached<'api' | 'builtIns'>,
): object {
  const { board, restoration } = planning;
  const changes = isRunning ? keys.filter(({ key }) => !ONE_WAY.test(key)) : firstKeys(planning, contexts);
  const entries = changes.flatMap(({ key, from, to }) => onlyIn(to, from).map((value) => authorEntry(key, value)));
  const needs = [...api, ...after(builtIns.record)];
  // A backup has the authors of its settings.
  const isDue = entries.length > 0 && board.steps().length > 0 && restoration === undefined;
  if (isDue && !needs.some(({ step }) => isRefused(step)))
    board.addMeans({
      id: 'cluster/authors',
      title: 'record who applies the settings',
      on: { anyOf: CONTROL_PLANES },
      needs,
      actions: [means({ kind: 'authors-recorded', entries: [...new Set(entries)] })],
    });
  return {};
}
