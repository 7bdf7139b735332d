import { readFile } from 'node:fs/promises';
import type { Artifact } from '../../artifacts/artifact.ts';
import { BUNDLE_FOR_FILE } from '../../artifacts/bundle-index.ts';
import type { UpstreamOptions } from '../../artifacts/maker.ts';
import type { Architecture, ByArchitecture } from '../../catalogue/architectures.ts';
import type { BundledAddonJson } from '../../contract/artifact-bundle.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { ADDON_IMAGES } from '../../planners/planning/addon-work.ts';
import type { OnProgress } from '../../util/progress.ts';
import { sha256 } from '../../util/sha256.ts';
import { bundledArchive, bundledFile, lockedForm, readBundledAddons } from './addon-bundle.ts';
import type { Remote } from './addon-inputs.ts';
import type { LocalTools } from './local-tools.ts';
import { fetchRemote, remoteName } from './remote-source.ts';

export interface SupplyContext {
  readonly localTools: LocalTools;
  /** The folder of the bundle. With one, nothing is downloaded. */
  readonly bundle?: string | undefined;
  readonly upstream?: UpstreamOptions | undefined;
  readonly locked: readonly LockedAddonJson[];
  readonly isUpdate?: boolean | undefined;
  /** Nothing may be downloaded. */
  readonly onlyCached?: boolean | undefined;
  readonly onProgress: OnProgress;
}

/** Provides the charts, files and images of add-ons, as the lock pins them. */
export class AddonSupply {
  readonly #context: SupplyContext;
  readonly #bundled: readonly BundledAddonJson[];

  constructor(context: SupplyContext, bundled: readonly BundledAddonJson[]) {
    this.#context = context;
    this.#bundled = bundled;
  }

  /** Undefined if the entry needs no download. Throws `artifact-failed`, `bundle-unfit` or `lock-unfit`. */
  async remoteOf(entry: AddonSpec): Promise<Remote | undefined> {
    const { localTools, bundle, locked } = this.#context;
    const source = remoteName(entry);
    if (source === undefined) return undefined;
    const pinned = locked.find((addon) => addon.source === source)?.sha256;
    if (bundle !== undefined) {
      const held = this.#bundled.find((addon) => addon.source === source)?.sha256;
      if (held === undefined)
        throw new AppError('bundle-unfit', `the bundle in ${bundle} lacks ${source}; no machine was changed`, {
          hint: BUNDLE_FOR_FILE,
        });
      refuseOther(source, pinned, held);
      return { sha256: held, bytes: async () => readFile(await bundledFile(bundle, held, localTools.signal)) };
    }
    let fetched: Promise<Buffer> | undefined;
    const bytes = (): Promise<Buffer> => (fetched ??= fetchRemote(entry, { ...this.#context, pinned }));
    return { sha256: pinned ?? sha256(await bytes()), bytes };
  }

  /** The lock's entry for an add-on that uses these images. Undefined if there is nothing to pin. */
  pinOf(entry: AddonSpec, remote: Remote | undefined, used: readonly string[]): LockedAddonJson | undefined {
    const { name } = entry;
    const locked = this.#context.locked.find((addon) => addon.name === name)?.images ?? [];
    const bundled = this.#bundled
      .filter((addon) => addon.name === name)
      .flatMap((addon) => lockedForm(addon).images ?? []);
    const keyOf = (image: (typeof locked)[number]): string => `${image.name} for ${image.architecture}`;
    for (const image of bundled)
      refuseOther(keyOf(image), locked.find((other) => keyOf(other) === keyOf(image))?.digest, image.digest);
    const images = [...new Map([...locked, ...bundled].map((image) => [keyOf(image), image])).values()].filter(
      (image) => used.includes(image.name),
    );
    const source = remoteName(entry);
    if (source === undefined && images.length === 0) return undefined;
    return {
      name,
      ...(source !== undefined && { source, sha256: remote?.sha256 }),
      ...(images.length > 0 && { images }),
    };
  }

  /** The archives of a bundle, or else lists of pinned images that the nodes pull. A name with a digest pins itself. */
  async imagesFor(
    pins: readonly LockedAddonJson[],
    architectures: readonly Architecture[],
  ): Promise<ByArchitecture<ReadonlyMap<string, Artifact>>> {
    const { bundle, localTools } = this.#context;
    const artifactOf = async (
      { name, images: pinned = [] }: LockedAddonJson,
      architecture: string,
    ): Promise<Artifact | undefined> => {
      const archive = this.#bundled
        .find((addon) => addon.name === name)
        ?.archives.find((each) => each.architecture === architecture);
      if (bundle !== undefined) return archive && bundledArchive(bundle, archive, localTools.signal);
      const images = pinned
        .filter((image) => image.architecture === architecture && !image.name.includes('@'))
        .map((image) => ({ name: image.name, digest: image.digest }));
      return images.length === 0
        ? undefined
        : { name: 'images-addon', version: '', path: '', sha256: '', sizeBytes: 0, images };
    };
    const all = new Map(architectures.map((architecture) => [architecture, new Map<string, Artifact>()]));
    for (const [architecture, artifacts] of all)
      for (const pin of pins) {
        const artifact = await artifactOf(pin, architecture);
        if (artifact !== undefined) artifacts.set(`${ADDON_IMAGES}${pin.name}`, artifact);
      }
    return all;
  }
}

export async function openSupply(context: SupplyContext): Promise<AddonSupply> {
  return new AddonSupply(context, await readBundledAddons(context.bundle));
}

function refuseOther(what: string, pinned: string | undefined, held: string): void {
  if (pinned !== undefined && pinned !== held)
    throw new AppError(
      'lock-unfit',
      `${what} has the digest ${held} in the bundle, but ${pinned} in the lock; no machine was changed`,
    );
}
