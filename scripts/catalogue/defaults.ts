import type { BinaryName } from '../../src/artifacts/artifact.ts';
import * as modules from '../../src/artifacts/go-module.ts';
import { isFailure } from '../../src/artifacts/upstream/ask-publisher.ts';
import { sha256At, type DownloadOptions } from '../../src/artifacts/upstream/download.ts';
import { digestFrom } from '../../src/artifacts/upstream/fetch-file.ts';
import { publishedFiles, publishedHelm } from '../../src/artifacts/upstream/published-file.ts';
import { RegistryClient } from '../../src/artifacts/upstream/registry-client.ts';
import { addressAt, publicSites, type UpstreamSites } from '../../src/artifacts/upstream/sites.ts';
import { architectures } from '../../src/catalogue/architectures.ts';
import { defaultVersion, everyRelease, release } from '../../src/catalogue/catalogue.ts';
import { etcdPatches } from '../../src/catalogue/components.ts';
import { isEtcdPatch, withEtcdPatch } from '../../src/catalogue/etcd-patches.ts';
import { withKept, type KeptComponent } from '../../src/catalogue/kept-components.ts';
import type { PublishedName } from '../../src/catalogue/published-digests.ts';
import type { Release } from '../../src/catalogue/release.ts';
import { compareVersions } from '../../src/model/kubernetes-version.ts';

export interface Default {
  readonly name: string;
  readonly version: string;
  /** The Go module whose tags are its releases. */
  readonly module: string;
  /** Absent if locks do not keep its version, so that a raise needs code. */
  readonly raising?: Raising;
}

interface Raising {
  readonly releaseWith: (version: string) => Release;
  /** One of its programs, which source `go` must be able to build. */
  readonly program: BinaryName;
  /** Its name in `published-digests.ts`, if nodes get a file of it. */
  readonly file?: PublishedName;
  readonly image?: keyof Release['images'];
}

const usual = release(defaultVersion);

function kept(name: KeptComponent, module: typeof modules.runcModule, how: Omit<Raising, 'releaseWith'>): Default {
  const releaseWith = (version: string): Release => withKept(usual, { [name]: version });
  return {
    name,
    version: usual.versions[name],
    module: module(usual).requires[0].path,
    raising: { ...how, releaseWith },
  };
}

function etcd(version: string): Default {
  const base = everyRelease.findLast((each) => isEtcdPatch(each, version)) ?? usual;
  const releaseWith = (patch: string): Release => withEtcdPatch(base, patch);
  const module = modules.etcdModule(base).requires[0].path;
  return { name: 'etcd', version, module, raising: { releaseWith, program: 'etcd-patch', image: 'etcd-patch' } };
}

/** The versions that kubewright chooses. kubeadm chooses CoreDNS and pause, and `init` asks for Kubernetes. */
export const defaults: readonly Default[] = [
  ...etcdPatches.map(etcd),
  kept('containerd', modules.containerdModule, { program: 'containerd', file: 'containerd-static' }),
  kept('runc', modules.runcModule, { program: 'runc', file: 'runc' }),
  kept('cni-plugins', modules.cniPluginsModule, { program: 'cni-bridge', file: 'cni-plugins' }),
  kept('crictl', modules.crictlModule, { program: 'crictl', file: 'crictl' }),
  kept('flannel', modules.flannelModule, { program: 'flanneld', image: 'flannel' }),
  kept('metrics-server', modules.metricsServerModule, { program: 'metrics-server', image: 'metrics-server' }),
  kept('helm', modules.helmModule, { program: 'helm', file: 'helm' }),
  kept('age', modules.ageModule, { program: 'age', file: 'age' }),
  { name: 'kube-router', version: usual.versions['kube-router'], module: 'github.com/cloudnativelabs/kube-router/v2' },
];

export interface Later {
  /** Of the same minor version, newest first. */
  readonly patches: readonly string[];
  /** The newest release, if it has another minor version. */
  readonly newest: string | undefined;
}

/** The final releases among the tags of a module that are newer than this version. */
export function laterThan(version: string, tags: readonly string[]): Later {
  const later = tags
    .flatMap((tag) => /^v(\d+\.\d+\.\d+)$/.exec(tag)?.[1] ?? [])
    .filter((each) => compareVersions(each, version) > 0)
    .toSorted((a, b) => compareVersions(b, a));
  const patches = later.filter((each) => each.startsWith(version.replace(/\d+$/, '')));
  return { patches, newest: later[0] === patches[0] ? undefined : later[0] };
}

export interface Workbench {
  readonly sites: UpstreamSites;
  readonly asking: DownloadOptions;
  /** Throws `artifact-failed`. */
  readonly build: (release: Release, program: BinaryName) => Promise<unknown>;
  /** Replaces the text of a file in `src/catalogue`. */
  readonly edit: (file: string, change: (text: string) => string) => void;
  readonly say: (line: string) => void;
}

/**
 * Raises a default to the first of these releases that upstream publishes and source `go` builds, and records its
 * digests. Returns that release, or undefined if none fits.
 */
export async function raise(
  { name, version, raising }: Default,
  patches: readonly string[],
  bench: Workbench,
): Promise<string | undefined> {
  if (raising === undefined) return undefined;
  for (const patch of patches)
    try {
      const raised = raising.releaseWith(patch);
      const image = raising.image && raised.images[raising.image];
      const imageDigest = image && (await digestOfImage(image, bench));
      const fileDigests = raising.file && (await digestsOfFile(raised, raising.program, bench));
      await bench.build(raised, raising.program);
      if (image !== undefined)
        bench.edit('image-digests.ts', (text) => replaced(text, /\n\};/, `\n'${image}': '${imageDigest}',$&`));
      if (fileDigests !== undefined) {
        const row = `'${patch}': '${fileDigests.join(" ' + '")}',`;
        const start = new RegExp(`^  '?${raising.file}'?: \\{\n`, 'm');
        bench.edit('published-digests.ts', (text) => replaced(text, start, `$&${row}\n`));
      }
      const line = new RegExp(
        `^(${name === 'etcd' ? '.* etcdPatches\\b.*' : `  '?${name}'?: `})'${version.replaceAll('.', '\\.')}'`,
        'm',
      );
      bench.edit('components.ts', (text) => replaced(text, line, `$1'${patch}'`));
      return patch;
    } catch (cause) {
      if (!isFailure(cause)) throw cause;
      bench.say(`${name} ${patch} is left out: ${[cause.message, ...cause.details.slice(-2)].join('\n  ')}`);
    }
  return undefined;
}

/** Changes only the first match. Later ones are the defaults of earlier releases. */
function replaced(text: string, old: RegExp, wanted: string): string {
  if (!old.test(text)) throw new Error(`the catalogue has no ${String(old)}`);
  return text.replace(old, wanted);
}

async function digestOfImage(image: string, { sites, asking }: Workbench): Promise<string> {
  const endpoint = { api: `${sites.registry(image.slice(0, image.indexOf('/')))}/v2`, isMirror: false };
  return (await new RegistryClient(image, endpoint, asking).tagged(image.slice(image.lastIndexOf(':') + 1))).digest;
}

async function digestsOfFile(raised: Release, program: BinaryName, { sites, asking }: Workbench): Promise<string[]> {
  const files = architectures.flatMap((architecture) =>
    [
      ...publishedFiles(raised, architecture, publicSites),
      publishedHelm(raised.versions.helm, { os: 'linux', architecture }),
    ].filter(({ programs }) => program in programs),
  );
  return Promise.all(
    files.map((file) =>
      // The publisher of age has no list of digests.
      program === 'age'
        ? sha256At(addressAt(sites, file.url), asking)
        : digestFrom(addressAt(sites, file.sumsUrl), file, asking),
    ),
  );
}
