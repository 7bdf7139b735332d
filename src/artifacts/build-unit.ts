import type { Release } from '../catalogue/release.ts';
import { sha256 } from '../util/sha256.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import {
  isBinaryName,
  type Artifact,
  type ArtifactName,
  type BinaryName,
  type ImageArchiveName,
  type ImageRecord,
} from './artifact.ts';
import { buildGo } from './go-build.ts';
import type { GoModule } from './go-module.ts';
import * as modules from './go-module.ts';
import { buildImageArchive } from './image-archive-build.ts';
import { buildHostPackages, hostPackagesRecipe } from './host-packages-build.ts';
import { buildImageBase, imageBaseRecipe } from './image-base-build.ts';
import { buildIpsetLayer, ipsetLayerRecipe } from './ipset-layer-build.ts';
import { buildNftLayer, nftLayerRecipe } from './nft-layer-build.ts';
import { archiveImages, inputsOf } from './image-definitions.ts';
import type { ArtifactPhase } from './artifact-event.ts';
import type { Tool } from './requirements.ts';
import { runProgram } from '../process/run-program.ts';
import { readAsset } from './read-asset.ts';
import { compilerFor } from './cross-build.ts';
import type { DownloadCheck } from './upstream/offers.ts';

/** Artifacts that are made together, in one run of a compiler. */
export interface BuildUnit {
  /**
   * Units of the same group share most of their work, so they never run at the same time, in any process.
   * The later one finds the shared results in Go's caches.
   */
  readonly group: string;
  readonly outputs: readonly ArtifactName[];
  readonly inputs: readonly ArtifactName[];
  readonly tools: readonly Tool[];
  /** Everything that determines the content of an output, apart from its version and its inputs. */
  readonly recipe: (name: ArtifactName) => unknown;
  /** The checks of all units run before the first one is made. */
  readonly checks?: (wanted: readonly ArtifactName[]) => readonly DownloadCheck[];
  readonly make: (making: UnitMaking) => Promise<ReadonlyMap<ArtifactName, readonly ImageRecord[]> | void>;
}

export interface UnitMaking {
  readonly release: Release;
  readonly architecture: Architecture;
  /** Full path of the file for each wanted output. */
  readonly outputs: ReadonlyMap<ArtifactName, string>;
  readonly inputs: ReadonlyMap<ArtifactName, Artifact>;
  readonly scratch: string;
  readonly signal: AbortSignal;
  readonly onProgress: (phase: ArtifactPhase, detail: string) => void;
}

/**
 * The units of a release, in the order in which machines need their outputs: a node's programs, the control plane's
 * images, then the images of the add-ons. A module with many programs has several units,
 * so that the first programs are ready early.
 */
export function buildUnits(release: Release): readonly BuildUnit[] {
  const kubernetes = modules.kubernetesModule(release);
  const [ownUnit, goUnit] = [goUnitsWith(release.goToolchain), goUnitsWith(release.componentsToolchain)];
  return [
    ownUnit('go-kubernetes', kubernetes, ['kubeadm', 'kubelet', 'kubectl']),
    goUnit('go-containerd', modules.containerdModule(release)),
    goUnit('go-runc', modules.runcModule(release), ['runc'], ['go', 'gcc', 'libc', 'pkg-config', 'libseccomp']),
    goUnit('go-cni-plugins', modules.cniPluginsModule(release)),
    goUnit('go-crictl', modules.crictlModule(release)),
    pauseUnit,
    ownUnit('go-kubernetes', kubernetes, [
      'kube-apiserver',
      'kube-controller-manager',
      'kube-scheduler',
      'kube-log-runner',
    ]),
    ownUnit('go-etcd', modules.etcdModule(release)),
    archiveUnit('images-control-plane', release),
    imageBaseUnit,
    ownUnit('go-kubernetes', kubernetes, ['kube-proxy', 'agnhost']),
    goUnit('go-flannel', modules.flannelModule(release), ['flanneld'], ['go', 'gcc', 'libc']),
    goUnit('go-flannel-cni-plugin', modules.flannelCniModule(release)),
    ownUnit('go-coredns', modules.corednsModule(release)),
    goUnit('go-metrics-server', modules.metricsServerModule(release)),
    ipsetLayerUnit,
    nftLayerUnit,
    archiveUnit('images-node', release),
    goUnit('go-kubernetes', modules.kubeRouterModule(release)),
    archiveUnit('images-policy', release),
    goUnit('go-etcd', modules.etcdBridgeModule(release)),
    archiveUnit('images-etcd-bridge', release),
    goUnit('go-etcd', modules.etcdPatchModule(release)),
    archiveUnit('images-etcd-patch', release),
    goUnit('go-age', modules.ageModule(release)),
    goUnit('go-kubernetes', modules.helmModule(release)),
    hostPackagesUnit,
  ];
}

type MakeGoUnit = (
  group: string,
  module: GoModule,
  names?: readonly BinaryName[],
  tools?: readonly Tool[],
) => BuildUnit;

function goUnitsWith(toolchain: string): MakeGoUnit {
  return (group, module, names, tools = ['go']) => {
    const { packages, ...shared } = module;
    return {
      group,
      outputs: names ?? (Object.keys(packages) as BinaryName[]),
      inputs: [],
      tools,
      recipe: (name) => ({ ...shared, toolchain, package: isBinaryName(name) ? packages[name] : undefined }),
      make: ({ outputs, release: _release, inputs: _inputs, ...making }) =>
        buildGo({
          ...making,
          module,
          toolchain,
          outputs: new Map([...outputs].flatMap(([name, path]) => (isBinaryName(name) ? [[name, path] as const] : []))),
        }),
    };
  };
}

const pauseUnit: BuildUnit = {
  group: 'pause',
  outputs: ['pause'],
  inputs: [],
  tools: ['gcc', 'libc'],
  recipe: () => sha256(pauseSource()),
  make: async ({ release, architecture, outputs, signal, onProgress }) => {
    onProgress('building', 'pause.c');
    for (const output of outputs.values())
      await buildPause({ version: release.versions.pause, architecture, output, signal });
  },
};

const imageBaseUnit: BuildUnit = {
  group: 'image-base',
  outputs: ['image-base'],
  inputs: [],
  tools: ['mmdebstrap'],
  recipe: () => imageBaseRecipe,
  make: async ({ architecture, outputs, scratch, signal, onProgress }) => {
    for (const output of outputs.values())
      await buildImageBase({
        architecture,
        output,
        scratch,
        signal,
        onProgress: (detail) => onProgress('building', detail),
      });
  },
};

const ipsetLayerUnit: BuildUnit = {
  group: 'image-ipset',
  outputs: ['image-ipset'],
  inputs: [],
  tools: ['mmdebstrap'],
  recipe: () => ipsetLayerRecipe,
  make: async ({ architecture, outputs, scratch, signal, onProgress }) => {
    for (const output of outputs.values())
      await buildIpsetLayer({
        architecture,
        output,
        scratch,
        signal,
        onProgress: (detail) => onProgress('building', detail),
      });
  },
};

const nftLayerUnit: BuildUnit = {
  group: 'image-nft',
  outputs: ['image-nft'],
  inputs: [],
  tools: ['gcc'],
  recipe: nftLayerRecipe,
  make: async ({ outputs, onProgress, ...making }) => {
    for (const output of outputs.values())
      await buildNftLayer({ ...making, output, onProgress: (detail) => onProgress('building', detail) });
  },
};

export const hostPackagesUnit: BuildUnit = {
  group: 'host-packages',
  outputs: ['host-packages'],
  inputs: [],
  tools: ['mmdebstrap'],
  recipe: () => hostPackagesRecipe,
  make: async ({ architecture, outputs, scratch, signal, onProgress }) => {
    for (const output of outputs.values())
      await buildHostPackages({
        architecture,
        output,
        scratch,
        signal,
        onProgress: (detail) => onProgress('packing', detail),
      });
  },
};

function archiveUnit(name: ImageArchiveName, release: Release): BuildUnit {
  const definitions = archiveImages(name, release);
  return {
    group: name,
    outputs: [name],
    inputs: inputsOf(definitions),
    tools: [],
    recipe: () => definitions.map((definition) => ({ ...definition, name: release.images[definition.role] })),
    make: async ({ outputs, onProgress, ...making }) => {
      const images = new Map<ArtifactName, readonly ImageRecord[]>();
      for (const [output, path] of outputs)
        images.set(
          output,
          await buildImageArchive({
            ...making,
            definitions,
            output: path,
            onProgress: (detail) => onProgress('packing', detail),
          }),
        );
      return images;
    },
  };
}

interface PauseBuild {
  readonly version: string;
  readonly architecture: Architecture;
  readonly output: string;
  readonly signal: AbortSignal;
}

/** Compiles pause from kubewright's own source. It is static, because its image contains no other files. */
async function buildPause({ version, architecture, output, signal }: PauseBuild): Promise<void> {
  const flags = [
    '-std=gnu11',
    '-Os',
    '-Wall',
    '-Werror',
    '-static',
    '-s',
    '-Wl,--build-id=none',
    `-DVERSION="${version}"`,
  ];
  await runProgram(compilerFor(architecture), [...flags, '-o', output, '-x', 'c', '-'], {
    stdin: pauseSource(),
    signal,
  });
}

function pauseSource(): string {
  return readAsset('pause/pause.c');
}
