import { AppError } from '../../errors/app-error.ts';
import { isFailure, onlyMirror } from './ask-publisher.ts';
import type { Fetching } from './fetch-file.ts';
import { imageSigner, isSignedImage } from './image-signature.ts';
import { RegistryClient, tagOf } from './registry-client.ts';

export interface TaggedImage {
  readonly name: string;
  /** Digest of the tag's current manifest. */
  readonly digest: string;
  readonly registry: RegistryClient;
  /**
   * The digest of the tag in the publisher's registry, or the error if the registry does not answer.
   * Undefined if the image comes from there.
   */
  readonly told: string | AppError | undefined;
}

/**
 * Asks the publisher's registry for the digest of a tag, if the image comes from a mirror and is
 * not in the user's list.
 */
export async function toldByPublisher(name: string, { sites, trust, asking }: Fetching): Promise<TaggedImage['told']> {
  if (sites.mirrorOf === undefined || trust.digests.has(name)) return undefined;
  try {
    return (await new RegistryClient(name, sites.mirrorOf, asking).tagged(tagOf(name))).digest;
  } catch (cause) {
    if (isFailure(cause)) return cause;
    throw cause;
  }
}

/**
 * Accepts a tag's digest if the user's list or the publisher's registry has the same one, or if the publisher signed
 * it. Always accepts an image from the publisher's registry, because some images of registry.k8s.io lack signatures
 * (kubernetes issue 129199). Returns whether more than TLS vouches for the image.
 * Throws `artifact-failed` if it rejects the digest.
 */
export async function vouchForImage(image: TaggedImage, { trust }: Fetching): Promise<boolean> {
  const { name, told } = image;
  const listed = trust.digests.get(name);
  if (listed !== undefined) return compare(image, `sha256:${listed}`);
  if (typeof told === 'string') return compare(image, told);
  const signer = imageSigner(name);
  const isSigned = signer !== undefined && (await isSignedImage(image, signer, trust));
  if (!isSigned && told !== undefined) throw onlyMirror(name, told);
  return isSigned;
}

function compare({ name, digest }: TaggedImage, wanted: string): true {
  if (digest === wanted) return true;
  throw new AppError(
    'artifact-failed',
    `${name} has the digest ${digest} instead of ${wanted}; kubewright did not use it`,
    {
      hint:
        'if it is from a mirror, copy it there again with all its platforms (skopeo copy --all). ' +
        'Otherwise select another source with --source',
      retry: 'safe',
    },
  );
}
