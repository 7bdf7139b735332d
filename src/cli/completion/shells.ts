/** Shells that `kubewright completion` knows. */
export const shells = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof shells)[number];

/** Hidden command that completes the words after it instead of running them. */
export const COMPLETE_COMMAND = '__complete';
