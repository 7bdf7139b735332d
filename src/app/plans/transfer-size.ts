import type { BlobRef } from '../../actions/kind.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { wantedFiles, wantedImages } from '../sharing/wanted-files.ts';

export interface TransferSize {
  /** What the workstation sends: each file once. */
  readonly sendsBytes: number;
  /** What nodes then send to each other. */
  readonly sharesBytes: number;
}

/** About how many bytes a plan sends. `sizeOf`: bytes for one copy of a file. */
export async function transferSize(
  plan: Pick<DeployPlan, 'steps'>,
  sizeOf: (blob: BlobRef) => Promise<number>,
): Promise<TransferSize> {
  const files = await Promise.all(
    [...wantedFiles(plan).values()].map(async ({ blob, hostIds }) => {
      // Plans do not know the size of each image.
      const { all, lacking } = wantedImages(plan, blob);
      const share = all.size === 0 ? 1 : lacking.size / all.size;
      return { copies: hostIds.size, size: Math.round(share * (await sizeOf(blob))) };
    }),
  );
  return {
    sendsBytes: files.reduce((sum, { size }) => sum + size, 0),
    sharesBytes: files.reduce((sum, { size, copies }) => sum + size * (copies - 1), 0),
  };
}
