/** Processor architectures of nodes. Go, OCI and Debian use the same names for these two. */
export const architectures = ['amd64', 'arm64'] as const;

export type Architecture = (typeof architectures)[number];

/** A value for each architecture of a cluster. The first architecture is that of a control plane. */
export type ByArchitecture<T> = ReadonlyMap<Architecture, T>;

/** The names of `uname -m` and of Node. */
const otherNames: ReadonlyMap<string, Architecture> = new Map([
  ['x86_64', 'amd64'],
  ['x64', 'amd64'],
  ['aarch64', 'arm64'],
]);

/** The architecture with any of its usual names. Undefined if kubewright has no programs for it. */
export function architectureNamed(name: string): Architecture | undefined {
  return otherNames.get(name) ?? architectures.find((each) => each === name);
}
