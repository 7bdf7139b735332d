import type { Finding, RuleResult, Unseen } from '../finding.ts';
import { from } from '../subjects.ts';
import type { Places } from './places.ts';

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
  /** The result of `absentNodes`. */
  readonly absent?: readonly string[];
  /** The result of `goneNodes`. */
  readonly gone?: readonly string[];
}

const ASKING_PODS = ['pod-network', 'pod-service', 'pod-dns'];

/** Removes findings and unknown facts that only follow from another finding. */
export function withoutSymptoms(
  results: readonly Judged[],
  { explains, symptomsOf }: Places,
  { all = [], lost = [], bare = [], absent = [], gone = [] }: Nodes = {},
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
    if (gone.includes(node ?? '')) return code !== 'node-set';
    if (lost.includes(node ?? '')) return code !== 'node-not-ready' && symptomsOf({ code }).length > 0;
    // Without its Node, a machine gets no pods but the static ones.
    const needsPods = symptomsOf({ code }).some(({ subject }) => from('pod network').includes(subject));
    if (absent.includes(node ?? '') && needsPods) return true;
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
