/** Flags of a command line, as `--name=value` or `--name value`. */
export function flagPairs(words: readonly string[]): readonly (readonly [name: string, value: string])[] {
  return words.flatMap((word, index) => {
    if (!/^--?[a-zA-Z]/.test(word)) return [];
    const bare = word.replace(/^--?/, '');
    const at = bare.indexOf('=');
    if (at !== -1) return [[bare.slice(0, at), bare.slice(at + 1)] as const];
    const next = words[index + 1];
    return [[bare, next === undefined || next.startsWith('-') ? '' : next] as const];
  });
}
