import type { Cluster } from '../../model/cluster.ts';
import type { SecretSource } from '../../model/secret-source.ts';
import { slotId, type SlotId } from '../../plan/plan.ts';
import { loginSlot } from '../../planners/files/registries.ts';
import { ACCESS_KEY_ID_SLOT, SECRET_ACCESS_KEY_SLOT } from '../../planners/files/snapshot-uploads.ts';
import { userFileSlot } from '../../planners/machine/settings/user-files.ts';
import type { IsContent } from '../../planners/planning/planning.ts';
import { AppError } from '../../errors/app-error.ts';
import { REPLACEMENT, decodeText } from '../../util/decode-text.ts';
import { sha256 } from '../../util/sha256.ts';
import { fileSlot } from '../../planners/machine/control-plane-files.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { readBoundedBytes } from './read-bounded-file.ts';
import { secretsIn } from './read-control-plane-file.ts';
import { kubeVipSlot } from '../../planners/files/kube-vip.ts';

const LONGEST_SECRET = 64 * 1024;

type Read = { readonly value: string } | { readonly why: string };

/**
 * Reads a secret from the place in the cluster file. It must be one line, unless it is a value of a chart or a file.
 */
function readSecret(source: SecretSource, form?: 'any text' | 'whole file'): Read {
  const read = source.from === 'file' ? readFile(source.path) : readVariable(source.variable);
  if ('why' in read || form === 'whole file') return read;
  const value = read.value.replace(/(?<![\r\n])[\r\n]+$/, '');
  const where = source.from === 'file' ? source.path : source.variable;
  if (value === '') return { why: `${where} is empty` };
  if (form === 'any text') return { value };
  return /\p{Cc}/u.test(value) || value.length > LONGEST_SECRET
    ? { why: `${where} is not a single printable line` }
    : { value };
}

function readVariable(variable: string): Read {
  const value = process.env[variable];
  if (value === undefined) return { why: `${variable} is not set` };
  // Node has decoded the variable already.
  return value.includes(REPLACEMENT) ? { why: `${variable} is not UTF-8 text` } : { value };
}

function readFile(path: string): Read {
  try {
    const bytes = readBoundedBytes(path, INPUT_LIMITS.secret);
    const read = 'refused' in bytes ? bytes : decodeText(bytes);
    return 'refused' in read ? { why: `${path} cannot be used: ${read.refused}` } : { value: read.text };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    return { why: `${path} ${code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`}` };
  }
}

/** Why a secret cannot be read. Undefined if it can. */
export function whyMissing(source: SecretSource, form?: 'any text'): string | undefined {
  const read = readSecret(source, form);
  return 'why' in read ? read.why : undefined;
}

/** AWS marks the ID of a key from its token service. */
const TEMPORARY_KEY_ID = /^ASIA[A-Z0-9]{16}$/;

/**
 * Whether the ID of an access key belongs to a session. Other stores mark no ID,
 * but their tools put the token next to the usual variable.
 */
export function isTemporaryKey(source: SecretSource): boolean {
  const read = readSecret(source);
  if ('why' in read) return false;
  const hasToken =
    source.from !== 'file' && source.variable === 'AWS_ACCESS_KEY_ID' && Boolean(process.env['AWS_SESSION_TOKEN']);
  return hasToken || TEMPORARY_KEY_ID.test(read.value);
}

/** The values of those secrets that can be read. */
export function readableSecrets(sources: readonly SecretSource[]): readonly string[] {
  return sources
    .map((source) => readSecret(source, 'any text'))
    .flatMap((read) => ('value' in read ? [read.value] : []));
}

/** Secrets of the user that a run for this cluster needs. They leave the process only on the way to a host. */
export function operatorSecrets({
  logins,
  uploadLogin,
  kubeVipSecrets,
  fileSources,
  userFiles,
}: Pick<Cluster, 'logins' | 'uploadLogin' | 'kubeVipSecrets' | 'fileSources' | 'userFiles'>): ReadonlyMap<
  SlotId,
  Uint8Array
> {
  if (fileSources === 'unread')
    throw new AppError('cluster-file-invalid', 'the files of spec.controlPlane.files are missing or wrong', {
      hint: 'kubewright plan shows why',
    });
  return new Map([
    ...[...(fileSources?.secrets ?? [])].flatMap(([path, text]) => withItsSecrets(fileSlot(path).slot, text)),
    ...[...(userFiles?.secrets ?? [])].map(
      ([key, source]) =>
        [userFileSlot(key).slot, Buffer.from(secretOf(source, `the text for ${key}`, 'whole file'))] as const,
    ),
    ...[...logins].map(([registry, { username, password }]) => {
      const login = `${username}:${secretOf(password, `the password for ${registry}`)}`;
      return [loginSlot(registry).slot, Buffer.from(Buffer.from(login).toString('base64'))] as const;
    }),
    ...[...(kubeVipSecrets ?? [])].map(
      ([name, source]) =>
        [kubeVipSlot(name).slot, Buffer.from(JSON.stringify(secretOf(source, `${name} of kube-vip`)))] as const,
    ),
    ...(uploadLogin === undefined
      ? []
      : [
          [
            ACCESS_KEY_ID_SLOT.slot,
            Buffer.from(secretOf(uploadLogin.accessKeyId, 'the ID of the access key for uploads')),
          ] as const,
          [
            SECRET_ACCESS_KEY_SLOT.slot,
            Buffer.from(secretOf(uploadLogin.secretAccessKey, 'the access key for uploads')),
          ] as const,
        ]),
  ]);
}

/** No step reads the further slots. The run only learns from them what to redact. */
function withItsSecrets(slot: SlotId, text: string): readonly (readonly [SlotId, Uint8Array])[] {
  const inner = secretsIn(text).map((secret, index) => [slotId(`${slot}/${index}`), Buffer.from(secret)] as const);
  return [[slot, Buffer.from(text)], ...inner];
}

/** Throws `cluster-file-invalid` if the secret is missing. */
export function secretOf(source: SecretSource, what: string, form?: 'any text' | 'whole file'): string {
  const read = readSecret(source, form);
  // It existed when the cluster file was read.
  if ('why' in read) throw new AppError('cluster-file-invalid', `${what} is missing: ${read.why}`);
  return read.value;
}

/** Compares the digest of a file on a host with a text that contains secrets. */
export function judgeOf(secrets: ReadonlyMap<SlotId, Uint8Array>): IsContent {
  return (parts, digest) => {
    const texts = parts.map((part) => (typeof part === 'string' ? part : secrets.get(part.slot)));
    if (texts.some((text) => text === undefined)) return false;
    return (
      sha256(
        texts.map((text) => (typeof text === 'string' ? text : Buffer.from(text ?? []).toString('utf8'))).join(''),
      ) === digest
    );
  };
}
