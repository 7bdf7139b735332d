/** Source of a pattern for a version without its `v`, such as `1.36.3` or `1.38.0-rc.1`. It captures nothing. */
export const RELEASE_PATTERN = String.raw`\d+\.\d+\.\d+(?:-rc\.\d+)?`;

const WHOLE = new RegExp(`^v?(${RELEASE_PATTERN})$`);
/** The number of a final release among its candidates. */
const FINAL = Number.MAX_SAFE_INTEGER;

type Numbers = readonly [major: number, minor: number, patch: number, candidate: number];

/** A release as numbers. Versions may have a leading `v`. Undefined for other texts, such as alphas and betas. */
function numbersOf(version: string): Numbers | undefined {
  const [major, minor = 0, patch = 0, candidate = FINAL] = WHOLE.exec(version)?.[1]?.match(/\d+/g)?.map(Number) ?? [];
  return major === undefined ? undefined : [major, minor, patch, candidate];
}

/** Whether the text is a version of a release or of a release candidate, such as `v1.36.3`. */
export function isRelease(version: string): boolean {
  return numbersOf(version) !== undefined;
}

export function isCandidate(version: string): boolean {
  return (numbersOf(version)?.[3] ?? FINAL) !== FINAL;
}

/** Below zero if `a` is older than `b`. Other texts than releases are older than all releases. */
export function compareVersions(a: string, b: string): number {
  if (a === b) return 0;
  const [left, right] = [numbersOf(a) ?? [0, 0, 0, FINAL], numbersOf(b) ?? [0, 0, 0, FINAL]];
  return left[0] - right[0] || left[1] - right[1] || left[2] - right[2] || left[3] - right[3];
}

/** Whether a release is older than all releases and candidates of a minor version (`1.34`). False for other texts. */
export function isBefore(version: string, minor: string): boolean {
  return isRelease(version) && compareVersions(version, `${minor}.0-rc.0`) < 0;
}

/** How many minor versions `a` is older than `b`. */
export function minorsBetween(a: string, b: string): number {
  return (numbersOf(b)?.[1] ?? 0) - (numbersOf(a)?.[1] ?? 0);
}

/** The minor version after the one of this release: `1.37` for `1.36.3`. */
export function nextMinor(version: string): string {
  const [major, minor] = numbersOf(version) ?? [0, 0];
  return `${major}.${minor + 1}`;
}

/** The minor versions between two releases, without a patch: `1.36` between `1.35.4` and `1.37.2`. */
export function minorsOnTheWay(from: string, to: string): readonly string[] {
  const [major, minor] = numbersOf(from) ?? [0, 0];
  return Array.from(
    { length: Math.max(0, minorsBetween(from, to) - 1) },
    (_, index) => `${major}.${minor + index + 1}`,
  );
}
