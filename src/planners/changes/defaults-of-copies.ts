import { parseAppliedCopy, manifestVersions, textOfFile } from '../../facts/applied-copy.ts';
import { NO_FEATURES, featureNames, featuresOfRecord, type Features } from '../../model/features.ts';
import { toHostId } from '../../plan/plan.ts';
import { APPLIED_COPY } from '../../shell/remote-paths.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/**
 * The features in the copies of more than half of the control planes. So no single node of several adds or hides one.
 * A machine without a control plane's manifests may still have the copy of a cluster that a restore has replaced.
 */
export function defaultsOfCopies(board: DraftBoard): Features {
  const cluster = board.peek();
  if (cluster.state !== 'known') return NO_FEATURES;
  const members = Object.values(cluster.value.nodes).filter(({ isControlPlane }) => isControlPlane);
  const copies = members.flatMap(({ name }) => {
    const host = board.peekHost(toHostId(name));
    const copy = host && manifestVersions(host).length > 0 && parseAppliedCopy(textOfFile(host.files[APPLIED_COPY]));
    return copy ? [featuresOfRecord(copy.defaults)] : [];
  });
  return new Set(featureNames.filter((name) => 2 * copies.filter((copy) => copy.has(name)).length > members.length));
}
