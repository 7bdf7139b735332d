import { MOST_LEVELS } from './value-builder.ts';

/**
 * Reads objects of JSON that follow each other, as `jq` prints them and kubectl accepts them.
 * Undefined for any other text, which may still be YAML.
 */
export function readJsonStream(text: string): readonly unknown[] | undefined {
  try {
    return objectTexts(text)?.map((each): unknown => JSON.parse(each));
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function objectTexts(text: string): readonly string[] | undefined {
  const texts: string[] = [];
  let [start, depth] = [0, 0];
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (depth > MOST_LEVELS || (depth === 0 && !'{ \t\r\n'.includes(character))) return undefined;
    if (character === '"') at = closingQuote(text, at);
    if (character === '{' || character === '[') depth += 1;
    if (character !== '}' && character !== ']') continue;
    depth -= 1;
    if (depth > 0) continue;
    texts.push(text.slice(start, at + 1));
    start = at + 1;
  }
  return depth === 0 ? texts : undefined;
}

function closingQuote(text: string, opening: number): number {
  let at = opening + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}
