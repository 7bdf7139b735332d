import * as fc from 'fast-check';

/**
 * Property tests use the same cases in every run, so that a new failure comes from the change.
 * `KUBEWRIGHT_SWEEP=all`, which `make soak` sets, uses new cases. A failure prints its seed.
 */
if (process.env['KUBEWRIGHT_SWEEP'] !== 'all') fc.configureGlobal({ seed: 20_261_217 });
