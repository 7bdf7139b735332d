import { CST } from 'yaml';
import { LibyamlLexer } from './libyaml-lexer.ts';

/** The lines of a YAML text without their comments. A `#` in quotes or in a block of text starts none. */
export function withoutYamlComments(text: string): string {
  const kept: string[] = [];
  for (const lexeme of new LibyamlLexer().lex(text))
    if (!lexeme.startsWith('#') || kept.at(-1) === CST.SCALAR) kept.push(lexeme);
  return kept.join('');
}
