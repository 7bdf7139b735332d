const TYPE_A = [0, 1];
const CLASS_IN = [0, 1];
const ONE = [0, 1];
const NONE = [0, 0];
const RECURSION_DESIRED = [1, 0];
/** Two arbitrary bytes below 0x80, which come back unchanged. */
const ID = [0x6b, 0x77];

/** Byte position of the answer count in a reply. Each byte before it is one character of the text. */
const ANSWER_COUNT_AT = 6;

/**
 * A DNS question (RFC 1035) for the IPv4 addresses of `name`.
 * It is percent-encoded text that agnhost's `/dial` forwards unchanged.
 */
export function encodeDnsQuery(name: string): string {
  const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label, 'ascii')]);
  const bytes = [...ID, ...RECURSION_DESIRED, ...ONE, ...NONE, ...NONE, ...NONE, ...labels, 0, ...TYPE_A, ...CLASS_IN];
  return bytes.map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
}

/**
 * Number of answers in a reply. agnhost returns the reply as JSON text, in which each byte that is not UTF-8 becomes
 * one replacement character. This can happen only to the two bytes of the flags.
 * All other bytes of the header are below 0x80.
 */
export function countDnsAnswers(reply: string): number {
  return reply.startsWith(String.fromCharCode(...ID))
    ? reply.charCodeAt(ANSWER_COUNT_AT) * 256 + reply.charCodeAt(ANSWER_COUNT_AT + 1) || 0
    : 0;
}
