/**
 * Whether a node fails for most nodes that asked it.
 * Otherwise the few nodes that complain have the problem, or one of them reports something false.
 */
export function failsForMost(answers: readonly { readonly isRight: boolean }[]): boolean {
  const failures = answers.filter(({ isRight }) => !isRight).length;
  return failures > answers.length - failures;
}
