import { CST, Parser, type Lexer } from 'yaml';
import { LibyamlLexer } from './libyaml-lexer.ts';

/** Maximum depth of maps and lists. A cluster file has six levels, and a kubelet setting in it has a few more. */
export const DEEPEST = 64;

export type Tokens = { readonly tokens: readonly CST.Token[] } | { readonly tooDeepAt: number };

/**
 * The tokens of a text, or the position where its nesting is too deep. This is checked before the composer reads the
 * text, because the composer is recursive. A hundred thousand brackets can end the whole process there (yaml 2.9),
 * not only the call.
 */
export function tokensOf(text: string, onNewLine: (offset: number) => void, lexer: Pick<Lexer, 'lex'>): Tokens {
  const parser = new Parser(onNewLine);
  const tokens: CST.Token[] = [];
  onNewLine(0);
  for (const lexeme of lexer.lex(text)) {
    tokens.push(...parser.next(lexeme));
    if (parser.stack.length > DEEPEST) return { tooDeepAt: parser.offset };
  }
  return { tokens: [...tokens, ...parser.end()] };
}

/** The lines of a YAML text without their comments. A `#` in quotes or in a block of text starts none. */
export function withoutYamlComments(text: string): string {
  const kept: string[] = [];
  for (const lexeme of new LibyamlLexer().lex(text))
    if (!lexeme.startsWith('#') || kept.at(-1) === CST.SCALAR) kept.push(lexeme);
  return kept.join('');
}
