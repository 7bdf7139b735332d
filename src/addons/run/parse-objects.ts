import { below, CRD, isMap, itemsOf, textOf, type ApiObject } from '../../model/api-object.ts';
import { readJsonStream } from '../../spec/kubernetes-yaml/json-stream.ts';
import { readKubernetesYaml } from '../../spec/kubernetes-yaml/kubernetes-yaml.ts';
import { withoutYamlComments } from '../../spec/yaml-tokens.ts';
import { decodeText } from '../../util/decode-text.ts';
import { lineFinder } from '../../util/line-finder.ts';
import { invalidAddon } from './addon-error.ts';

interface Origin {
  readonly addon: string;
  /** For errors. */
  readonly file: string;
  /** Nothing has read it before, so it may lack a `---`. The first of the two objects would silently be lost. */
  readonly isHandWritten?: true;
}

/** The documents that are not empty. Errors name only the line, because its text may be a secret. */
export function parseDocuments(content: string | Buffer, origin: Origin): readonly unknown[] {
  const read = typeof content === 'string' ? { text: content } : decodeText(content, withoutYamlComments);
  if ('refused' in read)
    throw invalidAddon(origin.addon, `${origin.file} cannot be read: ${read.refused}`, { hint: 'save it as UTF-8' });
  return readJsonStream(read.text) ?? yamlDocuments(read.text, origin);
}

function yamlDocuments(text: string, { addon, file, isHandWritten }: Origin): readonly unknown[] {
  const lineAt = lineFinder(text);
  const values: unknown[] = [];
  for (const read of readKubernetesYaml(text)) {
    if ('why' in read) throw invalidAddon(addon, `${file} is not YAML at line ${lineAt(read.offset)} (${read.why})`);
    const second = isHandWritten && read.repeated.find(({ key, isAtTop }) => isAtTop && key === 'kind');
    if (second !== undefined)
      throw invalidAddon(addon, `${file} has a second kind at line ${lineAt(second.offset)}`, {
        hint: 'write a line with --- between two objects',
      });
    if (read.value !== null) values.push(read.value);
  }
  return values;
}

/** Throws `addon-invalid` unless every document is an object or a list of objects. */
export function parseObjects(content: string | Buffer, origin: Origin): readonly ApiObject[] {
  const flat = (value: unknown): readonly unknown[] =>
    textOf(below(value, 'kind')).endsWith('List') && below(value, 'items') !== undefined
      ? itemsOf(below(value, 'items')).flatMap(flat)
      : [value];
  return parseDocuments(content, origin)
    .flatMap(flat)
    .map((value, index) => {
      const why = problemOf(value);
      if (why !== undefined) throw invalidAddon(origin.addon, `object ${index + 1} of ${origin.file} ${why}`);
      return value as ApiObject;
    });
}

function problemOf(value: unknown): string | undefined {
  if (
    !/^([a-z0-9][a-z0-9.-]*\/)?[a-z0-9]+ \w+$/.test(
      `${textOf(below(value, 'apiVersion'))} ${textOf(below(value, 'kind'))}`,
    )
  )
    return 'has no valid apiVersion and kind';
  // Helm creates hooks, so the API server may choose their names.
  const isHook = below(value, 'metadata', 'annotations', 'helm.sh/hook') !== undefined;
  if (!isHook && !/^(?!\.\.?$)[^\p{Cc}/%]+$/u.test(textOf(below(value, 'metadata', 'name'))))
    return 'has no valid metadata.name';
  const namespace = below(value, 'metadata', 'namespace') ?? '';
  if (typeof namespace !== 'string' || !/^([a-z0-9][a-z0-9-]*)?$/.test(namespace))
    return 'has no valid metadata.namespace';
  return undefined;
}

/** Whether a number has lost digits. The limits in the schemas of CRDs are floating-point numbers anyway. */
export function hasRoundedNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return isMap(value)
    ? value['kind'] !== CRD && Object.values(value).some(hasRoundedNumber)
    : itemsOf(value).some(hasRoundedNumber);
}
