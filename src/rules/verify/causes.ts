import { findingOfDamage } from '../damage/damage-findings.ts';
import type { Damage } from '../damage/damage.ts';
import type { Finding, RuleResult, Unseen } from '../finding.ts';
import { explains, from, rankBefore, rankOf, symptomsOf } from '../subjects.ts';
import { EXPIRED } from '../kubelet/certificates.ts';

/** The result of one rule. */
interface Judged extends RuleResult {
  readonly code: string;
}

/** Names of nodes. */
interface Nodes {
  readonly all?: readonly string[];
  /** The result of `lostNodes`. */
  readonly lost?: readonly string[];
  /** The result of `bareNodes`. */
  readonly bare?: readonly string[];
}

const ASKING_PODS = ['pod-network', 'pod-service', 'pod-dns'];

/** Removes findings and unknown facts that only follow from another finding. */
export function withoutSymptoms(
  results: readonly Judged[],
  { all = [], lost = [], bare = [] }: Nodes = {},
): readonly RuleResult[] {
  const causes = results.flatMap(({ code, findings }) => {
    const nodes = new Set(
      findings.filter(({ severity }) => severity !== 'warning' && severity !== 'notice').map(({ node }) => node),
    );
    // A cause on every node also explains findings about the whole cluster.
    const isEverywhere = nodes.has(undefined) || (all.every((name) => nodes.has(name)) && all.length > 0);
    return nodes.size === 0 ? [] : [{ code, isOn: (node?: string) => isEverywhere || nodes.has(node) }];
  });
  const follows = ({ code, node }: Finding): boolean => {
    // One finding replaces the others about a machine that is bare or lost.
    if (bare.includes(node ?? '')) return code !== 'machine-bare';
    if (lost.includes(node ?? '')) return code !== 'node-not-ready' && symptomsOf({ code }).length > 0;
    return causes.some((cause) => explains(cause, { code }) && cause.isOn(node));
  };
  const lacksPod = ({ node }: Unseen): boolean =>
    causes.some((cause) => explains(cause, { code: 'pod-network' }) && cause.isOn(node));
  return results.map(({ code, findings, unknown }) => ({
    findings: findings.filter((finding) => !follows(finding)),
    unknown: unknown.filter(
      (each) => !bare.includes(each.node ?? '') && !(ASKING_PODS.includes(code) && lacksPod(each)),
    ),
  }));
}

const canCause = ({ lowest, code: own }: Damage, code: string): boolean =>
  lowest === undefined ||
  own === code ||
  (own === 'object-damaged' && code === 'addon-down') ||
  symptomsOf({ code }).some(({ subject }) => from(lowest).includes(subject));

/** A failure without a known cause may only follow from one in a lower layer, which the probe pods can show. */
export const mayBeSymptom = ({ lowest, fails }: Damage): boolean => lowest !== undefined && fails !== undefined;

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
  return {
    findings: [...causes, ...result.findings.filter((finding) => causeOf(finding) === undefined)],
    unknown: result.unknown.filter(isOfOwnCause),
    rank: (finding) => {
      const place = causes.findIndex((cause) => cause === finding);
      const damage = damages[place];
      if (damage?.lowest !== undefined && mayBeSymptom(damage)) return rankBefore(damage.lowest);
      if (place >= 0) return place - causes.length;
      return finding.title === EXPIRED ? 0 : rankOf(finding);
    },
  };
}

interface Ranked extends RuleResult {
  readonly rank: (finding: Pick<Finding, 'code' | 'title'>) => number;
}
