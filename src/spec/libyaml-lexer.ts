import { Lexer, type YAMLError } from 'yaml';

/** Private parts of the library's lexer. Its version is pinned, and `parse-objects.test.ts` fails without them. */
interface OpenLexer extends Pick<Lexer, 'lex'> {
  /** The indentation that the next line needs to continue a value. */
  indentNext: number;
  parseFlowCollection(): Generator<string, unknown>;
  parseQuotedScalar(): Generator<string, unknown>;
}

/**
 * Helm, kubectl and Ansible scan YAML as libyaml does. Against the standard, it accepts any indentation inside
 * brackets and quotes. To repair the text instead would take one pass for each such value.
 */
export class LibyamlLexer extends (Lexer as unknown as new () => OpenLexer) {
  override parseFlowCollection(): Generator<string, unknown> {
    return this.#atAnyIndentation(super.parseFlowCollection());
  }

  override parseQuotedScalar(): Generator<string, unknown> {
    return this.#atAnyIndentation(super.parseQuotedScalar());
  }

  *#atAnyIndentation(lexemes: Generator<string, unknown>): Generator<string, unknown> {
    const needed = this.indentNext;
    this.indentNext = 0;
    const nextState = yield* lexemes;
    this.indentNext = needed;
    return nextState;
  }
}

/** libyaml also accepts a comment right after a bracket or a quote. */
export function isErrorForLibyaml({ message }: YAMLError): boolean {
  return !message.startsWith('Comments must be separated');
}
