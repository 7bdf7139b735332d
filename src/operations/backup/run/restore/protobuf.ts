/**
 * The fields of a message in the binary format of Protocol Buffers, by number.
 * Of numbers it has only the fields that are not 0, without their values. That is enough for flags.
 */
export type Message = ReadonlyMap<number, readonly Buffer[]>;

const NUMBER = 0;
const EIGHT_BYTES = 1;
const BYTES = 2;
const FOUR_BYTES = 5;

interface Field {
  readonly field: number;
  /** With its tag. */
  readonly whole: Buffer;
  /** A text or a message, or else whether it is a number other than 0. */
  readonly value: Buffer | boolean;
}

function* fieldsIn(bytes: Buffer): Generator<Field> {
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
    const [start, tag] = [at, number()];
    const form = tag % 8;
    let value: Field['value'] = false;
    if (form === NUMBER) value = number() !== 0;
    else if (form === EIGHT_BYTES) at += 8;
    else if (form === FOUR_BYTES) at += 4;
    else if (form === BYTES) {
      const length = number();
      if (at + length > bytes.length) throw new Error('a message ends too early');
      value = bytes.subarray(at, at + length);
      at += length;
    } else throw new Error('a message has an unknown form');
    yield { field: Math.floor(tag / 8), whole: bytes.subarray(start, at), value };
  }
}

/** Throws if the bytes are no message. */
export function messageIn(bytes: Buffer): Message {
  const fields = new Map<number, Buffer[]>();
  for (const { field, value } of fieldsIn(bytes))
    if (value !== false) fields.set(field, value === true ? [] : [...(fields.get(field) ?? []), value]);
  return fields;
}

/** The text at this path of fields. Empty if it is absent. */
export function textAt(message: Message, ...[field = 0, ...more]: readonly number[]): string {
  const bytes = message.get(field)?.[0];
  if (bytes === undefined) return '';
  return more.length === 0 ? bytes.toString('utf8') : textAt(messageIn(bytes), ...more);
}

/** All messages at this path of fields. */
export function messagesAt(message: Message, ...[field = 0, ...more]: readonly number[]): readonly Message[] {
  const messages = (message.get(field) ?? []).map(messageIn);
  return more.length === 0 ? messages : messages.flatMap((each) => messagesAt(each, ...more));
}

/** A map of texts. */
export function mapIn(message: Message, field: number): Readonly<Record<string, string>> {
  return Object.fromEntries(messagesAt(message, field).map((entry) => [textAt(entry, 1), textAt(entry, 2)]));
}

const numberBytes = (value: number): readonly number[] =>
  value < 128 ? [value] : [0x80 + (value % 128), ...numberBytes(Math.floor(value / 128))];

/** A field with a text or a message. */
export function fieldBytes(field: number, value: Buffer | string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.from([...numberBytes(field * 8 + BYTES), ...numberBytes(bytes.length)]), bytes]);
}

/** Replaces each value of a field, or drops it if `edit` returns nothing. All other bytes stay. */
export function withEach(bytes: Buffer, edited: number, edit: (value: Buffer) => Buffer | undefined): Buffer {
  const parts = [...fieldsIn(bytes)].flatMap(({ field, whole, value }) => {
    if (field !== edited || typeof value === 'boolean') return [whole];
    const next = edit(value);
    return next === undefined ? [] : [fieldBytes(field, next)];
  });
  return Buffer.concat(parts);
}
