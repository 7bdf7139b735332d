import { reportJson, withNext, type ReportJson } from '../../contract/report.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { toHostId } from '../../plan/plan.ts';
import { afterDamage } from '../../rules/verify/causes.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import { verifyFindings, verifyPlaces } from '../../rules/verify/verify-rules.ts';
import type { Diagnosis } from '../damage/diagnose-damage.ts';
import { hintsAbout, type SurveyRequest } from '../damage/survey-members.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { withAdvice } from '../look/unseen-fact.ts';

export const NO_PODS = 'no probe pods were asked for';

export interface Checked {
  readonly input: VerifyInput;
  readonly diagnosis: Diagnosis;
  /** Ends when the probe pods are removed. */
  readonly cleaned?: Promise<unknown>;
}

/** Corrects the advice to run `apply`, and looks for drift on the `unexplained` nodes. */
export type Advise = (
  report: ReportJson,
  request: Pick<SurveyRequest, 'fleet' | 'signal'> &
    Pick<Checked, 'diagnosis'> & { readonly unexplained?: readonly string[] | undefined },
) => Promise<ReportJson>;

export function reportOf(
  input: VerifyInput,
  { damages, uncompared = [], notices = [], skipped }: Diagnosis,
  fleet: Fleet,
): ReportJson {
  const { expected, snapshot } = input;
  const unreached = expected.nodes.flatMap(({ name }) => (hostOfNode(snapshot, name).state === 'known' ? [] : name));
  const judged = verifyFindings(input);
  const result = { ...judged, unknown: [...judged.unknown, ...uncompared] };
  const { findings, unknown: unseen, rank } = afterDamage(result, damages, unreached);
  const inFleet = unseen.filter(
    ({ node, why }) => why !== NO_PODS && (node === undefined || fleet.has(toHostId(node))),
  );
  const isHidden = damages.length > 0 && snapshot.cluster.state !== 'known' && inFleet.every(({ node }) => node);
  const hidden = isHidden ? [{ what: 'the objects of the cluster', why: 'the API does not answer the checks' }] : [];
  const all = [...findings, ...notices, ...(skipped === undefined ? [] : [skipped])];
  return withNext(reportJson(all, withAdvice([...inFleet, ...hidden], snapshot.hosts), rank));
}

/** The report with the planner's advice, and with hints if its first error has no known cause. */
export async function finalReport(
  checked: Checked,
  request: SurveyRequest & { readonly advise?: Advise },
): Promise<ReportJson> {
  const [{ input, diagnosis, cleaned }, { fleet, signal, advise }] = [checked, request];
  const report = reportOf(input, diagnosis, fleet);
  const errors = report.findings.filter(({ severity }) => severity === 'error');
  const [first] = errors;
  const damage = diagnosis.damages.find(({ code, node }) => code === first?.code && node === first.node);
  const isOpen =
    first !== undefined &&
    (damage === undefined ? verifyPlaces.symptomsOf(first).length > 0 : damage.fails !== undefined);
  const nodesOf = (some: typeof errors): readonly string[] => some.flatMap(({ node }) => node ?? []);
  const nodes = { failing: nodesOf(errors.filter(({ code }) => code === first?.code)), ill: nodesOf(errors) };
  const unexplained = isOpen ? nodes.failing : undefined;
  const advisesApply = report.findings.some(({ command }) => command?.startsWith('kubewright apply'));
  const [advised, hints] = await Promise.all([
    Promise.resolve(cleaned).then(() =>
      (advisesApply || isOpen) && advise ? advise(report, { fleet, signal, diagnosis, unexplained }) : report,
    ),
    isOpen ? hintsAbout(nodes, input.snapshot, request) : [],
  ]);
  return hints.length === 0 ? advised : { ...advised, hints };
}
