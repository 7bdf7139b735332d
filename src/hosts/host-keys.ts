import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parseHostKey } from '../util/host-key.ts';
import type { AcceptedKeys, HostTarget } from './host.ts';
import { onlyNamedKeys } from './only-named-keys.ts';
import { loginArguments, options, sshPath } from './ssh-arguments.ts';
import { knownFilesOf, sshConfiguration } from './ssh-configuration.ts';

/**
 * Makes ssh check the pinned keys of one host and its jump hosts, and collects new ones.
 * The user's files stay as they are.
 */
export class HostKeys {
  readonly #target: HostTarget;
  readonly #prefix: string;
  readonly #jumpFiles = new Map<string, string>();
  #knownFiles: readonly string[] = [];
  #isAccepting = true;

  /** `prefix`: the start of paths in a private folder. */
  constructor(target: HostTarget, prefix: string) {
    this.#target = target;
    this.#prefix = prefix;
  }

  /** Call it before a login, so that no new key replaces one that ssh knows. */
  async findKnownFiles(sshArguments: readonly string[]): Promise<void> {
    const { hostKey, acceptsKeys, knownHostsFile } = this.#target;
    if (hostKey !== undefined || acceptsKeys !== 'unknown') return;
    this.#knownFiles =
      knownHostsFile === undefined
        ? knownFilesOf(await sshConfiguration([...sshArguments, ...loginArguments(this.#target)]))
        : [knownHostsFile];
  }

  /** Arguments of ssh. There are none for a host without pins and `acceptsKeys`. */
  ofHost(): readonly string[] {
    return this.#arguments(this.#ownFile, this.#target.hostKey, this.#knownFiles);
  }

  ofJump(name: string, knownFiles: readonly string[]): readonly string[] {
    const file = this.#jumpFiles.get(name) ?? `${this.#prefix}.${this.#jumpFiles.size}.keys`;
    this.#jumpFiles.set(name, file);
    return this.#arguments(file, jumpHostKey(this.#target, name), knownFiles);
  }

  endAccepting(): AcceptedKeys {
    this.#isAccepting = false;
    const jumps = [...this.#jumpFiles].flatMap(([name, file]) => {
      const key = acceptedIn(file);
      return key === undefined ? [] : [[name, key] as const];
    });
    return { own: this.unchecked, jumps: Object.fromEntries(jumps) };
  }

  /** The key of the host, if only `acceptsKeys` has let it pass. */
  get unchecked(): string | undefined {
    return acceptedIn(this.#ownFile);
  }

  get #ownFile(): string {
    return `${this.#prefix}.keys`;
  }

  #arguments(file: string, pinned: string | undefined, knownFiles: readonly string[]): readonly string[] {
    if (pinned !== undefined) {
      if (!existsSync(file)) writeFileSync(file, `* ${pinned}\n`);
      const only = {
        UserKnownHostsFile: sshPath(file),
        GlobalKnownHostsFile: '/dev/null',
        StrictHostKeyChecking: 'yes',
      };
      return [...options(only), ...onlyNamedKeys()];
    }
    if (this.#target.acceptsKeys === undefined) return [];
    return options({
      // ssh reads all files, and writes to the first.
      UserKnownHostsFile: [file, ...knownFiles].map(sshPath).join(' '),
      StrictHostKeyChecking: this.#isAccepting ? 'accept-new' : 'yes',
      UpdateHostKeys: 'no',
      CheckHostIP: 'no',
    });
  }
}

export function jumpHostKey({ jumpHostKeys = {} }: HostTarget, name: string): string | undefined {
  return Object.hasOwn(jumpHostKeys, name) ? jumpHostKeys[name] : undefined;
}

/** The key that ssh has written. The line of a pinned key starts with `*`. */
function acceptedIn(file: string): string | undefined {
  return existsSync(file) ? parseHostKey(/^[^*\s]+ (.*)/.exec(readFileSync(file, 'utf8'))?.[1] ?? '') : undefined;
}
