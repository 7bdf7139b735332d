import { Composer, Parser, type Document, type YAMLError } from 'yaml';
import { LibyamlLexer, isErrorForLibyaml } from '../libyaml-lexer.ts';
import { firstPastedMark } from '../pasted-marks.ts';
import { withLineFeeds } from '../yaml-document.ts';
import { MOST_LEVELS, TOO_DEEP, ValueBuilder, type BuiltValue, type YamlMistake } from './value-builder.ts';

/** About 500,000 lines. The tree of one document must fit into the memory that Node allows itself. */
const MOST_TOKENS = 4_000_000;
const TOO_LONG = 'one document has more than 4 million words and signs; split it with ---';

const CAUSES: Partial<Record<YAMLError['code'], string>> = {
  TAB_AS_INDENT: 'a line is indented with a tab',
  BAD_INDENT: 'the indentation is wrong, or a bracket is not closed',
  MISSING_CHAR: 'a closing quote, a bracket, a comma or a colon is missing',
  BLOCK_AS_IMPLICIT_KEY: 'a value with ": " lacks quotes, or the next line is indented too far',
  MULTILINE_IMPLICIT_KEY: 'a key lacks its colon, or the space after it',
  BAD_DQ_ESCAPE: 'a backslash in double quotes starts no known escape',
  BAD_SCALAR_START: 'a value that starts with a special character lacks quotes',
};

export interface KubernetesDocument extends BuiltValue {
  /** For positions and edits. Its own values are those of YAML 1.2. */
  readonly document: Document.Parsed;
}

/**
 * Reads YAML as Helm, kubectl and the control plane do, and ends with the first mistake.
 * It yields each document at once, because a tree needs many times the memory of its value.
 */
export function* readKubernetesYaml(text: string): Generator<KubernetesDocument | YamlMistake, void, void> {
  const builder = new ValueBuilder();
  for (const document of documentsOf(withLineFeeds(text))) {
    if ('why' in document) return yield document;
    document.errors = document.errors.filter(isErrorForLibyaml);
    const built = syntaxMistake(document, text) ?? builder.build(document.contents);
    if ('why' in built) return yield built;
    yield { ...built, document };
  }
}

function* documentsOf(text: string): Generator<Document.Parsed | YamlMistake, void, void> {
  const parser = new Parser();
  // The library's check of keys takes quadratic time.
  const composer = new Composer({ uniqueKeys: false, merge: true, logLevel: 'silent' });
  let tokens = 0;
  for (const lexeme of new LibyamlLexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      if (token.type === 'document') tokens = 0;
      yield* composer.next(token);
      // Each further word would be another error.
      if (token.type === 'error') return yield* composer.end(true);
    }
    tokens += 1;
    if (tokens > MOST_TOKENS) return yield { offset: parser.offset, why: TOO_LONG };
    if (parser.stack.length > MOST_LEVELS) return yield { offset: parser.offset, why: TOO_DEEP };
  }
  yield* composer.compose(parser.end());
}

function syntaxMistake({ errors, range: [start] }: Document.Parsed, text: string): YamlMistake | undefined {
  const error = errors.find(({ code }) => code === 'TAB_AS_INDENT') ?? errors[0];
  if (error === undefined) return undefined;
  const [offset] = error.pos;
  // Elsewhere, such marks may be part of a block of text.
  const lineStart = Math.max(start, text.lastIndexOf('\n', offset - 1) + 1);
  const [line = ''] = text.slice(lineStart).split('\n', 1);
  return { offset, why: firstPastedMark(line) ?? CAUSES[error.code] ?? error.code.toLowerCase().replaceAll('_', ' ') };
}
