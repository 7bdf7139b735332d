import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { systemWords } from '../../util/system-words.ts';
import { cacheRoot } from '../cache-root.ts';
import { get } from './http/get.ts';
import type { Signature, Signer } from './signature.ts';
import type { UpstreamSites } from './sites.ts';
import type { TrustRoot } from './trust-root.ts';

const PATIENCE_MS = 5000;
const ignore = (): void => undefined;

/** Data for verifying published files, in addition to the catalogue's digests. */
export interface Trust {
  /** Digests from the user, by URL without `https://` or by image name. They take precedence over the catalogue's. */
  readonly digests: ReadonlyMap<string, string>;
  readonly shippedRoot: () => Promise<TrustRoot>;
  /** The current keys. Throws if they cannot be downloaded. */
  readonly currentRoot: () => Promise<TrustRoot>;
}

const DIGESTS = 'KUBEWRIGHT_UPSTREAM_DIGESTS';
const LINE = /^([0-9a-f]{64}) [ *](?:\.\/)?(\S+)$/;

/** The trust settings of this workstation. Throws `usage` if the list of digests cannot be read. */
export function trustHere(
  sites: UpstreamSites,
  root: string = cacheRoot(),
  env: NodeJS.ProcessEnv = process.env,
): Trust {
  let current: Promise<TrustRoot> | undefined;
  const keys = () => import('./trust-root.ts');
  const getKeys = (url: URL): Promise<IncomingMessage> =>
    get(url, { headers: {}, signal: AbortSignal.timeout(PATIENCE_MS), env, onServer: ignore, onConnected: ignore });
  return {
    digests: digestsHere(env),
    shippedRoot: async () => (await keys()).shippedRoot(),
    currentRoot: () =>
      (current ??= keys().then(({ currentRoot }) => currentRoot(join(root, 'sigstore'), getKeys, sites.keys))),
  };
}

/** The list in $KUBEWRIGHT_UPSTREAM_DIGESTS, in the format of `sha256sum`. */
function digestsHere(env: NodeJS.ProcessEnv): ReadonlyMap<string, string> {
  const path = env[DIGESTS] ?? '';
  if (path === '') return new Map();
  const lines = textOf(path).split('\n');
  return new Map(
    lines.flatMap((line, index) => (line.trim() === '' ? [] : [digestOf(line.trimEnd(), `${path}:${index + 1}`)])),
  );
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    throw new AppError('usage', `${DIGESTS} names ${path}, which cannot be read: ${systemWords(cause)}`, { cause });
  }
}

function digestOf(line: string, place: string): readonly [address: string, sha256: string] {
  const [, sha256, address] = LINE.exec(line) ?? [];
  if (sha256 !== undefined && address !== undefined) return [address, sha256];
  throw new AppError('usage', `${place} is not a line with a digest`, {
    hint: 'write lines like those of sha256sum: SHA256  dl.k8s.io/release/..., or SHA256  registry.k8s.io/pause:3.10.2',
  });
}

/**
 * Returns why the content is not signed by this account, or undefined if it is. Tries the shipped keys first, so that
 * valid signatures need no network. Loads the library only here, because most commands download nothing.
 */
export async function judge(signed: Signature, signer: Signer, trust: Trust): Promise<string | undefined> {
  const { signatureProblem } = await import('./signature.ts');
  const problem = signatureProblem(signed, signer, await trust.shippedRoot());
  if (problem === undefined) return undefined;
  return trust.currentRoot().then(
    (current) => signatureProblem(signed, signer, current),
    (cause: unknown) =>
      `${problem}. The signature may be valid with newer keys of Sigstore, which kubewright could not get: ${systemWords(cause)}`,
  );
}
