/**
 * Long tests without lab machines. In the project `soak`, their runs would be compared with their predictions
 * as if the machines were real. They can run next to a lab.
 */
export const NO_LAB_TESTS: readonly string[] = [
  'test/soak/charts/hand-over-calico.test.ts',
  'test/soak/charts/hand-over-cilium.test.ts',
  'test/soak/simulation/pods.test.ts',
];
