/** Shorter pieces could match by chance. */
const SHORTEST_PIECE = 20;
const PIECE = 48;
/** Number of pieces of each form of a key, spread over it. A leak contains a whole key or a large part of one. */
const PIECES = 5;
const ALIGNMENTS = [0, 1, 2] as const;
const KEY_BLOCK = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----\n([\s\S]*?)-----END \1-----/g;

/**
 * Texts that show a secret in any place: each line of a key's PEM block, and the secret part of a token. Each is also
 * there in base64, for the three positions at which it may begin in a longer text.
 * Only random parts are used, because the format of a key and the id of a token are public.
 */
export function needlesOf(text: string): readonly string[] {
  const blocks = [...text.matchAll(KEY_BLOCK)];
  const needles =
    blocks.length > 0
      ? blocks.flatMap(([whole, , body = '']) => [...linesOfKey(body), ...piecesInBase64(whole)])
      : tokenNeedles(text.trim());
  return [...new Set(needles)];
}

/** The last line of a key may be too short. */
function linesOfKey(body: string): readonly string[] {
  return spread(body.split('\n').filter((line) => line.length >= SHORTEST_PIECE));
}

function tokenNeedles(token: string): readonly string[] {
  const secret = token.slice(token.indexOf('.') + 1);
  return [secret, ...ALIGNMENTS.map((offset) => inBase64(Buffer.from(secret), offset))];
}

/** Kubeconfigs contain keys as base64 of the PEM text. Its first line is the same for every key. */
function piecesInBase64(block: string): readonly string[] {
  const body = Buffer.from(block.slice(block.indexOf('\n') + 1, block.lastIndexOf('\n')));
  return ALIGNMENTS.flatMap((offset) => pieces(inBase64(body, offset)));
}

/**
 * The base64 form of the bytes at this offset from a group of three, without the characters that also encode
 * neighbouring bytes.
 */
function inBase64(bytes: Buffer, offset: (typeof ALIGNMENTS)[number]): string {
  const encoded = Buffer.concat([Buffer.alloc(offset), bytes])
    .toString('base64')
    .replace(/=+$/, '');
  const shared = (offset + bytes.length) % 3 === 0 ? 0 : 1;
  return encoded.slice(offset === 0 ? 0 : offset + 1, encoded.length - shared);
}

function pieces(text: string): readonly string[] {
  const count = Math.floor(text.length / PIECE);
  return spread(Array.from({ length: count }, (_, index) => text.slice(index * PIECE, (index + 1) * PIECE)));
}

function spread(all: readonly string[]): readonly string[] {
  if (all.length <= PIECES) return all;
  return Array.from({ length: PIECES }, (_, index) => all[Math.floor(((index + 0.5) * all.length) / PIECES)] ?? '');
}

/** Whether a text contains any of the needles. Reads the text only once. */
export function holdsAny(text: string, needles: readonly string[]): boolean {
  const width = Math.min(...needles.map(({ length }) => length));
  const byBeginning = new Map<string, string[]>();
  for (const needle of needles)
    byBeginning.set(needle.slice(0, width), [...(byBeginning.get(needle.slice(0, width)) ?? []), needle]);
  for (let at = 0; at + width <= text.length; at += 1) {
    const candidates = byBeginning.get(text.slice(at, at + width));
    if (candidates?.some((needle) => text.startsWith(needle, at))) return true;
  }
  return false;
}
