import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { notWritten } from '../../../../app/files/not-written.ts';
import { READABLE_MODE, writeWhole } from '../../../../app/files/write-whole.ts';
import { AppError } from '../../../../errors/app-error.ts';
import type { AddonSpec } from '../../../../model/addon-spec.ts';
import { allowMissing } from '../../../../util/allow-missing.ts';
import type { NewFile } from './new-entry.ts';

/** With `~` if possible, so that the cluster file fits the workstations of colleagues. */
export function secretsFolderOf(cluster: string): string {
  const folder = resolve(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'kubewright/secrets', cluster);
  return folder.startsWith(`${homedir()}/`) ? `~${folder.slice(homedir().length)}` : folder;
}

/** The new files next to a cluster file. Nothing is written there before `write`. */
export class HandOverFiles {
  readonly #files: readonly NewFile[];

  constructor(clusterFile: string, files: readonly NewFile[]) {
    const absolute = (path: string): string =>
      path.startsWith('~/') ? join(homedir(), path.slice(2)) : resolve(dirname(clusterFile), path);
    this.#files = files.map((file) => ({ ...file, path: absolute(file.path) }));
  }

  /**
   * Throws `refused` if a file would be lost, or if other manifests would become part of an add-on.
   * Equal files are those of an interrupted run.
   */
  async refuseOthers(): Promise<void> {
    const others = new Set<string>();
    for (const { path, text, isSecret } of this.#files) {
      const found = await attempt(path, () => readFile(path, 'utf8').catch(allowMissing));
      if (found !== undefined && found !== text) others.add(path);
      const folder = dirname(path);
      const list = (): Promise<string[] | undefined> => readdir(folder, { recursive: true }).catch(allowMissing);
      const names = isSecret === true ? [] : ((await attempt(path, list)) ?? []);
      const manifests = names.filter((name) => /\.(ya?ml|json)$/.test(name)).map((name) => join(folder, name));
      for (const other of manifests) if (!this.#files.some((file) => file.path === other)) others.add(other);
    }
    if (others.size > 0)
      throw new AppError('refused', 'other files are in the place of the new ones', {
        changed: 'nothing',
        details: [...others],
        hint: 'move them away, and run the command again',
      });
  }

  /** Throws `local-file`. */
  async write(root = '/'): Promise<void> {
    for (const { path, text, isSecret = false } of this.#files) {
      const file = join(root, path);
      await attempt(file, async () => {
        await mkdir(dirname(file), { recursive: true, mode: isSecret ? 0o700 : 0o755 });
        await writeWhole(file, text, { mode: isSecret ? 0o600 : READABLE_MODE, replace: true });
      });
    }
  }

  /** Gives `use` entries that name private copies of the files. Their digests do not depend on the place. */
  async withCopies<T>(entries: readonly AddonSpec[], use: (copies: readonly AddonSpec[]) => Promise<T>): Promise<T> {
    const root = await attempt(tmpdir(), () => mkdtemp(join(tmpdir(), 'kubewright-hand-over-')));
    const isNew = (path: string): boolean => this.#files.some((file) => [file.path, dirname(file.path)].includes(path));
    try {
      await this.write(root);
      return await use(entries.map((entry) => withPaths(entry, (path) => (isNew(path) ? join(root, path) : path))));
    } finally {
      await rm(root, { recursive: true, force: true });
    }
  }
}

function attempt<T>(path: string, work: () => Promise<T>): Promise<T> {
  return work().catch((cause: unknown) => Promise.reject(notWritten('the files of an add-on', path, cause)));
}

function withPaths(entry: AddonSpec, moved: (path: string) => string): AddonSpec {
  if (entry.type === 'manifests')
    return entry.from.at === 'local' ? { ...entry, from: { at: 'local', path: moved(entry.from.path) } } : entry;
  const secretValues = entry.secretValues.map(({ path, source }) => ({
    path,
    source: source.from === 'file' ? { ...source, path: moved(source.path) } : source,
  }));
  return { ...entry, valuesFiles: entry.valuesFiles.map(moved), secretValues };
}
