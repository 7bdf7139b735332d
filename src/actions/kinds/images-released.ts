import { command } from '../../shell/quote.ts';
import { count } from '../../util/count.ts';
import type { MeansKind } from '../kind.ts';

/** Lets the kubelet remove images when the disk fills. Pods that use them keep them until then. */
export interface ImagesReleasedAction {
  readonly kind: 'images-released';
  readonly images: readonly string[];
}

/** An empty value removes the label. */
const unpin = (image: string): string =>
  command('ctr', '-n', 'k8s.io', 'images', 'label', '--', image, 'io.cri-containerd.pinned=');

export const imagesReleasedKind: MeansKind<ImagesReleasedAction> = {
  words: ({ images }) => `unpin ${count(images.length, 'image')} that no add-on needs any more`,
  details: ({ images }) => ({ command: images.map(unpin).join('\n') }),
  probes: () => [],
  script: ({ images }) => ({
    shell: [
      'all=$(ctr -n k8s.io images ls -q)',
      ...images.map(
        (image) => `! printf '%s\\n' "$all" | ${command('grep', '-qxF', '--', image)} || ${unpin(image)} > /dev/null`,
      ),
    ].join('\n'),
    inputs: [],
  }),
};
