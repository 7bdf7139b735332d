import { withoutSecrets } from '../diagnosis/plain-line.ts';
import { withoutCredentials } from './proxy-variables.ts';
import { yamlLeaves, type YamlLeaf } from './yaml-leaves.ts';
import { hasSecretName, isCredential } from '../../util/credential-forms.ts';

const NOT_SHOWN = '(a credential, not shown)';

/**
 * Whether a text contains a password, a token or a private key. Such a text must not enter a plan, a journal or output.
 * A text that cannot be read counts as a credential, to be safe.
 */
export function holdsCredential(text: string): boolean {
  if (isCredential(text)) return true;
  const parsed = yamlLeaves(text);
  if ('why' in parsed) return true;
  const values = new Map(parsed.leaves.map(({ path, value }) => [path, value]));
  return parsed.leaves.some((leaf) => namesCredential(leaf, values));
}

/** A value of a YAML text in a form that may be shown. */
export function shownValue({ path, value }: Pick<YamlLeaf, 'path' | 'value'>): string {
  const shown = withoutCredentials(value);
  return isCredential(shown) || namesCredential({ path, value: shown }, new Map()) ? NOT_SHOWN : shown;
}

/**
 * A text of any format in a form that may be shown.
 * Names alone do not count, because scripts have variables such as `secret`.
 */
export function shownText(text: string): string {
  return isCredential(text) ? withoutSecrets(text) : text;
}

/**
 * Checks the key, the `name` next to the value in a list of names and values, and the flag.
 * Any header of the kubelet may be a login.
 */
function namesCredential(
  { path, value }: Pick<YamlLeaf, 'path' | 'value'>,
  values: ReadonlyMap<string, string>,
): boolean {
  if (path.includes('staticPodURLHeader.')) return true;
  const beside = path.endsWith('.value') ? values.get(path.replace(/value$/, 'name')) : undefined;
  return hasSecretName(beside ?? path.split('.').at(-1) ?? '', value);
}
