import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { TrustedRoot } from '@sigstore/protobuf-specs';
import seeds from '@sigstore/tuf/seeds.json' with { type: 'json' };
import { BaseFetcher, Updater } from 'tuf-js';
import { DownloadHTTPError } from 'tuf-js/dist/error.js';

/** The keys of Sigstore's CA and logs. */
export type TrustRoot = TrustedRoot;

/** Where Sigstore publishes its keys. Keys in the package sign them (The Update Framework). */
const PUBLISHED_AT = 'https://tuf-repo-cdn.sigstore.dev';
const KEYS = 'trusted_root.json';

const decoded = (base64: string): string => Buffer.from(base64, 'base64').toString('utf8');

/** The keys that the package `@sigstore/tuf` contains. They verify signatures without a network. */
const seed = seeds[PUBLISHED_AT];

/** The keys at the time when the package was published. */
export function shippedRoot(): TrustRoot {
  return TrustedRoot.fromJSON(JSON.parse(decoded(seed.targets[KEYS])));
}

type Get = (url: URL) => Promise<IncomingMessage>;

/** The library's own fetcher ignores the proxy variables. */
class ProxiedFetcher extends BaseFetcher {
  readonly #get: Get;

  constructor(get: Get) {
    super();
    this.#get = get;
  }

  override async fetch(url: string): Promise<ReadableStream<Uint8Array<ArrayBuffer>>> {
    const answer = await this.#get(new URL(url));
    const { statusCode = 0 } = answer;
    if (statusCode === 200) return Readable.toWeb(answer) as ReadableStream<Uint8Array<ArrayBuffer>>;
    answer.destroy();
    // The library finds the newest root by the first one that is missing.
    throw new DownloadHTTPError(`${url} answered with status ${statusCode}`, statusCode);
  }
}

/**
 * The current keys, for signatures that are newer than the shipped ones. Throws if it cannot get or verify them.
 * `site` may be a mirror, because its answers are signed.
 * The caller passes `get`, because an import here would split the chunks that every plan loads.
 */
export async function currentRoot(directory: string, get: Get, site: string = PUBLISHED_AT): Promise<TrustRoot> {
  await mkdir(directory, { recursive: true });
  const rootPath = join(directory, 'root.json');
  if (!existsSync(rootPath)) await writeFile(rootPath, decoded(seed['root.json']));
  const updater = new Updater({
    metadataDir: directory,
    metadataBaseUrl: site,
    targetDir: directory,
    targetBaseUrl: `${site}/targets`,
    fetcher: new ProxiedFetcher(get),
  });
  const target = await updater.getTargetInfo(KEYS);
  if (target === undefined) throw new Error(`${site} lacks ${KEYS}`);
  return TrustedRoot.fromJSON(JSON.parse(await readFile(await updater.downloadTarget(target), 'utf8')));
}
