import { isAlias, isMap, isPair, isScalar, isSeq, parseDocument, visit, type Node, type Pair } from 'yaml';
import { Redactor } from '../../engine/redact.ts';
import { withoutSecrets } from '../../facts/diagnosis/plain-line.ts';

const REDACTED = '[redacted]';
/**
 * Names of fields, flags and variables whose values are secret.
 * Names of paths end differently (`tls-private-key-file`).
 */
const SECRET_NAME = new RegExp(
  '(token|passw(or)?d|passphrase|secret|credentials?|auth|authorization|url-?header|' +
    '(client|private|api|access|secret|encryption)[-_]?key([-_]?(id|data))?)$',
  'i',
);
/**
 * Fields whose content kubewright does not know, so that any value below may be secret: values of charts, and texts of
 * files and manifests.
 */
const FREE_FORM: ReadonlySet<string> = new Set(['values', 'inline', 'content', 'data', 'stringData']);
const SWITCH = /^(true|false|null|)$/;
/** A longer word is encoded data, which nobody can check. It would also make the patterns slow. */
const LONGEST_WORD = 2000;
const PASSWORD = 'passw(?:or)?d|passphrase|secret[-_]?key';
/**
 * A report goes to strangers, so it loses more than an error message does: short values, and those with spaces or
 * punctuation. The first group is kept.
 */
const WHOLE_VALUES: readonly RegExp[] = [
  new RegExp(
    String.raw`((?:${PASSWORD}|secret|token)\\?["']? *[=:] *(\\?["']))(?:(?!\2)(?:\\.|[^\\\n])){1,${LONGEST_WORD}}`,
    'gi',
  ),
  new RegExp(String.raw`((?:${PASSWORD})=)(?!\\?["'])\S+`, 'gi'),
  new RegExp(
    String.raw`(--[\w-]{0,40}(?:${PASSWORD}|secret|token|(?:api|access|certificate)-key) +)` +
      String.raw`(?!-)(?:"[^"\n]*"|'[^'\n]*'|\S+)`,
    'gi',
  ),
  /(\bauth_pass +)\S+/g,
];

/** Removes secrets from everything that enters a bug report: the ones that it was given, and all that look like one. */
export class Scrubber {
  readonly #known = new Redactor();

  /** `files`: the secrets of `os.files`. */
  constructor(secrets: readonly string[], files: readonly string[] = []) {
    for (const secret of secrets) this.#known.add(Buffer.from(secret));
    for (const file of files) this.#known.addFile(Buffer.from(file));
  }

  /** Programs may have quoted a part of a secret file. */
  log(text: string): string {
    return this.#known.redactOutput(this.text(text));
  }

  text(text: string): string {
    const short = this.#known.redact(text).replaceAll(/\S+/g, (word) => (word.length > LONGEST_WORD ? REDACTED : word));
    return WHOLE_VALUES.reduce((rest, value) => rest.replace(value, `$1${REDACTED}`), withoutSecrets(short));
  }

  /** Each text is scrubbed before it is quoted, so the result is valid JSON. */
  json(value: unknown, indent?: number): string {
    const scrubbed = JSON.stringify(
      value,
      (_key, inner: unknown) => (typeof inner === 'string' ? this.text(inner) : inner),
      indent,
    );
    return `${scrubbed}\n`;
  }

  /**
   * Also removes values by the name of their field, and all comments.
   * A text that is not YAML has no such names, so only the place of its mistake is left.
   */
  yaml(text: string): string {
    const document = parseDocument(text, { uniqueKeys: false });
    const [mistake] = document.errors;
    if (mistake !== undefined)
      return `# not included: the file is not valid YAML (${mistake.code} in line ${mistake.linePos?.[0].line ?? 1})\n`;
    document.comment = document.commentBefore = null;
    visit(document, (key, node, path) => {
      if (isPair(node) || node === null) return;
      Object.assign(node as Node, { comment: null, commentBefore: null });
      if (isAlias(node) && isSecretPlace(path)) redactAll(node.resolve(document));
      if (!isScalar(node) || key === 'key') return;
      const before = String(node.value);
      const after =
        (isSecretPlace(path) || followsSecretFlag(path.at(-1), key)) && !SWITCH.test(before)
          ? REDACTED
          : this.text(withoutSecretFlag(before));
      if (after !== before) node.value = after;
    });
    return document.toString({ lineWidth: 0, verifyAliasOrder: false });
  }
}

/** An alias can bring a value from a harmless field to a secret one. */
function redactAll(anchored: Node | undefined): void {
  visit(anchored ?? null, {
    Scalar: (key, scalar) => {
      if (key !== 'key') scalar.value = REDACTED;
    },
  });
}

const nameOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : '');

/** `path`: everything above a value. In a list of names and values, such as `env`, the name is next to the value. */
function isSecretPlace(path: readonly unknown[]): boolean {
  const names = path.filter(isPair).map(nameOf);
  const holder = path.at(-2);
  const neighbour = names.at(-1) === 'value' && isMap(holder) ? [String(holder.get('name'))] : [];
  return [...names, ...neighbour].some((name) => FREE_FORM.has(name) || SECRET_NAME.test(name));
}

/** In a command, the value of a flag may be the next word. */
function followsSecretFlag(list: unknown, index: unknown): boolean {
  if (!isSeq(list) || typeof index !== 'number') return false;
  const flag = String(list.get(index - 1));
  return /^--[\w-]+$/.test(flag) && SECRET_NAME.test(flag) && !String(list.get(index)).startsWith('-');
}

function withoutSecretFlag(word: string): string {
  const [, name = '', value = ''] = /^--([\w-]+)=(.*)$/s.exec(word) ?? [];
  return SECRET_NAME.test(name) && !SWITCH.test(value) ? `--${name}=${REDACTED}` : word;
}
