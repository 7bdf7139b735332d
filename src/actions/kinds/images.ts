import { originalLabel } from '../../facts/image-copies.ts';
import { imageKey } from '../../facts/keys.ts';
import { known, type Fact } from '../../plan/fact.ts';
import { command, quote } from '../../shell/quote.ts';
import { BLOB_DIR } from '../../shell/remote-paths.ts';
import { count } from '../../util/count.ts';
import { DRIFTED_EXIT, type BlobRef, type Kind, type MeansKind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { unpackImagesShell } from './unpack-images-shell.ts';

export interface ImageRef {
  readonly name: string;
  /** Digest of its manifest. */
  readonly digest: string;
}

/** Images of one archive in the runtime's `k8s.io` namespace. */
export interface ImagesAction {
  readonly kind: 'images';
  readonly archive: string;
  readonly blob: BlobRef;
  readonly images: readonly ImageRef[];
  /** Names of those that the node has already. They are only pinned, so `blob` may lack them. */
  readonly present?: readonly string[];
  /** The images in `blob`, if it is a copy of the archive. */
  readonly copies?: readonly ImageRef[];
  /**
   * The machine's runtime pulls each image by its digest, with its own mirrors, logins and proxy.
   * Without this, kubewright sends the archive.
   */
  readonly isPulled?: true;
  /**
   * With the admission plugin AlwaysPullImages: the node first proves that it can pull these.
   * Each new pod then gives a name the registry's digest, so only the names of `images` count.
   */
  readonly pulledByPods?: readonly string[];
  /** Images that the first pods need, on a node that has time to unpack them before its join. */
  readonly firstImages?: readonly string[];
}

const CTR = ['ctr', '-n', 'k8s.io', 'images'];

/** `registry/name@sha256:...` of `registry/name:tag`. */
const byDigest = ({ name, digest }: ImageRef): string => `${name.slice(0, name.lastIndexOf(':'))}@${digest}`;

/**
 * Label of pinned images (containerd CRI). When the disk fills, the kubelet would remove other images, and nothing
 * could pull them again.
 */
const PINNED = 'io.cri-containerd.pinned=pinned';

export const lackingImages = ({ images, present = [] }: ImagesAction): readonly ImageRef[] =>
  images.filter(({ name }) => !present.includes(name));

type ImageFacts = (name: string) => Fact<string | undefined>;

function isOnNode({ pulledByPods }: ImagesAction, { name, digest }: ImageRef, factOf: ImageFacts): boolean {
  const found = factOf(name);
  if (found.state !== 'known') return false;
  return found.value === digest || (pulledByPods !== undefined && found.value?.startsWith('sha256:') === true);
}

/** Spares the node the images that it has. An upgrade changes only some images of an archive. */
export function sparingPresent(action: ImagesAction, factOf: ImageFacts): ImagesAction {
  const present = action.images.filter((image) => isOnNode(action, image, factOf)).map(({ name }) => name);
  return present.length === 0 || present.length === action.images.length ? action : { ...action, present };
}

const pinShell = (name: string): string => `${command(...CTR, 'label', name, PINNED)} > /dev/null`;

/** The kubelet may have removed an image that was not pinned. */
const keepShell = (name: string): string =>
  `${pinShell(name)} || { ${command('printf', '%s\\n', `the image ${name} is gone`)}; exit ${DRIFTED_EXIT}; }`;

/** The runtime compares the image with the requested digest. Then the image gets its usual name. */
function pullShell(image: ImageRef): readonly string[] {
  const given = byDigest(image);
  const words = [command('crictl', 'pull', given), command(...CTR, 'tag', '--local', '--force', given, image.name)];
  return [...words.map((word) => `${word} > /dev/null`), pinShell(image.name)];
}

/**
 * The kubelet gives up a new container after two minutes, and containerd then unpacks its image from the start.
 * On a machine that needs this long for the import, pods that unpack side by side would never start.
 */
const SLOW_IMPORT_SECONDS = 20;

/**
 * On a new node that is not slow, an image is unpacked during the join or when the first pod needs it. On others, all
 * images are unpacked now, so that no component waits for that when it restarts. So are the images of a control plane,
 * because control planes join one after another.
 * The archive is as large as all images together, and the host no longer needs it.
 */
function importShell(action: ImagesAction): string {
  const { archive: name, blob, images, copies = [] } = action;
  const archive = `${BLOB_DIR}/${blob.sha256}`;
  const isNeededAtOnce = name === 'images-control-plane' || name === 'images-etcd-patch';
  const originals = images.flatMap((image) =>
    copies.filter((copy) => copy.name === image.name).map((copy) => originalLabel(copy.digest, image.digest)),
  );
  const labels = [PINNED, ...originals].flatMap((label) => ['--label', label]);
  const imported = lackingImages(action).map((image) => copies.find((copy) => copy.name === image.name) ?? image);
  const digests = new Set(imported.map(({ digest }) => digest));
  return `unpack=${isNeededAtOnce ? '' : '; systemctl is-active -q kubelet.service || unpack=--no-unpack'}
began=$(date +%s)
${command(...CTR, 'import', '--local', ...labels)} $unpack ${quote(archive)} > /dev/null
if [ -n "$unpack" ] && [ $(($(date +%s) - began)) -ge ${SLOW_IMPORT_SECONDS} ]; then
  for digest in ${[...digests].map(quote).join(' ')}; do ctr -n k8s.io snapshots unpack "$digest" > /dev/null; done
fi
${command('rm', '-f', archive)}`;
}

function proofOfPull(name: string): string {
  const why = `this node cannot pull ${name}, and with the admission plugin AlwaysPullImages its pods must. Copy the image to a mirror in spec.registries`;
  return `${command('crictl', 'pull', name)} > /dev/null || { ${command('printf', '%s\\n', why)}; exit 1; }`;
}

export const imagesKind: Kind<ImagesAction> = {
  // These do not depend on `present`, so that the review of a plan holds after an interruption.
  words: ({ archive, images: list, isPulled }) =>
    `${isPulled === true ? 'pull' : 'import'} ${count(list.length, 'image')} (${archive})`,
  effects: 'none',
  details: ({ images: list, isPulled }) => ({
    command:
      isPulled === true
        ? list.map((image) => command('crictl', 'pull', byDigest(image))).join('; ')
        : `ctr -n k8s.io images import --local ARCHIVE   # ${list.map(({ name }) => name).join(' ')}`,
  }),
  probes: () => [{ probe: 'images' }],
  progress: (action, reading) => {
    const factOf: ImageFacts = (name) => reading.read(imageKey(name));
    if (action.images.map(({ name }) => factOf(name)).some(({ state }) => state !== 'known')) return 'unknown';
    return action.images.every((image) => isOnNode(action, image, factOf)) ? 'done' : 'absent';
  },
  script: (action) => ({
    shell: [
      ...(action.pulledByPods ?? []).map(proofOfPull),
      ...(action.isPulled === true ? lackingImages(action).flatMap(pullShell) : [importShell(action)]),
      ...(action.present ?? []).map(keepShell),
      ...(action.firstImages === undefined ? [] : [unpackImagesShell(action.firstImages)]),
    ].join('\n'),
  }),
  blobs: ({ blob, isPulled }) => (isPulled === true ? [] : [blob]),
  predict: ({ images: list }, view) =>
    withHost(view, ({ images: now }) => ({
      images: known({
        ...(now.state === 'known' ? now.value : {}),
        ...Object.fromEntries(list.map(({ name, digest }) => [name, digest])),
      }),
    })),
};

/** Lets the kubelet remove images when the disk fills. Pods that use them keep them until then. */
export interface ImagesReleasedAction {
  readonly kind: 'images-released';
  readonly images: readonly string[];
}

/** Keeps the kubelet from removing those of the images that the host has. */
export interface ImagesPinnedAction {
  readonly kind: 'images-pinned';
  readonly images: readonly string[];
}

function labelling(label: string): Pick<MeansKind<ImagesPinnedAction | ImagesReleasedAction>, 'details' | 'script'> {
  const set = (image: string): string => command(...CTR, 'label', '--', image, label);
  return {
    details: ({ images }) => ({ command: images.map(set).join('\n') }),
    script: ({ images }) => ({
      shell: [
        'all=$(ctr -n k8s.io images ls -q)',
        ...images.map(
          (image) => `! printf '%s\\n' "$all" | ${command('grep', '-qxF', '--', image)} || ${set(image)} > /dev/null`,
        ),
      ].join('\n'),
    }),
  };
}

export const imagesPinnedKind: MeansKind<ImagesPinnedAction> = {
  words: ({ images }) => `pin ${count(images.length, 'image')}, so that a full disk does not remove them`,
  effects: 'none',
  ...labelling(PINNED),
};

export const imagesReleasedKind: MeansKind<ImagesReleasedAction> = {
  words: ({ images }) => `unpin ${count(images.length, 'image')} that no add-on needs any more`,
  effects: 'none',
  // An empty value removes the label.
  ...labelling('io.cri-containerd.pinned='),
};
