import { compareVersions } from '../model/kubernetes-version.ts';
import { runtimeVersionsBy, type RuntimeComponent, type RuntimeVersions } from '../model/runtime-versions.ts';
import type { Release } from './release.ts';

const PATCH = /\.(0|[1-9]\d{0,2})$/;

/** The minor versions that have run with kubewright's configuration. Never remove one, because locks may have it. */
export const runtimeMinors: Readonly<Record<RuntimeComponent, readonly string[]>> = {
  containerd: ['2.3', '2.4'],
  runc: ['1.4', '1.5'],
};

/** Whether kubewright can install this version. */
export const isRuntimePatch = (component: RuntimeComponent, version = ''): boolean =>
  PATCH.test(version) && runtimeMinors[component].includes(version.replace(PATCH, ''));

export const isNewerPatch = (component: RuntimeComponent, version: string | undefined, than: string): boolean =>
  isRuntimePatch(component, version) && compareVersions(version ?? '', than) > 0;

/** The versions among the artifacts of a lock or a bundle, without the kind of their build (`+static`). */
export function runtimeIn(artifacts: readonly { readonly name: string; readonly version: string }[]): RuntimeVersions {
  return runtimeVersionsBy((component) => {
    const version = artifacts.find(({ name }) => name === component)?.version.split('+')[0];
    return isRuntimePatch(component, version) ? version : undefined;
  });
}

/** The release with these versions. Another containerd is always the static build. */
export function withRuntime(release: Release, runtime: RuntimeVersions = {}): Release {
  const versions = { ...release.versions, ...runtime };
  const isOther = versions.containerd !== release.versions.containerd;
  return { ...release, versions, ...(isOther && { hasDynamicContainerd: false }) };
}
