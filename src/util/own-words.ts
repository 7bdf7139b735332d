/**
 * Prefix of script output in which kubewright itself reports a wait. Users see such lines at once.
 * They see the output of other programs only if something fails.
 */
export const OWN_WORDS = 'kubewright: ';

/** After this time, every wait says what it waits for. */
export const SILENT_SECONDS = 10;

/** Prefix of script output about a problem that does not stop the step. Such lines stay on the terminal. */
export const OWN_WARNING = `${OWN_WORDS}warning: `;

/** Code of the cause if pods keep a node. The control plane that ran the step has no problem then. */
export const PODS_STAY = 'pods-stay';
