import { stringify } from 'yaml';
import { formatPath, type DocumentPath } from '../../../../spec/document-path.ts';
import { secretIn } from '../../../../spec/shown-value.ts';
import { HIDDEN_CHARACTER } from '../../../../util/hidden-characters.ts';
import { PEM_IN_BASE64 } from '../../../../util/secret-patterns.ts';
import { isSecretField, isSecretName } from '../ansible/resolve-references.ts';
import {
  isDictionary,
  isList,
  isTrue,
  isUnknown,
  textOf,
  type Dictionary,
  type Value,
  type Variable,
} from '../ansible/variable.ts';
import type { Found, Machine } from './machine.ts';

const UNWRITABLE = new RegExp(`${HIDDEN_CHARACTER}|[\\n\\t]|\\$\\{|\\{\\{|^__proto__$`, 'u');

/** One value of the cluster file. */
export interface Setting {
  readonly path: DocumentPath;
  readonly found: Found;
  /**
   * `item`: the path is that of its list. `needed`: without a value, the file would mean something else, so the user
   * must fill it in.
   */
  readonly kind?: 'item' | 'needed';
  /** It goes below each node, even if all nodes have the same value. */
  readonly isOfNode?: boolean;
}

export interface Comment {
  readonly path: DocumentPath;
  readonly text: string;
  readonly isTodo?: boolean;
}

/** A cluster file before its check, and the fate of the variables. */
export class Draft {
  readonly settings: Setting[] = [];
  readonly comments: Comment[] = [];
  /** Differences that users must know, one line each. */
  readonly notes: string[] = [];
  /** Settings for which the loader has an error. */
  readonly rejected: { readonly setting: Setting; readonly code: string }[] = [];
  readonly used = new Set<Variable>();
  /** Variables that another one with the same purpose overrides. */
  readonly shadowed = new Set<Variable>();
  /** Variables with a value that was read, and without which the cluster would be the same. */
  readonly needless = new Set<Variable>();
  readonly left: { readonly variable: Variable; readonly part: string | undefined; readonly why: string }[] = [];

  set(path: DocumentPath, found: Found | undefined, kind?: Setting['kind']): void {
    if (found === undefined) return;
    const why =
      path.map((key) => whyUnwritable(key)).find((reason) => reason !== undefined) ?? whyUnwritable(found.value);
    if (why === undefined) return void this.settings.push({ path, found, ...(kind !== undefined && { kind }) });
    this.leave(found, why);
    if (kind === 'needed') this.ask(path, `${found.variable?.name ?? 'Its variable'} was left out, because ${why}`);
  }

  remove(settings: ReadonlySet<Setting>): void {
    const kept = this.settings.filter((setting) => !settings.has(setting));
    this.settings.length = 0;
    for (const setting of kept) this.settings.push(setting);
  }

  /** Writes a key without a value, so that no command accepts the file until the user fills it in. */
  ask(path: DocumentPath, why: string): void {
    this.settings.push({ path, found: { value: null }, kind: 'needed' });
    this.comments.push({ path, text: `fill in ${String(path.at(-1))}. ${why}`, isTodo: true });
  }

  /** Asks for a key if only Ansible knows one of the variables that decide it. A default could be wrong. */
  asksFor(path: DocumentPath, machine: Machine, ...names: readonly string[]): boolean {
    const name = names.find((each) => machine.isUnknown(each));
    if (name !== undefined) this.set(path, machine.take(name), 'needed');
    return name !== undefined;
  }

  /** Writes the content of a file as a block of YAML. */
  setDocument(path: DocumentPath, found: Found, document: object, kind?: Setting['kind']): void {
    const asJson = { ...found, value: JSON.stringify(document) };
    if (whyUnwritable(asJson.value) !== undefined) return this.set(path, asJson, kind);
    const value = stringify(document, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false });
    this.settings.push({ path, found: { ...found, value }, ...(kind !== undefined && { kind }) });
  }

  /** Writes one text with a line for each value. If the loader rejects it, all of them are left out. */
  setLines(path: DocumentPath, values: readonly (Found | undefined)[]): void {
    const lines: Found[] = [];
    for (const found of values.filter((each) => each !== undefined)) {
      const why = whyUnwritable(found.value) ?? (typeof found.value === 'string' ? undefined : 'it is not a text');
      if (why === undefined) lines.push(found);
      else this.leave(found, why);
    }
    const value = lines.map((found) => textOf(found.value)).join('\n');
    for (const found of lines) this.settings.push({ path, found: { ...found, value } });
  }

  leave({ variable, part }: Found, why: string): void {
    if (variable !== undefined) this.left.push({ variable, part, why });
  }

  /** For a value that is neither written nor worth a report. */
  skip({ variable }: Found): void {
    if (variable !== undefined) this.needless.add(variable);
  }

  /** The items of a list. Any other value is left out. */
  itemsOf(found: Found | undefined): readonly Found[] {
    if (found === undefined) return [];
    if (isList(found.value))
      return found.value.map((value, index) => ({ ...found, value, part: found.part ?? `item ${index + 1}` }));
    this.leave(found, isUnknown(found.value) ? found.value.unknown : 'it is not a list');
    return [];
  }

  /** The entries of a map, without those that may be secrets. Any other value is left out. */
  entriesOf(found: Found | undefined): readonly (readonly [key: string, found: Found])[] {
    if (found === undefined) return [];
    if (!isDictionary(found.value)) {
      this.leave(found, isUnknown(found.value) ? found.value.unknown : 'it is not a map');
      return [];
    }
    return [...found.value].flatMap(([key, { value }]) => {
      const entry = { ...found, value, part: key };
      if (!isSecretName(key) || typeof value === 'boolean') return [[key, entry] as const];
      this.leave(entry, 'it may be a secret');
      return [];
    });
  }

  /** Writes settings that all nodes have in common once, below `shared`, and the others below each node. */
  spread(shared: DocumentPath, nodes: readonly (readonly [path: DocumentPath, settings: readonly Setting[]])[]): void {
    const keyOf = ({ path, found }: Setting): string => `${formatPath(path)} ${JSON.stringify(plainOf(found.value))}`;
    const keys = nodes.map(([, settings]) => new Set(settings.filter(({ isOfNode }) => isOfNode !== true).map(keyOf)));
    const common = new Set([...(keys[0] ?? [])].filter((key) => keys.every((ofNode) => ofNode.has(key))));
    const written = new Set<string>();
    for (const [node, settings] of nodes) {
      for (const setting of settings) {
        const key = keyOf(setting);
        if (!written.has(key))
          this.set([...(common.has(key) ? shared : node), ...setting.path], setting.found, setting.kind);
        if (common.has(key)) written.add(key);
      }
    }
  }
}

/** The same variable with its text changed. Other values stay as they are. */
export function withText(found: Found, change: (text: string) => Value = (text) => text): Found {
  const text = textOf(found.value);
  return text === undefined ? found : { ...found, value: change(text) };
}

/** The value after a template has written it into YAML without quotes. In INI, numbers and switches are texts. */
export function asYaml(found: Found | undefined): Found | undefined {
  if (typeof found?.value !== 'string') return found;
  if (/^-?\d{1,15}(\.\d+)?$/.test(found.value)) return { ...found, value: Number(found.value) };
  return /^(true|false|yes|no)$/i.test(found.value) ? { ...found, value: isTrue(found.value) } : found;
}

export const settingAt = (path: DocumentPath, found: Found | undefined): readonly Setting[] =>
  found === undefined ? [] : [{ path, found }];

/** Also finds variables of an environment, which have the form `{ name, value }`. */
function hasSecretField(fields: Dictionary): boolean {
  const name = textOf(fields.get('name')?.value) ?? '';
  return [...fields].some(
    ([key, { value }]) => isSecretField(key === 'value' ? name : key) && typeof value === 'string',
  );
}

export function plainOf(value: Value): unknown {
  if (isList(value)) return value.map(plainOf);
  return isDictionary(value)
    ? Object.fromEntries([...value].map(([key, entry]) => [key, plainOf(entry.value)]))
    : value;
}

export function whyUnwritable(value: Value): string | undefined {
  if (isUnknown(value)) return value.unknown;
  if (isList(value)) return value.map(whyUnwritable).find((why) => why !== undefined);
  if (isDictionary(value) && hasSecretField(value)) return 'a part of it may be a secret';
  if (isDictionary(value)) return whyUnwritable([...value].flatMap(([key, entry]) => [key, entry.value]));
  if (typeof value !== 'string') return undefined;
  // Charts take private keys in base64, and in a list the name `key` does not reveal them.
  const decoded = value.replaceAll(PEM_IN_BASE64, (block) => Buffer.from(block, 'base64').toString('latin1'));
  const secret = secretIn(decoded);
  if (secret !== undefined) return `it contains ${secret}`;
  return UNWRITABLE.test(value) ? 'it contains characters that a cluster file does not allow' : undefined;
}
