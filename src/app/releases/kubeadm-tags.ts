import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isTag, kubeadmRepositories } from '../../catalogue/release-of.ts';
import type { KubeadmComponent, KubeadmTags } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';

const DEADLINE_MS = 30_000;

/** Asks kubeadm of a release for the images that it needs. `program` is its path. */
export async function askKubeadm(program: string, kubernetes: string, signal: AbortSignal): Promise<KubeadmTags> {
  const version = `v${kubernetes}`;
  const stdout = await listImages(program, version, signal);
  const tags = tagsAmong(stdout.split('\n'));
  if (tags !== undefined) return tags;
  throw new AppError('artifact-failed', `kubeadm ${version} names other images than this version of kubewright knows`, {
    details: stdout.trim().split('\n'),
    hint: 'update kubewright, or use an earlier patch release',
  });
}

async function listImages(program: string, kubernetesVersion: string, signal: AbortSignal): Promise<string> {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  // By default, kubeadm validates the name and the address of the workstation like those of a node, and asks the
  // internet for the newest release.
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      nodeRegistration: { name: 'node' },
      localAPIEndpoint: { advertiseAddress: '192.0.2.1' },
    },
    { apiVersion, kind: 'ClusterConfiguration', kubernetesVersion },
  ];
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-kubeadm-'));
  try {
    const config = join(folder, 'config.yaml');
    await writeFile(config, documents.map((document) => `---\n${JSON.stringify(document)}\n`).join(''));
    return (
      await runProgram(program, ['config', 'images', 'list', '--config', config], { signal, deadlineMs: DEADLINE_MS })
    ).stdout;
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
