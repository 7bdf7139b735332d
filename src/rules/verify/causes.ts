import { findingOfDamage } from '../damage/damage-findings.ts';
import type { Damage } from '../damage/damage.ts';
import { ALARM_WORDS } from '../evidence/etcd-space.ts';
import type { Finding, RuleResult, Unseen } from '../finding.ts';
import { from } from '../subjects.ts';
import { verifyPlaces } from './verify-rules.ts';

const { rankBefore, rankOf, symptomsOf } = verifyPlaces;

const canCause = ({ lowest, code: own }: Damage, code: string): boolean =>
  lowest === undefined ||
  own === code ||
  (own === 'object-damaged' && code === 'addon-down') ||
  symptomsOf({ code }).some(({ subject }) => from(lowest).includes(subject));

/** A failure without a known cause may only follow from one in a lower layer, which the probe pods can show. */
export const mayBeSymptom = ({ lowest, fails }: Damage): boolean => lowest !== undefined && fails !== undefined;

/** Repairs of a machine write no object. A renewal waits for the endpoints that each API server writes. */
const writesObjects = ({ cure, fix }: Damage): boolean =>
  fix.command !== undefined && !['files', 'rebuild', 'rollback'].includes(cure.by);

/**
 * Puts the causes first, in the order of a report, and only counts the findings that follow from them.
 * `unreached`: nodes whose machines did not answer. No damage explains those.
 */
export function afterDamage(result: RuleResult, all: readonly Damage[], unreached: readonly string[]): Ranked {
  const damages = all.filter(({ isConsequence }) => isConsequence !== true);
  const down = damages.find(({ isDown }) => isDown);
  const causeOf = ({ code, node, severity }: Finding): Damage | undefined => {
    if (node !== undefined && unreached.includes(node)) return undefined;
    const possible = damages.filter((damage) => canCause(damage, code));
    const own = possible.find((damage) => node !== undefined && damage.node === node);
    if (own?.isDown === true && (severity === 'error' || code === own.code)) return own;
    return symptomsOf({ code }).length > 0 ? possible.find(({ isDown }) => isDown) : undefined;
  };
  const causes = damages.map((damage): Finding => {
    const consequences = result.findings.flatMap((finding) =>
      causeOf(finding) === damage && finding.code !== damage.code ? finding.code : [],
    );
    return { ...findingOfDamage(damage), ...(consequences.length > 0 && { consequences }) };
  });
  const isOfOwnCause = ({ node }: Unseen): boolean =>
    node === undefined
      ? down === undefined
      : unreached.includes(node) || (down === undefined && damages.every((damage) => damage.node !== node));
  const roots = new Set<object>();
  const others = result.findings.flatMap(({ isRootCause, ...finding }) => {
    if (isRootCause) roots.add(finding);
    return causeOf(finding) === undefined ? [finding] : [];
  });
  const firstWriter = damages.findIndex(writesObjects);
  return {
    findings: [...causes, ...others],
    unknown: result.unknown.filter(isOfOwnCause),
    rank: (finding) => {
      const place = causes.findIndex((cause) => cause === finding);
      const damage = damages[place];
      if (damage?.lowest !== undefined && mayBeSymptom(damage)) return rankBefore(damage.lowest);
      if (place >= 0) return place - causes.length;
      // etcd rejects these cures, a join, and the renewal of an expired certificate, until its alarm has ended.
      if (finding.code === ALARM_WORDS.code && firstWriter >= 0) return firstWriter - causes.length - 0.5;
      if (finding.code === ALARM_WORDS.code) return -0.5;
      return roots.has(finding) ? 0 : rankOf(finding);
    },
  };
}

interface Ranked extends RuleResult {
  readonly rank: (finding: Pick<Finding, 'code'>) => number;
}
