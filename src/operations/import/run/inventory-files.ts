import { readdir, stat } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { readBoundedFile } from '../../../app/files/read-bounded-file.ts';
import { AppError } from '../../../errors/app-error.ts';
import { withoutYamlComments } from '../../../spec/yaml-tokens.ts';
import { allowMissing } from '../../../util/allow-missing.ts';
import { compareStrings } from '../../../util/canonical-json.ts';
import { systemWords } from '../../../util/system-words.ts';
import type { TextFile } from '../inventory/ansible/variable.ts';

const MIB = 1024 * 1024;
const [LARGEST_FILE_BYTES, LARGEST_TOTAL_BYTES] = [4 * MIB, 16 * MIB];
/** Also ends the walk through links that lead back to their own folder. */
const [MOST_ENTRIES, DEEPEST] = [50_000, 16];

/**
 * What Ansible skips in a folder of sources, and what Kubespray's ansible.cfg adds.
 * Its folder `credentials` holds secrets.
 */
const NO_SOURCE = new RegExp(
  String.raw`^\.|^(host_vars|group_vars|vars_plugins)$|artifacts|credentials|` +
    String.raw`(~|\.(pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry|creds|gpg))$`,
);
/** Ansible reads only the first of these that exists for a group or host. */
const ENDINGS = ['', '.yml', '.yaml', '.json'];

/** Finds and reads the files of one inventory as Ansible does, within limits. Throws `inventory-invalid`. */
export class InventoryFiles {
  /** Entries of group_vars and host_vars that Ansible does not read. */
  readonly skipped: string[] = [];
  readonly #signal: AbortSignal;
  #bytes = 0;
  #entries = 0;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  async isFolder(path: string): Promise<boolean> {
    return (await this.#attempt(path, () => stat(path))).isDirectory();
  }

  /** The same for a path that may be missing. */
  async hasFolder(path: string): Promise<boolean> {
    return (await this.#attempt(path, () => stat(path).catch(allowMissing)))?.isDirectory() === true;
  }

  /** The files with hosts and groups. */
  async sources(path: string): Promise<readonly TextFile[]> {
    return this.#walk(path, (name) => !NO_SOURCE.test(name), 0);
  }

  /** The files in a folder `group_vars` or `host_vars`, for these groups or hosts. */
  async variables(folder: string, names: Iterable<string>): Promise<ReadonlyMap<string, readonly TextFile[]>> {
    const isThere = await this.hasFolder(folder);
    const entries = new Set(isThere ? await this.#list(folder) : []);
    const unread = new Set(entries);
    const files = new Map<string, readonly TextFile[]>();
    for (const name of names) {
      const entry = ENDINGS.map((ending) => `${name}${ending}`).find((each) => entries.has(each));
      if (entry === undefined) continue;
      unread.delete(entry);
      files.set(name, await this.#walk(join(folder, entry), holdsVariables, 0));
    }
    for (const entry of unread) if (!entry.startsWith('.')) this.skipped.push(join(folder, entry));
    return files;
  }

  async #walk(path: string, isWanted: (name: string) => boolean, depth: number): Promise<readonly TextFile[]> {
    if (!(await this.isFolder(path))) return [await this.#read(path)];
    if (depth >= DEEPEST) throw unreadable(path, `folders nest more than ${DEEPEST} levels`);
    const files: (readonly TextFile[])[] = [];
    for (const name of (await this.#list(path)).filter(isWanted))
      files.push(await this.#walk(join(path, name), isWanted, depth + 1));
    return files.flat();
  }

  async #list(folder: string): Promise<readonly string[]> {
    const names = await this.#attempt(folder, () => readdir(folder));
    this.#entries += names.length;
    if (this.#entries > MOST_ENTRIES) throw unreadable(folder, `the inventory has more than ${MOST_ENTRIES} files`);
    return names.sort(compareStrings);
  }

  async #read(path: string): Promise<TextFile> {
    const read = await this.#attempt(path, () =>
      readBoundedFile(path, { limitBytes: LARGEST_FILE_BYTES, withoutComments, signal: this.#signal }),
    );
    if ('refused' in read) throw unreadable(path, read.refused);
    this.#bytes += Buffer.byteLength(read.text);
    if (this.#bytes > LARGEST_TOTAL_BYTES)
      throw unreadable(path, `with it, the inventory has more than ${LARGEST_TOTAL_BYTES} bytes`);
    return { path, text: read.text };
  }

  async #attempt<T>(path: string, act: () => Promise<T>): Promise<T> {
    try {
      return await act();
    } catch (cause) {
      this.#signal.throwIfAborted();
      throw unreadable(path, systemWords(cause));
    }
  }
}

function holdsVariables(name: string): boolean {
  return !name.startsWith('.') && !name.endsWith('~') && ENDINGS.includes(extname(name));
}

function unreadable(path: string, why: string): AppError {
  return new AppError('inventory-invalid', `${path} cannot be read: ${why}`, {
    hint: 'check the path, and name the file or folder that you give to Kubespray with -i',
  });
}

/** Of INI and of YAML. */
function withoutComments(text: string): string {
  return withoutYamlComments(text.replaceAll(/^[ \t]*;.*/gm, ''));
}
