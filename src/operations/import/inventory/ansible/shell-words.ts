const PIECE = new RegExp(
  String.raw`(?<space>\s+)|(?<comment>#.*)|` +
    String.raw`'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\.)*)"|\\(?<escaped>.)|(?<plain>[^\s#'"\\]+)`,
  'sy',
);

/**
 * Splits a line like Python's `shlex.split` with comments, which also start inside a word.
 * Undefined if a quote is not closed.
 */
export function shellWords(line: string): readonly string[] | undefined {
  const words: string[] = [];
  const piece = new RegExp(PIECE);
  let word: string | undefined;
  while (piece.lastIndex < line.length) {
    const found = piece.exec(line)?.groups;
    if (found === undefined) return undefined;
    const text =
      found['single'] ?? found['double']?.replaceAll(/\\(["\\])/g, '$1') ?? found['escaped'] ?? found['plain'];
    if (text === undefined && word !== undefined) words.push(word);
    word = text === undefined ? undefined : `${word ?? ''}${text}`;
  }
  return word === undefined ? words : [...words, word];
}
