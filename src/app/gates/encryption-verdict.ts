import type { GateVerdict } from '../../engine/ports.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Fact } from '../../plan/fact.ts';

/** The answer of a control plane about how it encrypts Secrets. */
export interface EncryptionAnswer {
  readonly node: string;
  readonly facts: Fact<Pick<HostFacts, 'encryption'>>;
}

/** Interval between checks. API servers look at the file once a minute, and each check reads all their metrics. */
const AGAIN_MS = 5000;

/** Checks that all control planes have one of these lists of keys and use it. Names each one that does not. */
export function encryptionVerdict(
  answers: readonly EncryptionAnswer[],
  allowed: readonly (readonly string[])[],
): GateVerdict {
  const files = new Map<string, string>();
  const details = answers.flatMap((answer) =>
    whatIsWrong(answer, { allowed: allowed.map((keys) => keys.join(' ')), files }),
  );
  if (details.length === 0) return { open: true };
  return {
    open: false,
    why: `not all API servers use the same keys for Secrets: ${details.join('; ')}`,
    details,
    mayOpen: true,
    againMs: AGAIN_MS,
  };
}

interface Wanted {
  readonly allowed: readonly string[];
  /** Digest of the first file with each list of keys. */
  readonly files: Map<string, string>;
}

function whatIsWrong({ node, facts }: EncryptionAnswer, { allowed, files }: Wanted): readonly string[] {
  if (facts.state !== 'known') return [`${node} did not answer: ${facts.why}`];
  const { keys = [], digest = '', loaded = '' } = facts.value.encryption ?? {};
  const list = keys.join(' ');
  if (!allowed.includes(list))
    return [`${node} has ${list || 'no keys that kubewright wrote'}, expected ${allowed.join(', or ')}`];
  const first = files.get(list) ?? digest;
  files.set(list, first);
  if (digest !== first)
    return [`the file on ${node} has the same key names as other control planes, but other content`];
  if (loaded === '') return [`the API server of ${node} does not report which keys it uses`];
  return loaded === digest ? [] : [`the API server of ${node} does not use its new file yet`];
}
