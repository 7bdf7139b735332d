import type { Action } from '../../actions/action.ts';
import { APPLIED_ANNOTATION, appliedKey } from '../../actions/kinds/objects.ts';
import { nameOfObject } from '../../facts/addon-objects.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { SharedDocument } from '../../model/scope.ts';
import type { Planned } from '../../plan/plan.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { sha256 } from '../../util/sha256.ts';
import { sharedText } from '../documents/shared-text.ts';
import type { Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';
import { isWithin } from './is-within.ts';

export function digestOf(documents: readonly SharedDocument[]): string {
  return sha256(canonicalJson(documents)).slice(0, 16);
}

/** Names of objects that were changed or deleted after they were applied. */
function changedObjects({ board }: Planning, documents: readonly SharedDocument[]): readonly string[] {
  return documents.flatMap((document) => {
    const name = nameOfObject(document as unknown as Parameters<typeof nameOfObject>[0]);
    const differs = clusterKey(
      `${name} has changed since it was applied`,
      ({ objects }) => objects?.[name] !== undefined && !isWithin(objects[name], document),
      String,
    );
    return board.read(undefined, differs) === true ? [name] : [];
  });
}

/** Applies objects. The last one, a workload, carries the digest of all, so that later runs recognise them. */
export function objectsAction(
  planning: Planning,
  title: string,
  documents: readonly SharedDocument[],
  digestHolder: string,
): Planned<Action> {
  const digest = digestOf(documents);
  const [last, ...before] = [...documents].reverse() as [
    SharedDocument & { readonly metadata: object },
    ...SharedDocument[],
  ];
  const marked = { ...last, metadata: { ...last.metadata, annotations: { [APPLIED_ANNOTATION]: digest } } };
  const { texts } = planning.board;
  // If the digest differs, all objects are applied anyway.
  const changed =
    planning.board.read(undefined, appliedKey(digestHolder)) === digest ? changedObjects(planning, documents) : [];
  return goal({
    kind: 'objects',
    title,
    objects: texts.add(sharedText(...before.reverse(), marked)),
    digestHolder,
    digest,
    ...(changed.length > 0 && { changed }),
  });
}
