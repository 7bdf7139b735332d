import { CA_ROTATION_DIR } from '../../../facts/ca-rotation.ts';
import { SA_ROTATION_DIR } from '../facts/sa-keys.ts';
import type { MeansKind } from '../../../actions/kind.ts';

/** The node has no files of the rotation of the CAs any more. */
export interface CaRotationEndedAction {
  readonly kind: 'ca-rotation-ended';
  readonly node: string;
}

/** The control plane has no files of the rotation of the service account key any more. */
export interface SaKeyRotationEndedAction {
  readonly kind: 'sa-key-rotation-ended';
  readonly node: string;
}

function endedKind(directory: string, what: string): MeansKind<{ readonly node: string }> {
  return {
    words: ({ node }) => `remove ${what} from ${node}`,
    details: () => ({}),
    probes: () => [],
    script: () => ({ shell: `rm -rf ${directory}`, inputs: [] }),
  };
}

export const caRotationEndedKind: MeansKind<CaRotationEndedAction> = endedKind(CA_ROTATION_DIR, 'the old CAs');
export const saKeyRotationEndedKind: MeansKind<SaKeyRotationEndedAction> = endedKind(
  SA_ROTATION_DIR,
  'the files of the rotation',
);
