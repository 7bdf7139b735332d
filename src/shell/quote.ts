const SAFE = /^[A-Za-z0-9_@%+=:,./-]+$/;

/** Quotes one word for a POSIX shell. Words of safe characters stay as they are. */
export function quote(word: string): string {
  return SAFE.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** One word that the shell calculates. Only kubewright's own text may be in it. */
export interface Expansion {
  readonly shell: string;
}

export type Word = string | Expansion;

/** A command line. Every string in it is quoted. */
export function command(...words: readonly Word[]): string {
  return words.map((word) => (typeof word === 'string' ? quote(word) : word.shell)).join(' ');
}
