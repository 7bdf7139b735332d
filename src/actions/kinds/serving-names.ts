import { certificateKey } from '../../facts/keys.ts';
import type { TextRef } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { BACKUP_DIR } from '../../shell/remote-paths.ts';
import { doneIf, inputWords, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** An API server whose serving certificate contains these names, and which already uses that certificate. */
export interface ServingNamesAction {
  readonly kind: 'serving-names';
  /** Names and addresses that the certificate must contain. */
  readonly names: readonly string[];
  /** Names and addresses that the certificate must no longer contain. */
  readonly without?: readonly string[];
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
  readonly authorityKey: string;
  /**
   * Digest of the certificate as the plan saw it. If the host has another one, the action fails as drifted.
   * Absent if an earlier step may replace it.
   */
  readonly was?: string;
  /** The configuration from which kubeadm makes the certificate. Its `certificatesDir` is `SERVING_WORK_DIR`. */
  readonly config: TextRef;
  /** `host:port` of the API server. */
  readonly shownAt: string;
}

/**
 * kubeadm makes the pair here, next to links to the CA. The directory is in memory and is removed when the step ends.
 */
export const SERVING_WORK_DIR = '/run/kubewright/serving-certificate';

const isAddress = (name: string): boolean => /^[0-9.]+$/.test(name) || name.includes(':');

/**
 * The API server reads both files when they change.
 * It keeps the old pair until the new files match (apiserver, dynamiccertificates).
 */
const RELOAD_SECONDS = 150;

export const servingNamesKind: Kind<ServingNamesAction> = {
  words: ({ names, without = [], certificate }) =>
    `issue ${certificate} again ${namesWords(names, without)}; the API server loads it by itself`,
  effects: 'none',
  details: ({ config }) => ({
    command: 'kubeadm init phase certs apiserver --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: [config] },
    knownAfter: 'the machine keeps the old certificate and key',
  }),
  probes: ({ certificate }) => [
    { probe: 'certificate', path: certificate },
    { probe: 'file', path: certificate, text: false },
  ],
  progress: ({ certificate, names, without = [] }, reading) =>
    doneIf(
      reading.read(certificateKey(certificate)),
      (value) => names.every((name) => value.includes(name)) && !without.some((name) => value.includes(name)),
    ),
  script: (action) => ({
    shell: [makeShell(action), proveShell(action), placeShell(action), shownShell(action)].join('\n'),
    inputs: [action.config],
  }),
  predict: ({ certificate, names, without = [] }, view) =>
    withHost(view, ({ certificates }) => {
      const now = certificates[certificate];
      if (now === undefined) return {};
      const changed = (all: readonly string[], more: readonly string[]): readonly string[] =>
        [...new Set([...all, ...more])].filter((name) => !without.includes(name));
      const hostNames = names.filter((name) => !isAddress(name));
      return {
        certificates: {
          ...certificates,
          [certificate]: {
            ...now,
            names: changed(now.names, hostNames),
            addresses: changed(now.addresses, names.filter(isAddress)),
          },
        },
      };
    }),
};

function namesWords(names: readonly string[], without: readonly string[]): string {
  return [
    ...(names.length > 0 ? [`with ${names.join(', ')}`] : []),
    ...(without.length > 0 ? [`without ${without.join(', ')}`] : []),
  ].join(' and ');
}

/** kubeadm does not replace an existing pair, so it works in a separate directory. */
function makeShell({ certificate, was, authority, authorityKey, config }: ServingNamesAction): string {
  const d = SERVING_WORK_DIR;
  return [
    ...(was === undefined ? [] : [command('kw_expect', certificate, was)]),
    `rm -rf ${d}; mkdir -p -m 0700 ${d}; trap 'rm -rf ${d}' EXIT`,
    command('ln', '-s', authority, `${d}/ca.crt`),
    command('ln', '-s', authorityKey, `${d}/ca.key`),
    `cat ${inputWords([config])} > ${d}/kubeadm.yaml`,
    `env -i PATH="$PATH" HOME=/root kubeadm init phase certs apiserver --config ${d}/kubeadm.yaml`,
  ].join('\n');
}

/** Checks the new certificate before it replaces the one in use. */
function proveShell({ names, authority }: ServingNamesAction): string {
  const made = `${SERVING_WORK_DIR}/apiserver.crt`;
  return [
    `${command('openssl', 'verify', '-partial_chain', '-CAfile', authority, made)} > /dev/null`,
    ...names.map(
      (name) =>
        `openssl x509 -noout -in ${made} ${isAddress(name) ? '-checkip' : '-checkhost'} ${quote(name)} | ` +
        `grep -q 'does match' || { printf 'the new certificate lacks %s\\n' ${quote(name)}; exit 1; }`,
    ),
  ].join('\n');
}

function placeShell({ certificate, key }: ServingNamesAction): string {
  const d = SERVING_WORK_DIR;
  return [
    // A run that died may have left a new key next to the old certificate.
    // So each pair is kept once, in a directory named after the certificate and the public key.
    `public=$(openssl pkey -in ${quote(key)} -pubout | sha256sum | cut -d' ' -f1)`,
    `keep=${BACKUP_DIR}/serving-$(kw_sha ${quote(certificate)})-key-$public; mkdir -p -m 0700 ${BACKUP_DIR} "$keep"`,
    'keep_once() { [ -e "$keep/$(basename "$1")" ] || ' +
      '{ cp -p "$1" "$keep/.$(basename "$1")" && mv "$keep/.$(basename "$1")" "$keep/$(basename "$1")"; }; }',
    `${command('keep_once', certificate)}; ${command('keep_once', key)}`,
    `(umask 077; cat ${d}/apiserver.key > "$KW_IN/new")`,
    command('kw_put_secret', key, '600', 'root:root'),
    `cat ${d}/apiserver.crt > "$KW_IN/new"`,
    command('kw_put', certificate, '644', 'root:root'),
  ].join('\n');
}

function shownShell({ certificate, shownAt }: ServingNamesAction): string {
  return [
    `wanted=$(openssl x509 -noout -fingerprint -sha256 -in ${quote(certificate)})`,
    `shows() { [ "$(openssl s_client -connect ${quote(shownAt)} < /dev/null 2>/dev/null | ` +
      'openssl x509 -noout -fingerprint -sha256 2>/dev/null)" = "$wanted" ]; }',
    `kw_until ${RELOAD_SECONDS} ${quote(`${shownAt} uses the new certificate`)} shows`,
  ].join('\n');
}
