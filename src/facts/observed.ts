import { unknown, type Fact } from '../plan/fact.ts';
import type { HostFacts } from './host-facts.ts';
import type { Snapshot } from './snapshot.ts';

/** A fact, or the reason why it is not known. Rules use this type, because they know facts but no plan. */
export type Observed<T> = Fact<T>;

/** The facts of a node's host. The node's name is also the name of its host. */
export function hostOfNode({ hosts }: Pick<Snapshot, 'hosts'>, name: string): Observed<HostFacts> {
  const byName: Readonly<Record<string, Observed<HostFacts>>> = hosts;
  return byName[name] ?? unknown(`${name} was not looked at`);
}
