import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { WRONG_BYTES, downloadUnchecked } from '../../artifacts/upstream/download.ts';
import type { Fetching } from '../../artifacts/upstream/fetch-file.ts';
import { requireAccepted } from '../../artifacts/upstream/offers.ts';
import { HELM_HOST, askingAt, endpointsOf, type UpstreamSites } from '../../artifacts/upstream/sites.ts';
import { useImage } from '../../artifacts/upstream/use-image.ts';
import { presetCharts, type PresetChart } from '../../catalogue/presets.ts';
import { AppError } from '../../errors/app-error.ts';
import type { RemoteChart } from '../../model/addon-spec.ts';
import { below, itemsOf, textOf } from '../../model/api-object.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { sha256 } from '../../util/sha256.ts';
import { readBoundedBytes } from '../../app/files/read-bounded-file.ts';

/** Other hosts may be the user's own servers, which no mirror has. */
const MIRRORED_HOSTS = new Set([
  'dl.k8s.io',
  'github.com',
  HELM_HOST,
  ...Object.values<PresetChart>(presetCharts).flatMap(({ repository }) => (repository ? new URL(repository).host : [])),
]);
const CHART_LAYER = 'application/vnd.cncf.helm.chart.content.v1.tar+gzip';

/** Whether the file or chart at this address comes from a mirror of `spec.distribution`. */
export function isMirrored(address: string, sites: UpstreamSites): boolean {
  if (sites.isClosed !== true) return false;
  if (!address.startsWith('oci://')) return sites.mirrorOf !== undefined && MIRRORED_HOSTS.has(new URL(address).host);
  return endpointsOf(sites, address.slice('oci://'.length)).some(({ isMirror }) => isMirror);
}

/** A file from the mirror. Throws `artifact-failed`, also if its digest is neither known nor accepted. */
export async function mirroredFile(url: string, fetching: Fetching): Promise<Buffer> {
  const { host, pathname } = new URL(url);
  const bytes = await bytesAt(onMirror(url, fetching.sites), fetching);
  return accepted(`${host}${pathname}`, bytes, fetching);
}

/** Helm knows no mirrors, and a repository's index names the publisher's addresses. So this does not use Helm. */
export async function mirroredChart({ repository, chart, version }: RemoteChart, fetching: Fetching): Promise<Buffer> {
  if (repository === undefined) return chartInRegistry(`${chart.slice('oci://'.length)}:${version}`, fetching);
  const index = onMirror(`${repository}/index.yaml`, fetching.sites);
  const parsed = parseDocument((await bytesAt(index, fetching)).toString('utf8'), { schema: 'failsafe' });
  const plain = (text: string): string => text.replace(/^v/, '');
  const entry = itemsOf(below(parsed.errors.length > 0 ? {} : parsed.toJS(), 'entries', chart)).find(
    (each) => plain(textOf(below(each, 'version'))) === plain(version),
  );
  const [address] = itemsOf(below(entry, 'urls'));
  const url = address === undefined ? null : URL.parse(textOf(address), index);
  if (url === null) throw new AppError('artifact-failed', `${index} lists no chart ${chart} ${version}`);
  const isOnMirror = url.origin === new URL(index).origin;
  const bytes = await bytesAt(isOnMirror ? url.href : onMirror(url.href, fetching.sites), fetching);
  return accepted(`${repository.replace(/^https?:\/\//, '')}/${chart}-${version}.tgz`, bytes, fetching);
}

/** As for other charts, the digest of the archive counts, and not that of the manifest. */
async function chartInRegistry(name: string, fetching: Fetching): Promise<Buffer> {
  // A tag cannot have a plus sign, so Helm writes an underscore.
  const image = { name: name.replace('+', '_'), told: undefined };
  return useImage(image, { ...fetching, onOffer: () => undefined }, async (registry, manifest) => {
    const layer = (await registry.image(manifest, '')).blobs.find(({ mediaType }) => mediaType === CHART_LAYER);
    if (layer === undefined) throw new AppError('artifact-failed', `${name} is no chart`);
    return accepted(name, await downloaded(name, (path) => registry.blob(layer, path, undefined)), fetching);
  });
}

function accepted(name: string, bytes: Buffer, fetching: Fetching): Buffer {
  const offer = { name, sha256: sha256(bytes) };
  const listed = fetching.trust.digests.get(name);
  if (listed === undefined) requireAccepted(offer, fetching);
  else if (listed !== offer.sha256)
    throw new AppError('artifact-failed', `${name} has sha256 ${offer.sha256} instead of ${listed}`, {
      hint: WRONG_BYTES,
    });
  return bytes;
}

function onMirror(url: string, sites: UpstreamSites): string {
  const { host, pathname } = new URL(url);
  return `${sites.registry(host)}${pathname}`;
}

const bytesAt = (url: string, { sites, asking }: Fetching): Promise<Buffer> =>
  downloaded(url, (path) => downloadUnchecked(url, path, askingAt(sites, asking)));

/** The bytes that `write` puts into a temporary file. */
export async function downloaded(source: string, write: (path: string) => Promise<void>): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-addon-'));
  try {
    await write(join(folder, 'file'));
    return readDownload(join(folder, 'file'), source);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

export function readDownload(path: string, source: string): Buffer {
  const bytes = readBoundedBytes(path, INPUT_LIMITS.addon);
  if ('refused' in bytes)
    throw new AppError('artifact-failed', `${source} is no add-on: ${bytes.refused}`, { hint: 'check its address' });
  return bytes;
}
