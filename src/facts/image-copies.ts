/**
 * A copy of an image with compressed layers has another manifest, whose digest depends on the workstation's compressor.
 * A label in containerd names the original. Its key contains the digest of the copy, so it no longer counts if another
 * image gets the name.
 */
export function originalLabel(copy: string, original: string): string {
  return `kubewright.dev/original-of.${copy}=${original}`;
}

/** The digest by which plans know an image. `labels`: as `ctr images ls` prints them. */
export function originalDigest(digest: string, labels: string): string {
  const start = originalLabel(digest, '');
  const label = labels.split(',').find((each) => each.startsWith(start));
  return label?.slice(start.length) ?? digest;
}
