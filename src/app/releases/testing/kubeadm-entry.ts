import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeRecord } from '../../../artifacts/artifact-record.ts';
import { makerGraph, releaseFrom, type HeldArtifacts } from '../../../artifacts/maker.ts';
import { presumedRelease } from '../../../catalogue/catalogue.ts';
import type { KubeadmTags, Release } from '../../../catalogue/release.ts';

/**
 * A program that answers like kubeadm of this version, if it is asked for exactly this version.
 * Like the real one on a host with `_` in its name, it needs a node's name.
 */
export function kubeadmScript(version: string, images: readonly string[]): string {
  return `#!/bin/sh
[ "$1 $2 $3 $4" = "config images list --config" ] || exit 9
grep -qF '"kubernetesVersion":"v${version}"' "$5" && grep -qF '"nodeRegistration":{"name":' "$5" || exit 9
cat <<END
${images.join('\n')}
END
`;
}

/** Go constants with the names that kubeadm uses. */
export function constantsText({ etcd, coredns, pause }: KubeadmTags): string {
  const constants = {
    MinExternalEtcdVersion: '3.5.0-0',
    DefaultEtcdVersion: etcd,
    CoreDNSVersion: coredns,
    PauseVersion: pause,
  };
  return Object.entries(constants)
    .map(([name, value]) => `\t// ${name} = "in a comment"\n\t${name} = "${value}"\n`)
    .join('');
}

/** Puts the program of `kubeadmScript` into the cache, as if it had been built. */
export async function fakeKubeadm(
  root: string,
  version: string,
  images: readonly string[],
  held?: HeldArtifacts,
): Promise<void> {
  const dir = makerGraph('go', releaseFrom('go', presumedRelease(version) as Release, held), { root }).dirOf('kubeadm');
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, 'kubeadm'), kubeadmScript(version, images));
  await chmod(join(dir, 'kubeadm'), 0o755);
  await writeRecord(dir, { name: 'kubeadm', version, file: 'kubeadm' }, new AbortController().signal);
}
