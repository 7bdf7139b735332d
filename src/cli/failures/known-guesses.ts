/**
 * Hints for commands and flags that people know from other tools or from other commands.
 * Similar letters would suggest something else, such as `uncordon` for `cordon`.
 */
const GUESSES: readonly (readonly [RegExp, string])[] = [
  [
    /^(node )?cordon$/,
    'kubewright node drain cordons a node and moves its pods. To only cordon it, run kubectl cordon NODE',
  ],
  [/^(node )?restart$/, 'did you mean kubewright node reboot?'],
  [/^(os (upgrade|patch)|node (update|patch))$/, 'did you mean kubewright os update?'],
  [/^os reboot$/, 'did you mean kubewright node reboot?'],
  [
    /^node (drain|remove) --timeout$/,
    'set the time limit of drains in the cluster file, as spec.rollout.drain.timeoutSeconds',
  ],
  [
    /^(node (drain|reboot|remove)|os update) --force$/,
    'remove it. If a pod or a volume needs your consent, kubewright names the --allow flag for it',
  ],
  [
    /^node drain --(ignore-daemonsets|delete-emptydir-data)$/,
    'remove it. A drain always leaves the pods of DaemonSets, and deletes emptyDir volumes',
  ],
  [
    /^node drain --disable-eviction$/,
    'to delete pods despite their budgets, set spec.rollout.drain.podsThatStay: delete in the cluster file',
  ],
  [
    /^(node (drain|reboot|uncordon|remove)|os update) --nodes?$/,
    'write the names of the nodes after the command, without a flag',
  ],
  [/^node remove --(pool|all)$/, 'name each node that leaves'],
  [
    /^node (add|move|remove|replace) --dry-run$/,
    'without --yes, the command shows its plan and asks before it changes anything',
  ],
  [/^apply --dry-run$/, 'run kubewright plan'],
];

/** `command`: the part that was understood, such as `kubewright node`. `word`: the unknown command or flag after it. */
export function hintForGuess(command: string, word: string): string | undefined {
  const line = [...command.split(' ').slice(1), word].join(' ');
  return GUESSES.find(([pattern]) => pattern.test(line))?.[1];
}
