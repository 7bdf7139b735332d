import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheRoot } from '../../artifacts/cache.ts';
import { downloadUnchecked } from '../../artifacts/upstream/download.ts';
import { addressAt, publicSites, sitesHere } from '../../artifacts/upstream/sites.ts';
import { AppError } from '../../errors/app-error.ts';
import type { AddonSpec, RemoteChart } from '../../model/addon-spec.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { sha256 } from '../../util/sha256.ts';
import { writeWhole } from '../../app/files/write-whole.ts';
import { secretOf } from '../../app/files/operator-secrets.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { readBoundedBytes } from '../../app/files/read-bounded-file.ts';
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
  /** The digest that the lock has. */
  readonly pinned: string | undefined;
  /** Whether to download it also if the cache has it. */
  readonly isUpdate?: boolean | undefined;
  readonly onProgress: (line: string) => void;
}

/**
 * The bytes of a remote source, from the cache if possible.
 * Throws `artifact-failed`, or `lock-unfit` if its publisher has replaced it.
 */
export async function fetchRemote(
  entry: AddonSpec,
  { localTools, pinned, isUpdate, onProgress }: Fetching,
): Promise<Buffer> {
  const name = remoteName(entry) ?? '';
  const path = join(cacheRoot(), 'addons', sha256(name));
  const cached = isUpdate === true ? undefined : await readFile(path).catch(allowMissing);
  if (cached !== undefined && (pinned === undefined || sha256(cached) === pinned)) return cached;
  onProgress(`downloading ${name}`);
  const bytes = await download(entry, localTools);
  if (pinned !== undefined && sha256(bytes) !== pinned)
    throw new AppError(
      'lock-unfit',
      `${name} has the sha256 ${sha256(bytes)}, but the lock has ${pinned}; no machine was changed`,
      {
        hint: 'find out why its publisher has replaced it. To accept it, run kubewright artifacts lock --update',
      },
    );
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeWhole(path, bytes, { mode: 0o600, replace: true });
  return bytes;
}

function download(entry: AddonSpec, localTools: LocalTools): Promise<Buffer> {
  if (entry.from.at === 'remote') return pullChart(entry.name, entry.from, localTools);
  const calico = calicoOf(entry);
  const fileAt = (url: string): Promise<Buffer> => downloadFile(url, localTools);
  return calico === undefined ? fileAt(remoteName(entry) ?? '') : downloadCalico(calico, fileAt);
}

async function downloadFile(url: string, localTools: LocalTools): Promise<Buffer> {
  const path = join(await localTools.folder(), 'file');
  await downloadUnchecked(url.startsWith(`${publicSites.github}/`) ? addressAt(sitesHere(), url) : url, path, {
    signal: localTools.signal,
  });
  return readDownload(path, url);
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
          hint: 'check its address, its version and the login',
          retry: 'safe',
        },
      );
  }
  const [file = ''] = await readdir(out);
  return readDownload(join(out, file), chart);
}

function readDownload(path: string, source: string): Buffer {
  const bytes = readBoundedBytes(path, INPUT_LIMITS.addon);
  if ('refused' in bytes)
    throw new AppError('artifact-failed', `${source} is no add-on: ${bytes.refused}`, { hint: 'check its address' });
  return bytes;
}
