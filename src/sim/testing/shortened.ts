/** Leaves out each event that the fault does not need. */
export async function shortened<History extends { readonly events: readonly unknown[] }>(
  history: History,
  isFaulty: (history: History) => Promise<boolean>,
): Promise<History> {
  let shortest = history;
  for (const index of [...history.events.keys()].reverse()) {
    const shorter = { ...shortest, events: shortest.events.toSpliced(index, 1) };
    if (await isFaulty(shorter)) shortest = shorter;
  }
  return shortest;
}
