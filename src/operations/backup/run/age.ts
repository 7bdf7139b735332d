import { Decrypter, Encrypter } from 'age-encryption';
import { AppError } from '../../../errors/app-error.ts';
import { systemWords } from '../../../util/system-words.ts';
import { readBoundedFile } from '../../../app/files/read-bounded-file.ts';
import { INPUT_LIMITS } from '../../../util/input-limits.ts';

const SECRET_KEY = /AGE-SECRET-KEY-/i;
const MAKE_KEYS = 'age-keygen -o backup.key makes a pair of keys and prints the recipient';

/**
 * Recipients from the command line and a file. Throws `usage` if there is none or one is not valid.
 * No message shows a secret key.
 */
export async function readRecipients(
  named: readonly string[],
  file: string | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const recipients = [...named, ...(file === undefined ? [] : await linesIn('recipients file', file, signal))];
  if (recipients.length === 0)
    throw new AppError('usage', 'a backup needs a recipient, because it contains every secret of the cluster', {
      hint: `give --recipient age1...: ${MAKE_KEYS}`,
    });
  for (const recipient of recipients) {
    if (SECRET_KEY.test(recipient))
      throw new AppError('usage', 'a recipient is a public key, and this is a secret key of age', {
        hint: 'give the public key, age1..., that is in a comment of the key file',
      });
    try {
      new Encrypter().addRecipient(recipient);
    } catch (cause) {
      throw new AppError('usage', `${JSON.stringify(recipient.slice(0, 80))} is no recipient of age`, {
        hint: `a recipient begins with age1. SSH keys are not supported. ${MAKE_KEYS}`,
        cause,
      });
    }
  }
  return recipients;
}

/** Encrypts bytes for any of the recipients. Holds only a few chunks in memory. */
export async function encrypted(
  recipients: readonly string[],
  content: AsyncIterable<Uint8Array>,
): Promise<AsyncIterable<Uint8Array>> {
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  return encrypter.encrypt(streamOf(content));
}

/** The identities in a key file. Throws `local-file` if there is none. No message shows any of them. */
export async function readIdentities(path: string, signal: AbortSignal): Promise<Decrypter> {
  const decrypter = new Decrypter();
  const lines = await linesIn('identity file', path, signal);
  try {
    for (const line of lines) decrypter.addIdentity(line);
  } catch {
    // The error of the library may contain the line.
    throw notIdentity(path);
  }
  if (lines.length === 0) throw notIdentity(path);
  return decrypter;
}

function notIdentity(path: string): AppError {
  return new AppError('local-file', `${path} is no identity file of age`, {
    hint: 'name the file that age-keygen has written. Its key begins with AGE-SECRET-KEY-. If it has a passphrase, decrypt it first',
  });
}

/** Lines of a file of age, without comments. */
async function linesIn(what: string, path: string, signal: AbortSignal): Promise<readonly string[]> {
  if (SECRET_KEY.test(path))
    throw new AppError('usage', `the name of the ${what} is a secret key of age`, {
      hint: 'give the path of a file, not the key',
    });
  const read = await readBoundedFile(path, { limitBytes: INPUT_LIMITS.ageKeys, signal }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === undefined) throw error;
      return { refused: systemWords(error) };
    },
  );
  if ('refused' in read)
    throw new AppError('local-file', `${what} ${path} cannot be read: ${read.refused}`, {
      hint: 'name a file that you may read',
    });
  return read.text
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
}

/** A stream that asks for the next chunk only when it is needed, and passes errors on as they are. */
export function streamOf(content: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const chunks = content[Symbol.asyncIterator]();
  return new ReadableStream<Uint8Array>({
    pull: async (controller) => {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel: async () => void (await chunks.return?.()),
  });
}
