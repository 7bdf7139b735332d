import { canonicalJson, compareStrings } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import type { FactAnswer, Basis, Fact, FactKey, Reading } from './fact.ts';
import type { HostId, Relied } from './plan.ts';

/** Starts an empty basis. It keeps the first answer to each question, sorted by host and fact. */
export function recordBasis(): Basis {
  const first = new Map<string, Map<string, Relied>>();
  const digests = new Map<string, string>();
  return {
    relied: () => byKey(first).flatMap((facts) => byKey(facts)),
    note: (hostId, fact, answer) => {
      const facts = first.get(hostId ?? '') ?? new Map<string, Relied>();
      first.set(hostId ?? '', facts);
      if (facts.has(fact)) return;
      const { value, shown } = answer();
      facts.set(fact, { fact, ...(hostId !== undefined && { hostId }), digest: digestOf(value, digests), shown });
    },
  };
}

/** Most machines give the same answers, so each different answer is hashed only once. */
function digestOf(value: unknown, digests: Map<string, string>): string {
  const text = canonicalJson(value);
  const digest = digests.get(text) ?? sha256(text);
  digests.set(text, digest);
  return digest;
}

function byKey<T>(map: ReadonlyMap<string, T>): readonly T[] {
  return [...map].sort(([a], [b]) => compareStrings(a, b)).map(([, value]) => value);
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
