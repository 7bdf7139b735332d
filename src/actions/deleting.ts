/** How long a deletion waits for the controllers of finalizers. */
export const FINALIZER_SECONDS = 300;

/**
 * Shell for a `kubectl delete`, with `--ignore-not-found` or a selector, that waits until its objects are gone. kubectl would wait for a
 * finalizer silently, for a week. kubewright never removes one, because some of them delete volumes or machines.
 */
export const deleting = (deletion: string): string => `kw_deleting ${deletion}`;
