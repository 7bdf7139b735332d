type OnProgress = (sha256: string, sentBytes: number, totalBytes: number) => void;

/**
 * Files that come to a node while an earlier step still runs there.
 * Nobody sees their progress before their own step starts.
 */
export class EarlyFiles {
  readonly #names: ReadonlySet<string>;
  readonly #coming: Promise<boolean>;
  readonly #latest = new Map<string, readonly [sentBytes: number, totalBytes: number]>();
  #follower: OnProgress | undefined;

  constructor(files: readonly { readonly sha256: string }[], bring: (onProgress: OnProgress) => Promise<void>) {
    this.#names = new Set(files.map(({ sha256 }) => sha256));
    const onProgress: OnProgress = (sha256, sentBytes, totalBytes) => {
      this.#latest.set(sha256, [sentBytes, totalBytes]);
      this.#follower?.(sha256, sentBytes, totalBytes);
    };
    this.#coming = bring(onProgress).then(
      () => true,
      () => false,
    );
  }

  /** Waits for the files. Returns none of them if one did not arrive, because asking the node again is cheap. */
  async arrived(onProgress: OnProgress): Promise<ReadonlySet<string>> {
    this.#follower = onProgress;
    for (const [sha256, [sentBytes, totalBytes]] of this.#latest) onProgress(sha256, sentBytes, totalBytes);
    return (await this.#coming) ? this.#names : new Set();
  }
}
