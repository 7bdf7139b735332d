import { isMap as isMapNode, isScalar, parseAllDocuments, type Document, type ScalarTag, type Tags } from 'yaml';
import { below, CRD, isMap, itemsOf, textOf, type ApiObject } from '../../model/api-object.ts';
import { invalidAddon } from './addon-error.ts';

/** Kubernetes and Helm read YAML 1.1, where 0644 is octal and `yes` is true. They keep dates and times as text. */
function likeKubernetes(tags: Tags): Tags {
  const kept = tags.filter(
    (tag) => typeof tag === 'string' || !(tag.tag.endsWith(':timestamp') || tag.format === 'TIME'),
  );
  return [
    ...kept.map((tag) =>
      typeof tag !== 'string' && tag.collection === undefined && /:(int|float)$/.test(tag.tag) ? onlyFinite(tag) : tag,
    ),
    NEW_OCTAL,
  ];
}

/** The library takes `.`, `e2` and `12e45678` for numbers, and JSON would turn them into null. */
function onlyFinite(tag: ScalarTag): ScalarTag {
  const resolve: ScalarTag['resolve'] = (text, ...rest) => {
    const read = tag.resolve(text, ...rest);
    return Number.isFinite(isScalar(read) ? read.value : read) ? read : text;
  };
  return { ...tag, resolve };
}

const NEW_OCTAL: ScalarTag = { tag: 'tag:yaml.org,2002:int', default: true, test: /^0o[0-7]+$/, resolve: Number };

interface Origin {
  readonly addon: string;
  /** For errors. */
  readonly file: string;
  /** Nothing has read it before, so it may lack a `---`. The first of the two objects would silently be lost. */
  readonly isHandWritten?: true;
}

/** The documents that are not empty. Errors name only the line, because its text may be a secret. */
export function parseDocuments(text: string, { addon, file, isHandWritten }: Origin): readonly unknown[] {
  return parseAllDocuments(text, {
    version: '1.1',
    customTags: likeKubernetes,
    uniqueKeys: false,
    logLevel: 'silent',
  }).flatMap((document) => {
    const [error] = document.errors;
    if (error !== undefined)
      throw invalidAddon(
        addon,
        `${file} is not YAML at line ${error.linePos?.[0].line ?? 1} ` +
          `(${error.code.toLowerCase().replaceAll('_', ' ')})`,
      );
    const second = isHandWritten && secondKindIn(document);
    if (second !== undefined)
      throw invalidAddon(addon, `${file} has a second kind at line ${text.slice(0, second).split('\n').length}`, {
        hint: 'write a line with --- between two objects',
      });
    try {
      const value: unknown = document.toJS();
      return value === null ? [] : [value];
    } catch (cause) {
      throw invalidAddon(addon, `${file} has aliases that cannot be resolved`, { cause });
    }
  });
}

/** The offset in the text. */
function secondKindIn({ contents }: Document.Parsed): number | undefined {
  return (isMapNode(contents) ? contents.items : []).filter(({ key }) => isScalar(key) && key.value === 'kind')[1]?.key
    .range[0];
}

/** Throws `addon-invalid` unless every document is an object or a list of objects. */
export function parseObjects(text: string, origin: Origin): readonly ApiObject[] {
  const flat = (value: unknown): readonly unknown[] =>
    textOf(below(value, 'kind')).endsWith('List') && below(value, 'items') !== undefined
      ? itemsOf(below(value, 'items')).flatMap(flat)
      : [value];
  return parseDocuments(text, origin)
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
