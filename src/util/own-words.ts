/**
 * Prefix of script output in which kubewright itself reports a wait. Users see such lines at once. They see the output of other programs only if something
 * fails.
 */
export const OWN_WORDS = 'kubewright: ';

/** Prefix of script output about a problem that does not stop the step. Such lines stay on the terminal. */
export const OWN_WARNING = `${OWN_WORDS}warning: `;
