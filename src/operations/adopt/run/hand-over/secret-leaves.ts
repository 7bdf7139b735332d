import { dataOf } from '../../../../addons/run/dummy-secrets.ts';
import { isSecret, withPlainData } from '../../../../addons/run/object-fields.ts';
import { parseObjects } from '../../../../addons/run/parse-objects.ts';
import { below, isMap, itemsOf, textOf } from '../../../../model/api-object.ts';
import { withoutSecrets } from '../../../../facts/diagnosis/plain-line.ts';
import { withoutLogin } from '../../../../util/without-login.ts';
import { leavesOf, type Leaf } from '../../../../util/fields.ts';

/** A chart may hash these, or use them only while a feature is on. */
const SECRET_NAME = /(passw(or)?d|passphrase|token|(?<!existing)secret|(secret|private|access|api)[-_]?key)$/i;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY/;
/** A shorter text is in most certificates by chance. */
const SHORTEST_PART = 4;

const plainText = (value: unknown): string => (typeof value === 'number' ? String(value) : textOf(value));

/** Whether a value has a credential, judged by its form and by its key, variable or flag. */
export function hasCredential(value: unknown, name = ''): boolean {
  if (Array.isArray(value))
    return value.some((item, index) => hasCredential(item, flagOf(item, value[index - 1]) ?? name));
  if (isMap(value))
    return Object.entries(value).some(([key, inner]) =>
      hasCredential(inner, key === 'value' ? textOf(value['name']) : key),
    );
  const text = plainText(value);
  if (text === '') return false;
  const assigned = /^([\w.-]+)=(?!true$|false$)./.exec(text)?.[1] ?? '';
  return (
    [name, assigned].some((each) => SECRET_NAME.test(each)) ||
    PRIVATE_KEY.test(Buffer.from(text, 'base64').toString('latin1')) ||
    withoutSecrets(withoutLogin(text)) !== text
  );
}

/** In a command, the value of a flag may be the next word. */
const flagOf = (word: unknown, before: unknown): string | undefined =>
  textOf(word).startsWith('-') ? undefined : /^--[\w-]+$/.exec(textOf(before))?.[0];

/** The user's values of a release that have a credential, or reach one of its Secrets, also in base64. Pure. */
export function secretLeaves(addon: string, revision: unknown): readonly Leaf[] {
  const contents = [revision, ...itemsOf(below(revision, 'hooks'))]
    .flatMap((part) => parseObjects(textOf(below(part, 'manifest')), { addon, file: 'its installed release' }))
    .filter(isSecret)
    .flatMap((secret) => dataOf(withPlainData(secret)))
    .map(([, bytes]) => ({ plain: bytes.toString('utf8'), encoded: bytes.toString('base64') }));
  const reachesSecret = (text: string): boolean => {
    // Templates indent a text of several lines.
    const lines = text.trim().split(/\s*\n\s*/);
    const isPartOf = (whole: string): boolean =>
      text.trim().length >= SHORTEST_PART && lines.every((line) => whole.includes(line));
    return contents.some(({ plain, encoded }) => plain === text || encoded === lines.join('') || isPartOf(plain));
  };
  const isInSecret = ([, value]: Leaf): boolean => {
    if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item)).some(isInSecret);
    return plainText(value) !== '' && reachesSecret(plainText(value));
  };
  return leavesOf(below(revision, 'config') ?? {})
    .filter(([path, value]) => value !== below(revision, 'chart', 'values', ...path))
    .filter(([path, value]) => hasCredential(value, path.at(-1)) || isInSecret([path, value]));
}
