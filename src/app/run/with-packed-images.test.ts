import { expect, it } from 'vitest';
import { kindOf } from '../../actions/kinds.ts';
import type { PackedArtifacts } from '../../artifacts/packed-artifacts.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { originalLabel } from '../../facts/image-copies.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from '../../sim/deployment.ts';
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

it.each([
  ['only the new images', [], 1],
  ['all images, if a machine joins too', ['w-2'], 7],
])('an upgrade sends %s', async (_, joining, count) => {
  const more = joining.map((name) => ({ ...plainEntry.nodes.at(-1)!, name, address: '10.0.0.99' }));
  const wanted = clusterOf({ ...plainEntry, version: '1.36.3', nodes: [...plainEntry.nodes, ...more] });
  const world = new SimWorld(wanted, new VirtualClock());
  await applyOn(world, loadedOf(clusterOf({ ...plainEntry, version: '1.36.2' })));
  const shown = await planOn(world, loadedOf(wanted));
  const needed = new Map<string, ReadonlySet<string> | undefined>();
  await withPackedImages(shown, { images: async ({ sha256 }, names) => void needed.set(sha256, names) });

  const archive = [...shown.artifacts.values()].find(({ name }) => name === 'images-node')!;
  expect(needed.get(archive.sha256)).toContain('registry.k8s.io/kube-proxy:v1.36.3');
  expect(needed.get(archive.sha256)!.size).toBe(count);
  const { action } = shown.plan.steps.find(({ id }) => id === 'w-1/images')!.actions[0]!;
  const pins = kindOf(action)
    .script()
    .shell.match(/images label .*pinned=pinned/g);
  expect(pins).toHaveLength(archive.images!.length - 1);
});
