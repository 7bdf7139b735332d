/**
 * The fields of a message in the binary format of Protocol Buffers, by number.
 * Of numbers it has only the fields that are not 0, without their values. That is enough for flags.
 */
export type Message = ReadonlyMap<number, readonly Buffer[]>;

const NUMBER = 0;
const EIGHT_BYTES = 1;
const BYTES = 2;
const FOUR_BYTES = 5;

/** Throws if the bytes are no message. */
export function messageIn(bytes: Buffer): Message {
  const fields = new Map<number, Buffer[]>();
  let at = 0;
  const number = (): number => {
    let value = 0;
    for (let shift = 1; ; shift *= 128) {
      const byte = bytes[at];
      if (byte === undefined) throw new Error('a message ends too early');
      at += 1;
      value += (byte & 0x7f) * shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < bytes.length) {
    const tag = number();
    const form = tag % 8;
    if (form === NUMBER) {
      if (number() !== 0) fields.set(Math.floor(tag / 8), []);
    } else if (form === EIGHT_BYTES) at += 8;
    else if (form === FOUR_BYTES) at += 4;
    else if (form === BYTES) {
      const length = number();
      if (at + length > bytes.length) throw new Error('a message ends too early');
      const field = Math.floor(tag / 8);
      fields.set(field, [...(fields.get(field) ?? []), bytes.subarray(at, at + length)]);
      at += length;
    } else throw new Error('a message has an unknown form');
  }
  return fields;
}

/** The text at this path of fields. Empty if it is absent. */
export function textAt(message: Message, ...[field = 0, ...more]: readonly number[]): string {
  const bytes = message.get(field)?.[0];
  if (bytes === undefined) return '';
  return more.length === 0 ? bytes.toString('utf8') : textAt(messageIn(bytes), ...more);
}
