import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isTag, kubeadmRepositories } from '../../catalogue/release-of.ts';
import type { KubeadmComponent, KubeadmTags } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { runProgram, type ProgramResult } from '../../process/run-program.ts';
import { KUBEADM_API } from '../../planners/documents/kubeadm-shared.ts';

const DEADLINE_MS = 30_000;

/** Asks kubeadm of a release for the images that it needs. `program` is its path. */
export async function askKubeadm(program: string, kubernetes: string, signal: AbortSignal): Promise<KubeadmTags> {
  const { exitCode, stdout, stderr } = await kubeadmConfig(
    program,
    ['images', 'list'],
    [bareCluster(kubernetes)],
    signal,
  );
  const tags = tagsAmong(stdout.split('\n'));
  if (exitCode === 0 && tags !== undefined) return tags;
  const hint = 'update kubewright, or use an earlier release';
  if (exitCode !== 0)
    throw new AppError('program-failed', `kubeadm v${kubernetes} fails with a configuration of ${KUBEADM_API}`, {
      details: stderr.trim().split('\n'),
      hint,
    });
  throw new AppError(
    'artifact-failed',
    `kubeadm v${kubernetes} names other images than this version of kubewright knows`,
    {
      details: stdout.trim().split('\n'),
      hint,
    },
  );
}

export const bareCluster = (kubernetes: string): object => ({
  apiVersion: KUBEADM_API,
  kind: 'ClusterConfiguration',
  kubernetesVersion: `v${kubernetes}`,
});

/**
 * By default, kubeadm validates the name and the address of the workstation like those of a node, and asks the internet
 * for the newest release.
 */
const ANY_NODE = {
  apiVersion: KUBEADM_API,
  kind: 'InitConfiguration',
  nodeRegistration: { name: 'node' },
  localAPIEndpoint: { advertiseAddress: '192.0.2.1' },
};

/** Runs `kubeadm config` with these documents. One of them must name the version. Does not throw if kubeadm fails. */
export async function kubeadmConfig(
  program: string,
  words: readonly string[],
  documents: readonly object[],
  signal: AbortSignal,
): Promise<ProgramResult> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-kubeadm-'));
  try {
    const config = join(folder, 'config.yaml');
    await writeFile(config, [ANY_NODE, ...documents].map((document) => `---\n${JSON.stringify(document)}\n`).join(''));
    return await runProgram(program, ['config', ...words, '--config', config], {
      signal,
      deadlineMs: DEADLINE_MS,
      expect: 'any',
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * The tags in kubeadm's `constants.go`. kubeadm looks etcd up in a table of minor versions (`GetEtcdImageTag`).
 * Some releases compute the keys of that table, and their own entry is the default. Throws `artifact-failed`.
 */
export function tagsInConstants(text: string, kubernetes: string): KubeadmTags {
  const constant = (name: string): string | undefined => new RegExp(`^\\s*${name}\\s*= "([^"]*)"`, 'm').exec(text)?.[1];
  const supported = /^\s*SupportedEtcdVersion\s*= map\[uint8\]string\{([^}]*)\}/m.exec(text)?.[1] ?? '';
  const etcd =
    new RegExp(`^\\s*${kubernetes.split('.')[1]}:\\s*"([^"]*)"`, 'm').exec(supported)?.[1] ??
    constant('DefaultEtcdVersion');
  const tags = asTags({ etcd, coredns: constant('CoreDNSVersion'), pause: constant('PauseVersion') });
  if (tags !== undefined) return tags;
  throw new AppError(
    'artifact-failed',
    `kubewright finds no versions of etcd, CoreDNS and pause in the source code of kubeadm v${kubernetes}`,
    {
      hint: 'update kubewright, use an earlier patch release, or run kubewright artifacts lock once on Linux',
    },
  );
}

/**
 * The tags of the images of etcd, CoreDNS and pause among image names.
 * Undefined unless all three have a tag that shows a version.
 */
export function tagsAmong(images: readonly string[]): KubeadmTags | undefined {
  const found = (Object.keys(kubeadmRepositories) as readonly KubeadmComponent[]).map((component) => {
    const start = `${kubeadmRepositories[component]}:`;
    return [component, images.find((image) => image.startsWith(start))?.slice(start.length)] as const;
  });
  return asTags(Object.fromEntries(found));
}

/** The value as tags, if it is a record of them. Files that contain tags may have been edited. */
export function asTags(value: unknown): KubeadmTags | undefined {
  const { etcd, coredns, pause } = (value ?? {}) as Partial<Record<KubeadmComponent, unknown>>;
  return isTag(etcd) && isTag(coredns) && isTag(pause) ? { etcd, coredns, pause } : undefined;
}
