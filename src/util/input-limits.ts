const KIB = 1024;
const MIB = 1024 * KIB;

/** The largest size of each input, in bytes. `docs/input-files.md` states them. */
export const INPUT_LIMITS = {
  // Also for the file of `nodesFrom`. For 5,000 nodes, `tofu output -json` prints about 3 MiB.
  clusterFile: 8 * MIB,
  controlPlaneFile: MIB,
  sudoPassword: 4 * KIB,
  secret: 4 * MIB,
  ageKeys: MIB,
  lock: 16 * MIB,
  addon: 64 * MIB,
  journal: 256 * MIB,
  // Node's longest string has a little less than 512 MiB.
  reviewedPlan: 500 * MIB,
} as const;

/** `16 MiB`, `4096 bytes`. */
export function limitWords(bytes: number): string {
  return bytes % MIB === 0 ? `${bytes / MIB} MiB` : `${bytes} bytes`;
}
