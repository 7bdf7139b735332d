/** Patterns of Ginkgo for the full names of cases. Go's syntax and JavaScript's agree on them. */
export interface Selection {
  readonly focus: string;
  readonly skip: readonly string[];
  readonly parallel: number;
  readonly timeout: string;
}

/** The test program of a lab gets its images from `test-images.ts`, which has no nginx. */
export const NEEDS_NGINX: readonly string[] = [
  'EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service',
  'EndpointsController should create Endpoints for Pods matching a Service',
];

/** They need the kernel's module `sctp` on the nodes. Lab machines cannot load modules. */
const SCTP = String.raw`\[Feature:SCTPConnectivity\]`;
const POLICIES = String.raw`Netpol.*\[Feature:NetworkPolicy\]`;

/** `hasAllImages`: whether the nodes pull upstream's images. */
export function selectionOf(suite: 'network' | 'policies' | 'all', hasAllImages: boolean): Selection {
  // Certification allows no skipped case, and some cases must run alone.
  if (suite === 'all') return { focus: String.raw`\[Conformance\]`, skip: [], parallel: 1, timeout: '8h' };
  if (suite === 'policies') return { focus: POLICIES, skip: [SCTP], parallel: 4, timeout: '1h' };
  const focus = String.raw`\[sig-network\].*(\[Conformance\]|${POLICIES})`;
  return { focus, skip: [SCTP, ...(hasAllImages ? [] : NEEDS_NGINX)], parallel: 4, timeout: '1h' };
}

export function isSelected(name: string, { focus, skip }: Selection): boolean {
  return new RegExp(focus).test(name) && !skip.some((pattern) => new RegExp(pattern).test(name));
}
