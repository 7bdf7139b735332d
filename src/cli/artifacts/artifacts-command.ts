import { buildRouteMap } from '@stricli/core';
import { lockAllows } from '../../app/consents/allow.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { proposeArtifactNames, proposeKubernetesVersions } from '../completion/proposals.ts';
import type { CliContext } from '../context.ts';
import { allowFlag } from '../flags/consent-flags.ts';
import { parseFolder } from '../flags/flag-words.ts';
import { commonAliases, commonFlags, fileAliases, fileFlag, sourceFlag } from '../flags/flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import { archFlag } from './arch-flag.ts';
import type { ArtifactFlags, PruneFlags } from './artifacts.ts';
import type { BundleFlags } from './bundle.ts';
import type { LockFlags } from './lock.ts';

const kubernetesFlag = {
  kubernetes: {
    kind: 'parsed',
    parse: plainVersion,
    proposeCompletions: proposeKubernetesVersions,
    optional: true,
    placeholder: 'VERSION',
    brief: 'Kubernetes release; by default the one that kubewright lab cluster-file writes',
  },
} as const;

const makerFlag = {
  source: {
    kind: 'enum',
    values: ['go', 'upstream'],
    optional: true,
    brief: 'build from Go modules, or download from upstream; by default kubewright chooses and reports it',
  },
} as const;

const USUAL = 'that of a Linux workstation, or amd64';

const parameters = {
  flags: { ...commonFlags, ...kubernetesFlag, ...makerFlag, ...archFlag(USUAL) },
  aliases: commonAliases,
  positional: {
    kind: 'array',
    parameter: {
      parse: String,
      proposeCompletions: proposeArtifactNames,
      placeholder: 'NAME',
      brief: 'an artifact from kubewright artifacts list',
    },
  },
} as const;

const ensure = buildCommand<ArtifactFlags, string[]>({
  loader: async () => (await import('./artifacts.ts')).ensure,
  parameters,
  docs: describeCommand({
    brief: 'download or build what is missing in the cache',
    text: 'Downloads or builds binaries and images. Without names, it gets everything for a cluster. If it is interrupted, run it again. A build takes 15 to 35 minutes on 2 cores, once.',
    examples: [
      'kubewright artifacts ensure',
      'kubewright artifacts ensure kubeadm kubelet',
      'kubewright artifacts ensure --kubernetes 1.37.2',
    ],
  }),
});

const list = buildCommand<ArtifactFlags, string[]>({
  loader: async () => (await import('./artifacts.ts')).listCache,
  parameters,
  docs: describeCommand({
    brief: 'list artifacts and their state in the cache',
    examples: ['kubewright artifacts list', 'kubewright artifacts list -o json'],
  }),
});

const verify = buildCommand<ArtifactFlags, string[]>({
  loader: async () => (await import('./artifacts.ts')).verifyCache,
  parameters,
  docs: describeCommand({
    brief: 'compare every file in the cache with its digest',
    text: 'Compares every file in the cache with its digest. Exits with 7 if one is damaged, or if a named one is missing.',
    examples: ['kubewright artifacts verify', 'kubewright artifacts verify images-node'],
  }),
});

const bundle = buildCommand<BundleFlags, []>({
  loader: async () => (await import('./bundle.ts')).bundle,
  parameters: {
    flags: {
      out: {
        kind: 'parsed',
        parse: parseFolder,
        placeholder: 'DIR',
        brief: 'folder for the bundle; complete files in it are kept',
      },
      file: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'use the Kubernetes release and the add-ons of this cluster file',
      },
      ...kubernetesFlag,
      ...makerFlag,
      ...archFlag(`those in the cluster.lock of --file, or ${USUAL}`),
      link: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'use hard links to the cache if both are on one disk; a change of one file then changes both',
      },
      compress: { kind: 'boolean', default: true, brief: 'compress the files, except with --link' },
      packages: { kind: 'boolean', default: true, brief: 'include the Debian packages that nodes need' },
      ...commonFlags,
    },
    aliases: { o: 'out', f: 'file' },
  },
  docs: describeCommand({
    brief: 'make a folder for air-gapped (offline) deployments',
    text: [
      'Makes a folder with everything that nodes need: binaries, images and Debian packages, each with its sha256. If it is interrupted, run it again.',
      'Copy the folder to the air-gapped workstation. kubewright apply --source bundle:DIR checks every file before it changes a node, and opens only SSH connections.',
    ].join('\n'),
    usage: [
      '--out DIR [--file FILE | ' +
        '--kubernetes VERSION] [--source go|upstream] [--arch amd64,arm64] [--link] [--no-compress] [--no-packages]',
    ],
    examples: [
      'kubewright artifacts bundle -o bundle',
      'kubewright artifacts bundle -o bundle -f cluster.yaml',
      'kubewright apply --source bundle:bundle',
    ],
  }),
});

const lock = buildCommand<LockFlags, []>({
  loader: async () => (await import('./lock.ts')).lock,
  parameters: {
    flags: {
      ...fileFlag,
      ...sourceFlag,
      ...archFlag(`those in cluster.lock or the bundle, or ${USUAL}`),
      update: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'replace the digests in the file with the current ones',
      },
      ...allowFlag(lockAllows),
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'write or update cluster.lock',
    text: [
      'Writes the versions, digests and source of all binaries and images into cluster.lock, next to cluster.yaml. The first apply does the same. Keep both files in version control.',
      'Later runs use the same bytes. apply rejects others and shows the differences (exit 5). --update accepts the current ones, and shows what that changes.',
    ].join('\n'),
    examples: [
      'kubewright artifacts lock',
      'kubewright artifacts lock -f prod.yaml --update',
      'kubewright artifacts lock --source bundle:bundle',
    ],
  }),
});

const prune = buildCommand<PruneFlags, []>({
  loader: async () => (await import('./artifacts.ts')).prune,
  parameters: {
    flags: {
      ...commonFlags,
      yes: { kind: 'boolean', optional: true, withNegated: false, brief: 'do not ask before deleting' },
    },
    aliases: { ...commonAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'delete what this version does not need from the cache',
    text: [
      'Lists what older versions of kubewright left in the cache, and releases that no command has used for 90 days. It shows sizes, asks, and deletes them. Files of labs stay.',
    ].join('\n'),
    examples: ['kubewright artifacts prune', 'kubewright artifacts prune --yes'],
  }),
});

export const artifactsCommands = buildRouteMap<string, CliContext>({
  routes: { ensure, list, verify, bundle, lock, prune },
  docs: describeCommand({
    brief: 'manage the binaries and images for nodes',
    text:
      'Manages the binaries and images that nodes get. They are in a cache ' +
      '($KUBEWRIGHT_CACHE, or ~/.cache/kubewright). $KUBEWRIGHT_UPSTREAM_MIRROR sets a mirror for source upstream, ' +
      'and $KUBEWRIGHT_UPSTREAM_DIGESTS a file with your own sha256 sums.',
    examples: ['kubewright artifacts list', 'kubewright artifacts ensure'],
  }),
});
