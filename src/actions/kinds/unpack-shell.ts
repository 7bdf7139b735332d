import { quote } from '../../shell/quote.ts';

const MOST_SECONDS = 60;

/**
 * Shell that unpacks imported images next to `kubeadm join`, which mostly waits. The action ends after both. Errors do not count, because containerd also unpacks an image when
 * the first pod needs it, and reports them then.
 */
export function unpackMeanwhile(images: readonly string[]): string {
  return `{
  listed=$(timeout ${MOST_SECONDS} ctr -n k8s.io images list)
  for image in ${images.map(quote).join(' ')}; do
    digest=$(printf '%s\\n' "$listed" | awk -v image="$image" '$1 == image { print $3 }')
    [ -z "$digest" ] || timeout ${MOST_SECONDS} ctr -n k8s.io snapshots unpack "$digest"
  done
} < /dev/null > /dev/null 2>&1 &
unpacker=$!
trap 'wait "$unpacker" || :' EXIT`;
}
