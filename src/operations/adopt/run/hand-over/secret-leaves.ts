import { dataOf } from '../../../../addons/run/dummy-secrets.ts';
import { isSecret, withPlainData } from '../../../../addons/run/object-fields.ts';
import { parseObjects } from '../../../../addons/run/parse-objects.ts';
import { below, itemsOf, textOf } from '../../../../model/api-object.ts';
import { leavesOf, type Leaf } from './value-paths.ts';

/** A chart may hash these, or use them only while a feature is on. */
const SECRET_NAME = /(password|token|(secret|private|access|api)key)$/i;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY/;
/** A shorter text is in most certificates by chance. */
const SHORTEST_PART = 4;

/** The user's values of a release that reach one of its Secrets, as they are or in base64. Pure. */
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
  const isSecretLeaf = ({ path, value }: Leaf): boolean => {
    if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item, path)).some(isSecretLeaf);
    const text = typeof value === 'number' ? String(value) : textOf(value);
    const isKey = [text, Buffer.from(text, 'base64').toString('latin1')].some((form) => PRIVATE_KEY.test(form));
    return text !== '' && (isKey || SECRET_NAME.test(path.at(-1) ?? '') || reachesSecret(text));
  };
  return leavesOf(below(revision, 'config') ?? {})
    .filter(({ path, value }) => value !== below(revision, 'chart', 'values', ...path))
    .filter(isSecretLeaf);
}
