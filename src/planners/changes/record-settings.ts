import type { Action } from '../../actions/action.ts';
import { APPLIED_DIGEST_ENTRY, appliedKey } from '../../actions/kinds/objects.ts';
import { WRITER_ENTRY } from '../../facts/record-writer.ts';
import { without } from '../../model/features.ts';
import { OWN_VERSION } from '../../model/own-version.ts';
import type { SharedDocument } from '../../model/scope.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';
import { digestOf } from '../built-ins/objects-action.ts';
import { APPLIED_SETTINGS, appliedSettingsObjects } from '../documents/applied-settings.ts';
import { sharedText } from '../documents/shared-text.ts';
import type { Planning } from '../planning/planning.ts';
import { appliedSettings, triedDefaults } from './cluster-record.ts';

/**
 * Records the applied settings in the cluster, without the defaults that are only `tried`.
 * Later runs compare the file with them. Another version of kubewright is no reason to write them.
 */
export function appliedSettingsActions(
  { wide, board, defaults, restoration }: Planning,
  tried = triedDefaults(board),
): readonly Planned<Action>[] {
  const found = { ...(restoration?.settings ?? appliedSettings(board)) };
  const [map] = appliedSettingsObjects(wide, without(defaults, tried), found) as [
    SharedDocument & { readonly data: object },
  ];
  const digest = digestOf([map]);
  const objects = board.texts.add(
    sharedText({ ...map, data: { ...map.data, [APPLIED_DIGEST_ENTRY]: digest } } as SharedDocument),
  );
  const digestHolder = APPLIED_SETTINGS.replace('/', '/ConfigMap/');
  const settings = goal({ kind: 'objects', title: 'the settings of the cluster file', objects, digestHolder, digest });
  if (board.read(undefined, appliedKey(digestHolder)) === digest) return [settings];
  return [settings, goal({ kind: 'entry-recorded', entry: WRITER_ENTRY, text: `${OWN_VERSION} ${digest}` })];
}
