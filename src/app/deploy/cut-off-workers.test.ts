import { expect, it } from 'vitest';
import { EXAMPLE_ABOUT } from '../../addons/testing/addon-examples.ts';
import { imagesOfAddons } from './cut-off-workers.ts';

const [OLD, NEW] = ['quay.io/agent:1', 'quay.io/agent:2'];
const addonRecords = { agent: { about: { ...EXAMPLE_ABOUT, images: [OLD] }, digest: '', objects: [], pending: [] } };

it.each([
  ['a new image of a DaemonSet', 'DaemonSet', { pinned: [OLD, NEW] }, [NEW]],
  ["a new image of a plugin's operator", 'Deployment', { pinned: [NEW], isNetwork: true }, [NEW]],
  ['an image that the workers already run', 'DaemonSet', { pinned: [OLD] }, []],
  ['an image that the nodes pull', 'DaemonSet', { images: [NEW] }, []],
  ['a Deployment, which other nodes can run', 'Deployment', { pinned: [NEW] }, []],
])('the images of a bundle that other workers need, with %s', (_what, kind, about, images) => {
  const work = { name: 'agent', entry: {}, workloads: [{ kind }], about: { ...EXAMPLE_ABOUT, ...about } };
  expect(imagesOfAddons([work as never], { addonRecords }).map(({ image }) => image)).toEqual(images);
});
