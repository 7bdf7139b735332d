import { AppError } from '../errors/app-error.ts';
import type { ApplyOptions, AuditHosts, Cluster, DefineOptions, Options } from './api.ts';

export type Forms = Readonly<Record<string, Form>>;
type Form = readonly [words: string, fits: (value: unknown) => boolean];

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;
const isText = (value: unknown): value is string => typeof value === 'string';
const TEXT: Form = ['a string', isText];
const TEXTS: Form = ['a list of strings', (value) => Array.isArray(value) && value.every(isText)];
const BOOLEAN: Form = ['true or false', (value) => typeof value === 'boolean'];
const CALLBACK: Form = ['a function', (value) => typeof value === 'function'];

/** The options of all functions, so that a program can pass one object to each of them. */
const FORMS: Readonly<Record<keyof ApplyOptions, Form>> = {
  signal: ['an AbortSignal', (value) => value instanceof AbortSignal],
  onProgress: CALLBACK,
  // Every machine would count anything else as a failed login.
  sudoPassword: ['exactly one line', (value) => isText(value) && /^[^\n]+$/.test(value)],
  source: TEXT,
  dead: TEXTS,
  until: TEXT,
  acceptHostKeys: BOOLEAN,
  bootTimeout: ['a whole number of seconds', (value) => Number.isInteger(value) && Number(value) >= 0],
  allow: TEXTS,
  reviewed: ['a plan', isObject],
  confirm: CALLBACK,
  onEvent: CALLBACK,
  verify: BOOLEAN,
};

/** Only one function takes these. In `apply`, `user` would look like the user for ssh. */
export const KUBECONFIG_FORMS: Forms = { direct: BOOLEAN, user: TEXT, groups: TEXTS, ttl: TEXT };
export const VALIDATE_FORMS: Forms = { secrets: BOOLEAN };

/**
 * Not every program has types. With an ignored option, such as `dryRun` or a misspelled `confirm`, `apply` would change
 * machines. Throws `usage`.
 */
export function checkOptions(options: Options, own: Forms): void {
  checkFields(options, { ...FORMS, ...own });
}

/** Without its path, a cluster has no lock. Throws `usage`. */
export function checkDefineOptions(options: DefineOptions): void {
  checkFields(options, { path: TEXT });
}

/**
 * ssh would otherwise dial a host with the name `undefined`, or trust other host keys than the program has named.
 * Throws `usage`.
 */
export function checkAuditHosts(target: Partial<AuditHosts>): void {
  checkFields(target, { hosts: ['a list', Array.isArray], identityFile: TEXT, knownHostsFile: TEXT });
  const { hosts = [] } = target;
  if (hosts.length === 0)
    throw new AppError('usage', 'hosts is empty', { hint: 'name at least one machine of the cluster' });
  for (const host of hosts) {
    if (!isObject(host) || !isText(host.address))
      throw new AppError('usage', 'an entry of hosts has no address', { hint: "write { address: 'ADDRESS' }" });
    checkFields(host, { address: TEXT, user: TEXT });
  }
}

function checkFields(options: object, known: Forms): void {
  const forms = new Map(Object.entries(known));
  const hint = `use only the options ${[...forms.keys()].join(', ')}`;
  if (!isObject(options)) throw new AppError('usage', 'the options must be an object', { hint });
  for (const [name, value] of Object.entries(options)) {
    const form = forms.get(name);
    if (form === undefined) throw new AppError('usage', `unknown option ${name}`, { hint });
    const [words, fits] = form;
    if (value !== undefined && !fits(value))
      throw new AppError('usage', `${name} must be ${words}`, { hint: 'correct it, or leave it out' });
  }
}

/**
 * Without a path and a text, the reader would take cluster.yaml of the working directory, which may be another cluster.
 * Throws `usage`.
 */
export function checkedCluster(cluster: Cluster): Cluster {
  if (isObject(cluster) && isText(cluster.path) && isText(cluster.text)) return cluster;
  throw new AppError('usage', 'the first argument is not a cluster', {
    hint: 'pass the result of await readCluster(path) or await defineCluster(definition)',
  });
}
