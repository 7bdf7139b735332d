/** Patterns of Ginkgo for the full names of cases. Go's syntax and JavaScript's agree on them. */
export interface Selection {
  readonly focus: string;
  readonly skip: readonly string[];
  readonly parallel: number;
  readonly timeout: string;
}

/** It pulls `kitten`, and expects Alpine in its `os-release`. The stand-in is Debian. */
export const NEEDS_ALPINE = 'ImageVolume should succeed with pod and pull policy of Always';

/** They need the kernel's module `sctp` on the nodes. Lab machines cannot load modules. */
const SCTP = String.raw`\[Feature:SCTPConnectivity\]`;
const POLICIES = String.raw`Netpol.*\[Feature:NetworkPolicy\]`;
const CONFORMANCE = String.raw`\[Conformance\]`;

/** `hasStandIns`: whether the nodes have the images of `test-images.ts` in place of upstream's. */
export function selectionOf(suite: 'network' | 'policies' | 'all', hasStandIns: boolean): Selection {
  if (suite === 'policies') return { focus: POLICIES, skip: [SCTP], parallel: 4, timeout: '1h' };
  if (suite === 'network')
    return {
      focus: String.raw`\[sig-network\].*(${CONFORMANCE}|${POLICIES})`,
      skip: [SCTP],
      parallel: 4,
      timeout: '1h',
    };
  // Ginkgo runs the serial cases alone, after the others.
  if (hasStandIns) return { focus: CONFORMANCE, skip: [NEEDS_ALPINE], parallel: 8, timeout: '2h' };
  // Certification allows neither skipped nor parallel cases. Ginkgo must report before the nightly job is stopped.
  return { focus: CONFORMANCE, skip: [], parallel: 1, timeout: '5h' };
}

export function isSelected(name: string, { focus, skip }: Selection): boolean {
  return new RegExp(focus).test(name) && !skip.some((pattern) => new RegExp(pattern).test(name));
}
