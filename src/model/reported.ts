import ipaddr from 'ipaddr.js';
import { AppError } from '../errors/app-error.ts';
import { encryptionConfigIn } from './encryption-config.ts';
import { isLabelKey, isSubdomain } from './object-names.ts';
import { certificatesIn, privateKeyIn, publicKeyIn, publicKeysIn } from './pem.ts';
import { isIPv4Address } from './ranges.ts';

interface KindOfValue {
  /** For messages, with an article. */
  readonly words: string;
  /** Longer texts are rejected before they are parsed. */
  readonly longest: number;
  /** The value that other nodes may use. Undefined for any other text. */
  readonly parse: (text: string) => string | undefined;
}

const LONGEST_NAME = 253;
const LONGEST_PEM = 65_536;
const LAST_PORT = 65_535;

const matching =
  (form: RegExp) =>
  (text: string): string | undefined =>
    form.test(text) ? text : undefined;

const addressIn = (text: string): string | undefined =>
  isIPv4Address(text) || (/^[\da-f:.]*:[\da-f:.]*$/.test(text) && ipaddr.IPv6.isValid(text)) ? text : undefined;
const nameIn = (text: string): string | undefined => (isSubdomain(text) && !/^[\d.]+$/.test(text) ? text : undefined);
const hostIn = (text: string): string | undefined => addressIn(text) ?? nameIn(text);

function portIn(text: string): string | undefined {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) <= LAST_PORT ? text : undefined;
}

/** `https://HOST:PORT`, without a path. */
function serverIn(text: string): string | undefined {
  const {
    name,
    address,
    port = '',
  } = /^https?:\/\/((?<name>[^\s/:[\]]+)|\[(?<address>[^\s/[\]]+)\]):(?<port>\d+)$/.exec(text)?.groups ?? {};
  const isHost =
    name === undefined
      ? address?.includes(':') === true && addressIn(address) !== undefined
      : hostIn(name) !== undefined;
  return isHost && portIn(port) !== undefined ? text : undefined;
}

/** `dedicated:NoSchedule`, as kubectl names a taint that it removes. */
function taintIn(text: string): string | undefined {
  const [key = '', effect = '', ...rest] = text.split(':');
  return rest.length === 0 && isLabelKey(key) && ['NoSchedule', 'PreferNoSchedule', 'NoExecute'].includes(effect)
    ? text
    : undefined;
}

/** Kinds of values that pass from one node to others. Each has exactly one parser. */
const kinds = {
  'node-name': { words: 'a node name', longest: LONGEST_NAME, parse: nameIn },
  address: { words: 'an IP address', longest: 45, parse: addressIn },
  host: { words: 'a host name or an IP address', longest: LONGEST_NAME, parse: hostIn },
  port: { words: 'a port', longest: 5, parse: portIn },
  server: { words: 'the URL of a server', longest: 300, parse: serverIn },
  servers: {
    words: 'a list of URLs of servers',
    longest: 10_000,
    parse: (text) => (text.split(',').every((each) => serverIn(each) !== undefined) ? text : undefined),
  },
  'label-key': { words: 'the key of a label', longest: 317, parse: (text) => (isLabelKey(text) ? text : undefined) },
  'taint-id': { words: 'the key and the effect of a taint', longest: 334, parse: taintIn },
  token: { words: 'a bootstrap token', longest: 23, parse: matching(/^[a-z0-9]{6}\.[a-z0-9]{16}$/) },
  'token-id': { words: 'the id of a bootstrap token', longest: 6, parse: matching(/^[a-z0-9]{6}$/) },
  pin: { words: 'the pin of a CA', longest: 71, parse: matching(/^sha256:[0-9a-f]{64}$/) },
  certificates: { words: 'a PEM certificate', longest: LONGEST_PEM, parse: certificatesIn },
  'private-key': { words: 'a PEM private key', longest: LONGEST_PEM, parse: privateKeyIn },
  'encryption-config': { words: 'a configuration with encryption keys', longest: 4096, parse: encryptionConfigIn },
  'encryption-secret': { words: 'a key that encrypts Secrets', longest: 44, parse: matching(/^[A-Za-z0-9+/]{43}=$/) },
  'public-key': { words: 'a PEM public key', longest: LONGEST_PEM, parse: publicKeyIn },
  /** API servers accept tokens of each of them. There are two while the key is replaced. */
  'public-keys': { words: 'PEM public keys', longest: LONGEST_PEM, parse: publicKeysIn },
} as const satisfies Readonly<Record<string, KindOfValue>>;

export type ReportedKind = keyof typeof kinds;

declare const reportedBrand: unique symbol;

/**
 * A value that a node or a control plane reported, as its parser returned it. Files, arguments and objects of other
 * nodes are made only from such values. A raw text could contain a newline,
 * and so add a line to another node's configuration.
 */
export type Reported<K extends ReportedKind> = string & { readonly [reportedBrand]: K };

/**
 * The only way to turn a reported value into one that other nodes may get.
 * Undefined for everything that is not of this kind.
 */
export function parseReported<K extends ReportedKind>(kind: K, value: unknown): Reported<K> | undefined {
  const { longest, parse }: KindOfValue = kinds[kind];
  return typeof value === 'string' && value.length <= longest ? (parse(value) as Reported<K> | undefined) : undefined;
}

/** The values of a list that are of this kind. */
export function reportedIn<K extends ReportedKind>(kind: K, values: readonly unknown[]): readonly Reported<K>[] {
  return values.flatMap((value) => parseReported(kind, value) ?? []);
}

/**
 * Like `parseReported`, but throws `answer-rejected` with the node's name for any other value.
 * It never shows the value, which may be a secret.
 */
export function acceptReported<K extends ReportedKind>(
  kind: K,
  value: unknown,
  { node, what }: { readonly node: string; readonly what: string },
): Reported<K> {
  const accepted = parseReported(kind, value);
  if (accepted !== undefined) return accepted;
  const { words } = kinds[kind];
  throw new AppError('answer-rejected', `${node} reported ${what} that is not ${words}. kubewright did not use it`, {
    hint: `find out why ${node} reports this: the node may be broken or compromised. Repair or replace it, then run the command again`,
  });
}
