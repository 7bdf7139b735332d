import { expect, it } from 'vitest';
import { kindOf } from '../../actions/kinds.ts';
import type { PackedArtifacts } from '../../artifacts/packed-artifacts.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { originalLabel } from '../../facts/image-copies.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { loadedOf, planOn } from '../../sim/deployment.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { wantedFiles } from '../sharing/wanted-files.ts';
import { withPackedImages } from './with-packed-images.ts';

const COPY = { path: '/cache/copy', sha256: 'c'.repeat(64), sizeBytes: 7 };

it('nodes get the copy of an archive instead of its original, and label images with original digests', async () => {
  const cluster = clusterOf(plainEntry);
  const shown = await planOn(new SimWorld(cluster, new VirtualClock()), loadedOf(cluster));
  const original = [...shown.artifacts.values()].find(({ name }) => name === 'images-node')!;
  const images = original.images!.map(({ name }, index) => ({ name, digest: `sha256:copy${index}` }));
  const packing: Pick<PackedArtifacts, 'images'> = {
    images: async ({ sha256 }) => (sha256 === original.sha256 ? { ...COPY, images } : undefined),
  };
  const packed = await withPackedImages(shown, packing);

  expect([...wantedFiles(packed.plan).keys()]).toEqual(
    [...wantedFiles(shown.plan).keys()].map((file) => (file === original.sha256 ? COPY.sha256 : file)),
  );
  expect(packed.artifacts.get(COPY.sha256)).toMatchObject(COPY);
  expect(packed.json).toBe(shown.json);
  const { action } = packed.plan.steps.find(({ id }) => id === 'w-1/images')!.actions[0]!;
  const { shell } = kindOf(action).script();
  expect(shell).toContain(COPY.sha256);
  original.images!.forEach(({ digest }, index) =>
    expect(shell).toContain(originalLabel(`sha256:copy${index}`, digest)),
  );
});
