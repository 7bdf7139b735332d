import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { architectures, type Architecture } from '../../catalogue/architectures.ts';
import { dnsCacheImage } from '../../catalogue/components.ts';
import type { Release } from '../../catalogue/release.ts';
import { sha256 } from '../../util/sha256.ts';
import { archiveNames, imageNamesIn } from '../image-definitions.ts';
import { hostArchitecture } from '../architecture.ts';
import { publishedFiles, type PublishedFile } from '../upstream/published-file.ts';
import type { UpstreamServer } from './upstream-server.ts';
import { digestOf } from './publisher.ts';

const OCI = 'application/vnd.oci.image';
const encode = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const pathOf = (url: string): string => new URL(url).pathname;

/**
 * Publishes every file and image of a release. Each has a few bytes that say what it is.
 * Images are for all architectures.
 */
export function publish(
  release: Release,
  { files, types, sites }: UpstreamServer,
  architecture: Architecture = hostArchitecture(),
): void {
  const names = publishedFiles(release, architecture, sites);
  for (const file of names) {
    const bytes = file.isArchive
      ? madeOnce(file)
      : Buffer.from(
          `program ${basename(file.url)}${architecture === hostArchitecture() ? '' : ` for ${architecture}`}`,
        );
    files.set(pathOf(file.url), bytes);
    const own = `${sha256(bytes)}  ${basename(file.url)}\n`;
    // Upstream projects use all three forms: a bare digest, a list with one digest, and a list with many.
    const isBare = file.sumsUrl.includes('/release/');
    const isList = file.sumsUrl.endsWith('SHA256SUMS') || file.sumsUrl.endsWith('runc.sha256sum');
    // A list is for all architectures.
    const others = String(files.get(pathOf(file.sumsUrl)) ?? `${sha256('other')}  other\n`).replace(own, '');
    files.set(pathOf(file.sumsUrl), Buffer.from(isBare ? sha256(bytes) : isList ? `${others}${own}` : own));
  }
  for (const name of new Set(archiveNames.flatMap((archive) => imageNamesIn(archive, release))))
    publishImage(name, { files, types });
  publishImage(dnsCacheImage.name, { files, types });
}

/** Digests of everything that a server publishes, in the form of a user's list. */
export function digestsOf({ files }: Pick<UpstreamServer, 'files'>): ReadonlyMap<string, string> {
  return new Map(
    [...files].map(([path, bytes]) => [path.slice(1).replace(/\/v2\/(.+)\/manifests\//, '/$1:'), sha256(bytes)]),
  );
}

function publishImage(name: string, { files, types }: Pick<UpstreamServer, 'files' | 'types'>): void {
  const at = `/${name.slice(0, name.indexOf('/'))}/v2/${name.slice(name.indexOf('/') + 1, name.lastIndexOf(':'))}`;
  const put = (
    kind: 'blobs' | 'manifests',
    bytes: Uint8Array,
    type?: string,
  ): { readonly mediaType: string; readonly digest: string; readonly size: number } => {
    files.set(`${at}/${kind}/${digestOf(bytes)}`, bytes);
    if (type !== undefined) types.set(`${at}/${kind}/${digestOf(bytes)}`, type);
    return { mediaType: type ?? '', digest: digestOf(bytes), size: bytes.length };
  };
  const manifests = architectures.flatMap((architecture) => {
    const config = put('blobs', encode({ os: 'linux', architecture, config: { Entrypoint: [name] } }));
    const layers = [
      put('blobs', Buffer.from('a layer that many share')),
      put('blobs', Buffer.from(`a layer of ${name}`)),
    ];
    const own = put(
      'manifests',
      encode({ schemaVersion: 2, mediaType: `${OCI}.manifest.v1+json`, config, layers }),
      `${OCI}.manifest.v1+json`,
    );
    return [
      { ...own, digest: digestOf(Buffer.from('another platform')), platform: { os: 'windows', architecture } },
      { ...own, platform: { os: 'linux', architecture } },
    ];
  });
  const list = encode({ schemaVersion: 2, manifests });
  const tag = `${at}/manifests/${name.slice(name.lastIndexOf(':') + 1)}`;
  files.set(tag, list);
  types.set(tag, `${OCI}.index.v1+json`);
}

/** Shared by all tests of a process. */
const archives = new Map<string, Uint8Array>();

function madeOnce(file: PublishedFile): Uint8Array {
  const key = basename(file.url);
  const made = archives.get(key) ?? archiveOf(file);
  archives.set(key, made);
  return made;
}

function archiveOf({ programs, url }: PublishedFile): Uint8Array {
  return archiveWith(
    url,
    Object.fromEntries(
      Object.entries(programs).map(([name, member]) => [member, `program ${name} of ${basename(url)}`]),
    ),
  );
}

/** An archive in the format of the URL, with these texts by their paths. */
export function archiveWith(url: string, members: Readonly<Record<string, string>>): Uint8Array {
  const root = mkdtempSync(join(tmpdir(), 'published-'));
  try {
    for (const [member, text] of Object.entries(members)) {
      mkdirSync(join(root, dirname(member)), { recursive: true });
      writeFileSync(join(root, member), text, { mode: 0o755 });
    }
    const [program, flags] = url.endsWith('.zip') ? ['zip', '-q'] : ['tar', '-czf'];
    return execFileSync(program, [flags, '-', ...Object.keys(members)], { cwd: root });
  } finally {
    rmSync(root, { recursive: true });
  }
}
