/** Maximum number of hosts that work in parallel. More would not be faster over one uplink. */
export const PARALLEL_STEPS = 32;
