import { findingOfDamage } from '../damage/damage-findings.ts';
import type { Damage } from '../damage/damage.ts';
import type { Finding, RuleResult, Unseen } from '../finding.ts';

/** Codes of rules that ask whether something works. If any part is down, they may blame any other. */
const SYMPTOMS: ReadonlySet<string> = new Set([
  ...['addon-down', 'addon-unhealthy', 'api-down', 'api-endpoint-missing', 'api-not-ready', 'etcd-health'],
  ...['kubelet-certificate', 'namespace-stuck', 'network-policies', 'node-metrics', 'node-not-ready', 'pod-dns'],
  ...['pod-network', 'pod-not-started', 'pod-service', 'pods-rejected', 'preset-broken', 'process-identity'],
  ...['proxy-upstreams', 'replicas-spread', 'virtual-address'],
]);

export const isSymptom = ({ code }: Pick<Finding, 'code'>): boolean => SYMPTOMS.has(code);

/**
 * Puts the causes first, and only counts the findings that follow from them.
 * `unreached`: nodes whose machines did not answer. No damage explains those.
 */
export function afterDamage(result: RuleResult, damages: readonly Damage[], unreached: readonly string[]): RuleResult {
  if (damages.length === 0) return result;
  const down = damages.find(({ isDown }) => isDown);
  const causeOf = ({ code, node, severity }: Finding): Damage | undefined => {
    if (node !== undefined && unreached.includes(node)) return undefined;
    const own = damages.find((damage) => node !== undefined && damage.node === node);
    if (own?.isDown === true && severity === 'error') return own;
    return SYMPTOMS.has(code) ? down : undefined;
  };
  const causes = damages.map((damage) => {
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
  };
}
