import type { BlobRef } from '../../actions/kind.ts';
import { lackingImages } from '../../actions/kinds/images.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';

/** A file that a plan brings to nodes. A node gets it once. */
export interface WantedFile {
  readonly blob: BlobRef;
  readonly hostIds: ReadonlySet<HostId>;
}

/** The names of the images in an archive, and of those that any node lacks. Both are empty for other files. */
export function wantedImages(
  { steps }: Pick<DeployPlan, 'steps'>,
  { sha256 }: Pick<BlobRef, 'sha256'>,
): Readonly<Record<'all' | 'lacking', ReadonlySet<string>>> {
  const imports = steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'images' && action.blob.sha256 === sha256 ? action : [])),
  );
  return {
    all: new Set(imports.flatMap(({ images }) => images).map(({ name }) => name)),
    lacking: new Set(imports.flatMap(lackingImages).map(({ name }) => name)),
  };
}

/** The files of a plan, by their sha256. Steps that can run on any control plane bring none. */
export function wantedFiles({ steps }: Pick<DeployPlan, 'steps'>): ReadonlyMap<string, WantedFile> {
  const wanted = new Map<string, { readonly blob: BlobRef; readonly hostIds: Set<HostId> }>();
  for (const { on, actions } of steps) {
    if (!('hostId' in on)) continue;
    for (const blob of actions.flatMap(({ action }) => kindOf(action).blobs())) {
      const file = wanted.get(blob.sha256) ?? { blob, hostIds: new Set() };
      file.hostIds.add(on.hostId);
      wanted.set(blob.sha256, file);
    }
  }
  return wanted;
}

/**
 * The files of the step that comes next on the same node, by the id of the step before it.
 * Only if that one brings files too: a reset would remove files that come while it runs.
 */
export function upcomingFiles({ steps }: Pick<DeployPlan, 'steps'>): ReadonlyMap<string, readonly BlobRef[]> {
  const upcoming = new Map<string, readonly BlobRef[]>();
  const before = new Map<HostId, string>();
  for (const { id, on, actions } of steps) {
    if (!('hostId' in on)) continue;
    const files = actions.flatMap(({ action }) => kindOf(action).blobs());
    const earlier = before.get(on.hostId);
    if (earlier !== undefined) upcoming.set(earlier, files);
    if (files.length > 0) before.set(on.hostId, id);
    else before.delete(on.hostId);
  }
  return upcoming;
}
