import { componentOn, type Machine } from './machine.ts';

const TAG = /:v?(\d+\.\d+\.\d+)/;

/** Version of a control plane's API server, from the tag of its image. */
export function versionOfApiServer(machine: Machine): string | undefined {
  return TAG.exec(componentOn(machine, 'kube-apiserver')?.manifest?.image ?? '')?.[1];
}

const VERSION = /(\d+)\.(\d+)\.(\d+)/;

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
  return Number(VERSION.exec(version)?.[2] ?? 0);
}
