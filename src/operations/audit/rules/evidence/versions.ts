import { componentOn, type Machine } from './machine.ts';
import { imageVersion } from '../../../../facts/node-versions.ts';
import { RELEASE_PATTERN } from '../../../../model/kubernetes-version.ts';

/** Version of a control plane's API server, from the tag of its image. */
export function versionOfApiServer(machine: Machine): string | undefined {
  return imageVersion(componentOn(machine, 'kube-apiserver')?.manifest?.image ?? '') || undefined;
}

const VERSION = new RegExp(RELEASE_PATTERN);

/** Returns `1.36.3` for `v1.36.3+build`, and undefined for a text without a version. */
export function plainVersion(version: string): string | undefined {
  return VERSION.exec(version)?.[0];
}

/** How many minor versions `a` is behind `b`. Negative if it is ahead. */
export function minorsBehind(a: string, b: string): number {
  return minorOf(b) - minorOf(a);
}

/** Ignores the major version, which is always 1 for Kubernetes. */
function minorOf(version: string): number {
  return Number(plainVersion(version)?.split('.')[1] ?? 0);
}
