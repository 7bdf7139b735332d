import { compareVersions } from '../model/kubernetes-version.ts';

/** The Go with which source `go` builds the programs of new clusters. */
export const defaultGo = '1.27.5';

/** Never change it: a lock or a bundle that names no Go means this one. */
export const firstGo = '1.26.8';

/** Versions of Go, without the leading `go`. Another one builds programs with other digests. */
export interface Toolchains {
  /** Builds Kubernetes, etcd and CoreDNS. */
  readonly goToolchain: string;
  /** Builds the components that all releases share. */
  readonly componentsToolchain: string;
}

/** `go` builds everything, unless the minor version of Kubernetes needs a newer one. */
export function toolchainsWith(go: string, oldestGo: string): Toolchains {
  return { goToolchain: compareVersions(go, oldestGo) < 0 ? oldestGo : go, componentsToolchain: go };
}
