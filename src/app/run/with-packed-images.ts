import type { Action } from '../../actions/action.ts';
import type { Artifact } from '../../artifacts/artifact.ts';
import type { PackedArtifacts } from '../../artifacts/packed-artifacts.ts';
import type { PackedImages } from '../../artifacts/packed-images.ts';
import { wantedFiles, wantedImages } from '../sharing/wanted-files.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';

/**
 * Lets a plan import copies with compressed layers instead of its archives of images. This comes after planning,
 * because plans and lock files must be the same on every workstation, and the bytes of a copy are not.
 * A copy has the images that any node lacks. All nodes get the same one, so that they can pass it on.
 */
export async function withPackedImages(
  planned: RunnablePlan,
  packing: Pick<PackedArtifacts, 'images'>,
): Promise<RunnablePlan> {
  const sent = [...wantedFiles(planned.plan).values()].flatMap(({ blob }) => planned.artifacts.get(blob.sha256) ?? []);
  const copyOf = async (artifact: Artifact): Promise<readonly [string, PackedImages | undefined]> => [
    artifact.sha256,
    await packing.images(artifact, wantedImages(planned.plan, artifact).lacking),
  ];
  const copies = new Map(await Promise.all(sent.map(copyOf)));
  const replace = (action: Action): Action => {
    if (action.kind !== 'images') return action;
    const copy = copies.get(action.blob.sha256);
    return copy === undefined
      ? action
      : { ...action, blob: { ...action.blob, sha256: copy.sha256, sizeBytes: copy.sizeBytes }, copies: copy.images };
  };
  const steps = planned.plan.steps.map((step) => ({
    ...step,
    actions: step.actions.map((each) => ({ ...each, action: replace(each.action) })),
  }));
  const artifacts = new Map(
    [...planned.artifacts.values()]
      .map((original) => ({ ...original, ...copies.get(original.sha256) }))
      .map((artifact) => [artifact.sha256, artifact]),
  );
  return { ...planned, plan: { ...planned.plan, steps }, artifacts };
}
