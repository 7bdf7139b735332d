import type { Requirement, Volume } from '../../../../facts/workloads/workload-facts.ts';
import { messageIn, textAt, type Message } from './protobuf.ts';

/** Numbers of fields (core/v1/generated.proto). */
const SPEC = { source: 2, claimRef: 4, nodeAffinity: 9 } as const;
const SOURCE = { hostPath: 3, local: 20 } as const;
const REFERENCE = { namespace: 2, name: 3 } as const;
const TERM = { matchExpressions: 1, matchFields: 2 } as const;
const REQUIREMENT = { key: 1, operator: 2, values: 3 } as const;
/** The path of a source, the required selector of an affinity, and the terms of a selector. */
const FIRST = 1;

const messagesAt = (message: Message, field: number): readonly Message[] => (message.get(field) ?? []).map(messageIn);

const requirementIn = (message: Message): Requirement => ({
  key: textAt(message, REQUIREMENT.key),
  operator: textAt(message, REQUIREMENT.operator),
  values: (message.get(REQUIREMENT.values) ?? []).map(String),
});

/** Reads the spec of a PersistentVolume. Undefined if it never had a claim. */
export function volumeIn(name: string, spec: Message): Volume | undefined {
  if (!spec.has(SPEC.claimRef)) return undefined;
  const terms = messagesAt(spec, SPEC.nodeAffinity)
    .flatMap((affinity) => messagesAt(affinity, FIRST))
    .flatMap((selector) => messagesAt(selector, FIRST))
    .map((term) => ({
      matchExpressions: messagesAt(term, TERM.matchExpressions).map(requirementIn),
      matchFields: messagesAt(term, TERM.matchFields).map(requirementIn),
    }));
  return {
    name,
    claim: `${textAt(spec, SPEC.claimRef, REFERENCE.namespace)}/${textAt(spec, SPEC.claimRef, REFERENCE.name)}`,
    path:
      textAt(spec, SPEC.source, SOURCE.local, FIRST) || textAt(spec, SPEC.source, SOURCE.hostPath, FIRST) || undefined,
    nodeTerms: terms.length === 0 ? undefined : terms,
  };
}
