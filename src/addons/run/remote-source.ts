import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { downloadUnchecked } from '../../artifacts/upstream/download.ts';
import type { UpstreamOptions } from '../../artifacts/maker.ts';
import type { Fetching as UpstreamFetching } from '../../artifacts/upstream/fetch-file.ts';
import type { DownloadCheck } from '../../artifacts/upstream/offers.ts';
import { addressAt, publicSites, sitesHere } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import type { AddonSpec, RemoteChart } from '../../model/addon-spec.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import type { OnProgress } from '../../util/progress.ts';
import { sha256 } from '../../util/sha256.ts';
import { writeWhole } from '../../app/files/write-whole.ts';
import { secretOf } from '../../app/files/operator-secrets.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { downloaded, isMirrored, mirroredChart, mirroredFile, readDownload } from './mirrored-source.ts';
import { calicoOf, calicoSourceName, downloadCalico } from './calico/calico-source.ts';

/** Names a chart or a file that is downloaded, in locks and bundles. Undefined for other sources. */
export function remoteName(entry: AddonSpec): string | undefined {
  const { from } = entry;
  const calico = calicoOf(entry);
  if (calico !== undefined) return calicoSourceName(calico);
  if (from.at === 'url') return from.url;
  return from.at === 'remote'
    ? `${from.repository === undefined ? '' : `${from.repository} `}${from.chart} ${from.version}`
    : undefined;
}

export interface Fetching {
  readonly localTools: LocalTools;
  readonly upstream?: UpstreamOptions | undefined;
  /** The digest that the lock has. */
  readonly pinned: string | undefined;
  /** Whether to download it also if the cache has it. */
  readonly isUpdate?: boolean | undefined;
  /** Nothing may be downloaded. */
  readonly onlyCached?: boolean | undefined;
  readonly onProgress: OnProgress;
}

/**
 * The bytes of a remote source, from the cache if possible.
 * Throws `artifact-failed`, or `lock-unfit` if its publisher has replaced it.
 */
export async function fetchRemote(
  entry: AddonSpec,
  { localTools, upstream, pinned, isUpdate, onlyCached, onProgress }: Fetching,
): Promise<Buffer> {
  const name = remoteName(entry) ?? '';
  const path = cachePath(name);
  const cached = isUpdate === true ? undefined : await readFile(path).catch(allowMissing);
  if (cached !== undefined && (pinned === undefined || sha256(cached) === pinned)) return cached;
  if (onlyCached === true) throw new AppError('artifact-failed', `${name} is not in the cache`);
  onProgress(`downloading ${name}`);
  const fetching = { ...fetchingFrom(upstream, localTools.signal), ...(pinned !== undefined && PROVEN_LATER) };
  const bytes =
    entry.from.at === 'remote' && !comesFromMirror(entry, fetching)
      ? await pullChart(entry.name, entry.from, localTools)
      : await download(entry, fetching);
  if (pinned !== undefined && sha256(bytes) !== pinned)
    throw new AppError(
      'lock-unfit',
      `${name} has the sha256 ${sha256(bytes)}, but the lock has ${pinned}; no machine was changed`,
      {
        hint: 'find out why it was replaced upstream. To accept it, run kubewright artifacts lock --update',
      },
    );
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeWhole(path, bytes, { mode: 0o600, replace: true });
  return bytes;
}

const cachePath = (name: string): string => join(cacheRoot(), 'addons', sha256(name));

/** For bytes that the caller compares with a known digest. */
const PROVEN_LATER = { onOffer: (): void => undefined };

export function fetchingFrom(upstream: UpstreamOptions | undefined, signal: AbortSignal): UpstreamFetching {
  const { sites = sitesHere(), trust = trustHere(sites), accepted } = upstream ?? {};
  return { sites, trust, accepted, asking: { signal }, onUnproven: () => undefined };
}

/** Checks for the charts and files that come from mirrors, unless the cache has them. */
export function remoteChecks(
  entries: readonly AddonSpec[],
  locked: readonly LockedAddonJson[],
  upstream: UpstreamOptions,
): readonly DownloadCheck[] {
  return entries.map((entry) => async (signal, onOffer) => {
    const [name, fetching] = [remoteName(entry), fetchingFrom(upstream, signal)];
    if (name === undefined || !comesFromMirror(entry, fetching) || existsSync(cachePath(name))) return;
    await download(entry, {
      ...fetching,
      ...(locked.some(({ source }) => source === name) ? PROVEN_LATER : { onOffer }),
    });
  });
}

function comesFromMirror({ from }: AddonSpec, { sites }: UpstreamFetching): boolean {
  // A chart with credentials or a CA of its own is on the user's server.
  if (from.at === 'remote')
    return (
      (from.login ?? from.caFile ?? from.isPlainHttp) === undefined && isMirrored(from.repository ?? from.chart, sites)
    );
  // Local files need only Calico's manifests.
  return isMirrored(from.at === 'url' ? from.url : publicSites.github, sites);
}

/** For everything but the charts that Helm pulls. */
function download(entry: AddonSpec, fetching: UpstreamFetching): Promise<Buffer> {
  if (entry.from.at === 'remote') return mirroredChart(entry.from, fetching);
  const { sites, asking } = fetching;
  const calico = calicoOf(entry);
  const fileAt = (url: string, isKnown = false): Promise<Buffer> => {
    if (isMirrored(url, sites)) return mirroredFile(url, { ...fetching, ...(isKnown && PROVEN_LATER) });
    const address = url.startsWith(`${publicSites.github}/`) ? addressAt(sites, url) : url;
    return downloaded(url, (path) => downloadUnchecked(address, path, asking));
  };
  return calico === undefined ? fileAt(remoteName(entry) ?? '') : downloadCalico(calico, fileAt);
}

/** The login goes through Helm's files of settings, because other users can read the arguments of a program. */
async function pullChart(
  addon: string,
  { repository, chart, version, login, caFile, isPlainHttp }: RemoteChart,
  localTools: LocalTools,
): Promise<Buffer> {
  const folder = await localTools.folder();
  const [config, out] = [join(folder, 'config.json'), join(folder, 'out')];
  const account = login && {
    username: login.username,
    password: secretOf(login.password, `the password for the chart ${addon}`),
  };
  const auths = account && {
    [new URL(repository ?? chart).host]: {
      auth: Buffer.from(`${account.username}:${account.password}`).toString('base64'),
    },
  };
  const settings =
    repository === undefined
      ? { auths: auths ?? {} }
      : { repositories: [{ name: 'source', url: repository, caFile, ...account }] };
  await Promise.all([writeFile(config, JSON.stringify(settings), { mode: 0o600 }), mkdir(out)]);
  const pull = [
    'pull',
    `--version=${version}`,
    `--destination=${out}`,
    `--content-cache=${folder}`,
    ...(isPlainHttp === true ? ['--plain-http'] : []),
  ];
  const ofRepository = [`--repository-config=${config}`, `--repository-cache=${folder}`];
  const commands =
    repository === undefined
      ? [[...pull, `--registry-config=${config}`, ...(caFile === undefined ? [] : [`--ca-file=${caFile}`]), chart]]
      : [
          ['repo', 'update', ...ofRepository],
          [...pull, ...ofRepository, `source/${chart}`],
        ];
  for (const words of commands) {
    const result = await localTools.run('helm', words);
    if (result.exitCode !== 0)
      throw new AppError(
        'artifact-failed',
        `the chart ${chart} ${version} of the add-on ${addon} could not be downloaded`,
        {
          details: complaintOf({ ...result, stderr: `${result.stdout}\n${result.stderr}` }),
          hint: 'check its address, its version and the credentials',
          retry: 'safe',
        },
      );
  }
  const [file = ''] = await readdir(out);
  return readDownload(join(out, file), chart);
}
