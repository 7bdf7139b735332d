/** A version without the `v` of its tag. Kubernetes prints `v1.36.3`, so people write that too. */
export function plainVersion(version: string): string {
  return version.replace(/^v(?=\d)/, '');
}
