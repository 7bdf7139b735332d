import { command } from '../../shell/quote.ts';
import { limitWord } from '../../shell/time-limit.ts';

const MOST_SECONDS = 30;
const ctr = (...words: readonly string[]): string =>
  command('timeout', limitWord(MOST_SECONDS), 'ctr', '-n', 'k8s.io', ...words);

/**
 * Shell that unpacks imported images, one after another. The pods of a new node start at the same time, and containerd
 * would unpack the layer that they share once for each.
 * A failure is ignored, because containerd unpacks what is left when a pod needs it.
 */
export function unpackImagesShell(images: readonly string[]): string {
  const list = ctr('images', 'ls', ...images.map((name) => `name==${JSON.stringify(name)}`));
  return `{
  for digest in $(${list} | awk 'NR > 1 { print $3 }'); do ${ctr('snapshots', 'unpack')} "$digest" || break; done
} > /dev/null 2>&1`;
}
