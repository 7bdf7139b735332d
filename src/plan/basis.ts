import { canonicalJson, compareStrings } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import { shareEqual } from '../util/share-equal.ts';
import type { FactAnswer, Basis, Fact, FactKey, Reading } from './fact.ts';
import type { HostId, Relied } from './plan.ts';

/** An answer to one question. Hosts that give the same answer one after another share it. */
interface Noted extends FactAnswer {
  readonly fact: string;
  digest?: string;
}

/** Starts an empty basis. It keeps the first answer to each question, sorted by host and fact. */
export function recordBasis(): Basis {
  const first = new Map<HostId | undefined, Map<string, Noted>>();
  const latest = new Map<string, Noted>();
  return {
    relied: () =>
      [...first]
        .sort(([a = ''], [b = '']) => compareStrings(a, b))
        .flatMap(([hostId, facts]) => reliedOn(hostId, facts)),
    note: (hostId, fact, answer) => {
      const facts = first.get(hostId) ?? new Map<string, Noted>();
      if (facts.has(fact)) return;
      if (facts.size === 0) first.set(hostId, facts);
      const { value, shown } = answer();
      const last = latest.get(fact);
      const isRepeated = last?.shown === shown && shareEqual(value, last.value) === last.value;
      const noted = isRepeated ? last : { fact, value, shown };
      if (!isRepeated) latest.set(fact, noted);
      facts.set(noted.fact, noted);
    },
  };
}

/** Digests are made only here, because many boards only answer a question and never give a plan. */
function reliedOn(hostId: HostId | undefined, facts: ReadonlyMap<string, Noted>): readonly Relied[] {
  const sorted = [...facts.values()].sort((a, b) => compareStrings(a.fact, b.fact));
  return sorted.map((noted) => {
    noted.digest ??= sha256(canonicalJson(noted.value));
    const { fact, digest, shown } = noted;
    return hostId === undefined ? { fact, digest, shown } : { fact, hostId, digest, shown };
  });
}

/** Facts for a planner. If `facts` are predictions, the basis records `observed` instead. */
export interface ReadFrom<F> {
  readonly facts: F;
  readonly observed?: F;
  /** Absent for facts about the whole cluster. */
  readonly hostId?: HostId;
}

/** Wraps facts so that the basis records every read. */
export function readThrough<F>(basis: Basis, from: ReadFrom<F>): Reading<F> {
  return {
    read: (key) => {
      basis.note(from.hostId, key.key, () => answerOf(key, key.pick(from.observed ?? from.facts)));
      return key.pick(from.facts);
    },
  };
}

/** The digest ignores why a fact is unknown, because the wording may differ between two observations. */
function answerOf<F, T>(key: FactKey<F, T>, fact: Fact<T>): FactAnswer {
  if (fact.state === 'known') return { value: fact, shown: key.show(fact.value) };
  return { value: { state: fact.state }, shown: `${fact.state}: ${fact.why}` };
}
