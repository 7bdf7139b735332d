import { CST, Lexer } from 'yaml';

/** Each repair reads the text again. This limits the characters that all of them read and add. */
const MOST_CHARACTERS = 8_000_000;
/** Lexemes that stand for no text. */
const MARKS: ReadonlySet<string> = new Set(['doc-mode', 'flow-error-end', 'scalar']);

interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * PyYAML accepts two things that the standard forbids: any indentation inside brackets and quotes, and a comment right
 * after them. Adds the missing spaces. Values and line numbers stay the same.
 */
export function standardYaml(written: string): string {
  let [text, left] = [written, MOST_CHARACTERS];
  for (let cut = firstCut(text); cut !== undefined; cut = firstCut(text)) {
    const rest = text.slice(cut.start);
    // At the top of a document, the standard needs no indentation either.
    const [whole] = enclosedValues(rest);
    if (whole?.isClosed !== true) break;
    const lines = rest.slice(0, whole.end).split('\n');
    const indent = cut.start - text.lastIndexOf('\n', cut.start);
    left -= text.length + lines.length * indent;
    if (left < 0) break;
    text = `${text.slice(0, cut.start)}${lines.join(`\n${' '.repeat(indent)}`)}${rest.slice(whole.end)}`;
  }
  let spaced = '';
  for (const { type, start, end } of lexemesOf(text))
    spaced += `${type === 'comment' && /["'\]},]/.test(text.charAt(start - 1)) ? ' ' : ''}${text.slice(start, end)}`;
  return spaced;
}

function firstCut(text: string): Span | undefined {
  for (const value of enclosedValues(text)) if (!value.isClosed) return value;
  return undefined;
}

/**
 * The outermost values in brackets or quotes, up to the first that the lexer ends early,
 * at a line with too little indentation.
 */
function* enclosedValues(text: string): Generator<Span & { readonly isClosed: boolean }, void, void> {
  let [depth, first] = [0, 0];
  for (const { type, start, end } of lexemesOf(text)) {
    if (depth === 0) first = start;
    const isQuoted = type.endsWith('quoted-scalar');
    if (type === 'flow-error-end' || (isQuoted && !hasClosingQuote(text.slice(start, end))))
      return yield { start: first, end, isClosed: false };
    if (/^flow-(map|seq)-start$/.test(type)) depth += 1;
    else if (/^flow-(map|seq)-end$/.test(type)) depth -= 1;
    else if (!isQuoted) continue;
    if (depth === 0) yield { start: first, end, isClosed: true };
  }
}

function hasClosingQuote(quoted: string): boolean {
  const quote = quoted.charAt(0);
  return quoted
    .slice(1)
    .replaceAll(quote === '"' ? /\\./gs : /''/g, '')
    .endsWith(quote);
}

function* lexemesOf(text: string): Generator<Span & { readonly type: string }> {
  let start = 0;
  let type = '';
  for (const lexeme of new Lexer().lex(text)) {
    // The text of a plain or block scalar follows its mark, and may start with any character.
    type = type === 'scalar' ? 'text' : (CST.tokenType(lexeme) ?? 'text');
    const end = start + (MARKS.has(type) ? 0 : lexeme.length);
    yield { type, start, end };
    start = end;
  }
}
