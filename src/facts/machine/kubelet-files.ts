import { posix } from 'node:path';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { keepLast } from '../../util/keep-results.ts';
import { KUBELET_CONFIG, MANIFESTS_DIR } from '../kubernetes-paths.ts';
import { parseManifest } from '../probes/manifests.ts';
import { flagPairs } from './flag-pairs.ts';
import type { KubeletConfigFact, MachineFacts, ManifestFact } from './machine-facts.ts';
import { yamlLeaves } from './yaml-leaves.ts';

/**
 * A machine with the files that its kubelet reads. An audit finds them on the machine, and has them as `manifests` and
 * `kubeletConfig`. A deployment has the texts that it asked for in `files`.
 */
export interface KubeletSource extends Pick<MachineFacts, 'processes'>, Partial<Pick<MachineFacts, 'files'>> {
  readonly manifests?: readonly ManifestFact[];
  readonly kubeletConfig?: Fact<KubeletConfigFact>;
}

function kubeletFlag({ processes }: KubeletSource, flag: string): string | undefined {
  const args = processes.find(({ name }) => name === 'kubelet')?.args ?? [];
  return flagPairs(args).findLast(([name]) => name === flag)?.[1];
}

/** The first of these values that is an absolute path, else kubeadm's path. */
export function pathAmong(values: readonly (string | undefined)[], usual: string): string {
  return values.find((value) => value?.startsWith('/')) ?? usual;
}

export function kubeletConfigPath(source: KubeletSource): string {
  return pathAmong([kubeletFlag(source, 'config')], KUBELET_CONFIG);
}

export function parseKubeletConfig(path: string, text: string): Fact<KubeletConfigFact> {
  const parsed = yamlLeaves(text);
  if ('why' in parsed) return unknown(`${path}: ${parsed.why}`);
  return known({
    path,
    fields: Object.fromEntries(parsed.leaves.map((leaf) => [leaf.path, { text: leaf.value, line: leaf.line }])),
  });
}

const sharedConfig = keepLast(parseKubeletConfig);

/**
 * A field of the kubelet's configuration, such as `authentication.x509.clientCAFile`.
 * Undefined if it is not set, or if the file was not read.
 */
export function kubeletField(source: KubeletSource, field: string): string | undefined {
  const path = kubeletConfigPath(source);
  const text = source.files?.[path]?.text;
  const config = source.kubeletConfig ?? (text === undefined ? undefined : sharedConfig(path, text));
  return config?.state === 'known' ? config.value.fields[field]?.text : undefined;
}

/** The directory of static pods. The flag wins over the configuration. */
export function manifestsPath(source: KubeletSource): string {
  return posix.resolve(
    '/',
    pathAmong([kubeletFlag(source, 'pod-manifest-path'), kubeletField(source, 'staticPodPath')], MANIFESTS_DIR),
  );
}

/** The manifests of static pods that were read. The kubelet ignores names with a leading dot. */
export function manifestsOf(source: KubeletSource): readonly ManifestFact[] {
  if (source.manifests !== undefined) return source.manifests;
  const directory = manifestsPath(source);
  const isRead = (path: string): boolean => posix.dirname(path) === directory && !posix.basename(path).startsWith('.');
  return Object.entries(source.files ?? {}).flatMap(([path, { text }]) =>
    text !== undefined && isRead(path) ? [parseManifest(path, text)] : [],
  );
}
