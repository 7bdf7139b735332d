const MANY = 25;

/**
 * Number of cases for a property. It is small for each commit, and large for the long runs
 * (`KUBEWRIGHT_SWEEP=all`, `make soak`).
 */
export function cases(few: number): { readonly numRuns: number } {
  return { numRuns: process.env['KUBEWRIGHT_SWEEP'] === 'all' ? few * MANY : few };
}
