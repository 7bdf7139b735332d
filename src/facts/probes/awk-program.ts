import { quote } from '../../shell/quote.ts';

/**
 * Shell that runs `body` once for each word of `$@`, as `file`, in one awk. It starts none for an empty list.
 * Programs must work in mawk and gawk, and need `LC_ALL=C`.
 */
export function awkForEach(body: string, functions = ''): string {
  const program = `${functions}\nBEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]\n${body}\n} }`;
  return `{ [ "$#" = 0 ] || awk ${quote(program)} "$@"; }`;
}

/** Shell that sets `$@` to the regular files among these words of the shell. A named pipe would block its reader. */
export const regularFiles = (words: string): string =>
  `set --; for f in ${words}; do [ ! -f "$f" ] || set -- "$@" "$f"; done`;

/** awk that runs `body` for each `line` in the first bytes of `file`, with its `number`. */
export const awkEachLine = (limitBytes: number, body: string): string => `number = 0; left = ${limitBytes}
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  ${body}
}
close(file)`;

/** `base64(TEXT)` for awk. It is only for short texts, where it costs less than a process. */
export const AWK_BASE64 = `
function base64(text,   out, size, at, bits) {
  if (!(0 in digit)) {
    for (at = 1; at < 256; at++) byte[sprintf("%c", at)] = at
    for (at = 0; at < 64; at++)
      digit[at] = substr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", at + 1, 1)
  }
  size = length(text)
  for (at = 1; at <= size; at += 3) {
    bits = byte[substr(text, at, 1)] * 65536 + byte[substr(text, at + 1, 1)] * 256 + byte[substr(text, at + 2, 1)]
    out = out (digit[int(bits / 262144)] digit[int(bits / 4096) % 64])
    out = out ((at < size ? digit[int(bits / 64) % 64] : "=") (at + 1 < size ? digit[bits % 64] : "="))
  }
  return out
}`;
