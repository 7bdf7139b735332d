/** One request to a host. It is sent on standard input, because ssh always gets the same remote command. */
export interface Frame {
  /** The operation's shell program. It is constant and never contains data. */
  readonly program: string;
  /** Words of the header line: ids, numbers and nonces. None of them needs quoting. */
  readonly words: readonly (string | number)[];
  /** Texts that the program reads in this order. Their lengths are at the end of the header line. */
  readonly texts?: readonly string[];
  /** Named files. If there are any, the header line ends with their number. */
  readonly inputs?: ReadonlyMap<string, Uint8Array>;
}

/**
 * A shell that reads the program of a frame and runs it.
 * It does not run an incomplete program, because `rm -rf "$a/b"` without its end is a different command.
 */
export const LOAD_SHELL = `/bin/sh -c 'IFS= read -r n && p=$(head -c "$n") && [ "\${#p}" -eq "$n" ] && eval "$p"'`;

/**
 * The remote command of every session. It contains nothing of a request,
 * so no process has request data in its arguments.
 */
export const LOADER = `exec ${LOAD_SHELL}`;

const SAFE_WORD = /^[A-Za-z0-9._:+-]+$/;
const SAFE_NAME = /^[A-Za-z0-9_][A-Za-z0-9._-]*$/;

/**
 * The bytes of a request: program length, program, header line, texts.
 * Each input follows with a header line of its own.
 */
export function encodeFrame(frame: Frame): Uint8Array {
  const program = textBytes(frame.program);
  const texts = (frame.texts ?? []).map(textBytes);
  const inputs = [...(frame.inputs ?? [])];
  const counts = frame.inputs === undefined ? [] : [inputs.length];
  const header = [...frame.words.map(safeWord), ...texts.map((text) => text.length), ...counts].join(' ');
  return Buffer.concat([
    Buffer.from(`${program.length}\n`),
    program,
    Buffer.from(`${header}\n`),
    ...texts,
    ...inputs.flatMap(([name, bytes]) => [Buffer.from(`${safeName(name)} ${bytes.length}\n`), bytes]),
  ]);
}

/**
 * Checks that a shell variable can hold the text.
 * It may not contain NUL or end with newlines, because `$(...)` drops them.
 */
function textBytes(text: string): Uint8Array {
  if (text.includes('\0')) throw new Error('a script cannot hold a NUL byte');
  return Buffer.from(text.replace(/\n+$/, ''), 'utf8');
}

function safeWord(word: string | number): string {
  const text = String(word);
  if (!SAFE_WORD.test(text)) throw new Error(`not a word of a frame's header: ${JSON.stringify(text)}`);
  return text;
}

function safeName(name: string): string {
  if (!SAFE_NAME.test(name)) throw new Error(`not the name of an input file: ${JSON.stringify(name)}`);
  return name;
}
