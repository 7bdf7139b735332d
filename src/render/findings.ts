import type { FindingJson, NextJson, ReportJson, ReportSeverity, UnknownJson } from '../contract/report.ts';
import { count } from '../util/count.ts';
import { nameRanges } from '../util/name-ranges.ts';
import type { Paint } from './paint.ts';

const severities = ['error', 'warning', 'notice'] as const satisfies readonly ReportSeverity[];
const colorOf = { error: 'red', warning: 'yellow', notice: 'cyan' } as const satisfies Record<
  ReportSeverity,
  keyof Paint
>;

const MOST_WHOLE = 2;
const MOST_SEEN = 6;

type Group = readonly [FindingJson, ...FindingJson[]];

/**
 * A report for people: findings by severity, then everything that could not be seen, then one line as a summary.
 * Findings that several nodes share appear once. Ends with a newline.
 */
export function renderReport(report: ReportJson, paint: Paint): string {
  const sorted = severities.flatMap((severity) => report.findings.filter((finding) => finding.severity === severity));
  const groups = groupsOf(sorted, headOf);
  // Only `verify` has a next step, and it is about the first error.
  const isBrief = report.next !== undefined && sorted[0]?.severity === 'error';
  const whole = isBrief ? groups.filter(([{ severity }]) => severity === 'error').slice(0, MOST_WHOLE) : groups;
  const rest = groups.slice(whole.length).map((group) => `${headLine(group, paint)}  ${titleOf(group)}`);
  const blocks = [
    ...whole.map((group) => findingLines(group, paint, isBrief ? MOST_SEEN : Infinity)),
    ...[rest, (report.hints ?? []).map((hint) => `hint: ${hint}`)].filter((lines) => lines.length > 0),
    ...unknownBlock(report.unknown, paint),
    [sumUp(report, paint), ...(report.next === undefined ? [] : [nextLine(report.next)])],
  ];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

/**
 * The key by which findings are grouped. They may differ in their node, evidence and fix.
 * Findings without a node are not grouped.
 */
export const headOf = ({ severity, code, node, title, why }: FindingJson): readonly unknown[] | undefined =>
  node === undefined ? undefined : [severity, code, withNodes(title, node, ''), why];

const withNodes = (title: string, node: string | undefined, nodes: string): string =>
  title
    .split(' ')
    .map((word) => (word === node ? nodes : word))
    .join(' ');

const titleOf = (group: Group): string => withNodes(group[0].title, group[0].node, nodesOf(group));

/** Groups entries with the same key, at the position of the first one. */
export function groupsOf<T>(
  entries: readonly T[],
  keyOf: (entry: T) => readonly unknown[] | undefined,
): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<unknown, [T, ...T[]]>();
  for (const entry of entries) {
    const key = keyOf(entry);
    const name = key === undefined ? entry : JSON.stringify(key);
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [entry]);
    else group.push(entry);
  }
  return [...groups.values()];
}

const nodesOf = (entries: readonly { readonly node?: string | undefined }[]): string =>
  nameRanges(entries.flatMap(({ node }) => node ?? []));

/** One line for each error and warning, with all nodes that share it. */
export function briefFindings(findings: readonly FindingJson[]): readonly string[] {
  const grave = findings.filter(({ severity }) => severity !== 'notice');
  return groupsOf(grave, headOf).map((group) => {
    const [{ severity, node, evidence }] = group;
    const place = node === undefined ? '' : ` on ${nodesOf(group)}`;
    return [`${severity}${place}`, titleOf(group), ...evidence.slice(0, 1)].join(': ');
  });
}

function headLine(findings: Group, paint: Paint): string {
  const [[{ severity, code }], nodes] = [findings, nodesOf(findings)];
  return [paint[colorOf[severity]](severity), code, ...(nodes === '' ? [] : [paint.bold(nodes)])].join('  ');
}

function seenLines(findings: Group, most: number): readonly string[] {
  const lines = byNode(findings, ({ evidence }) => evidence);
  const more = `${lines.length - most + 1} more lines, which -o json shows`;
  return (lines.length > most ? [...lines.slice(0, most - 1), more] : lines).map((line) => `  seen: ${line}`);
}

export function findingLines(findings: Group, paint: Paint, mostSeen = Infinity): readonly string[] {
  const [{ why }] = findings;
  return [
    headLine(findings, paint),
    `  ${titleOf(findings)}`,
    ...seenLines(findings, mostSeen),
    ...consequenceLines(findings.flatMap(({ consequences = [] }) => consequences)),
    `  why:  ${why}`,
    ...byNode(findings, ({ fix }) => [fix]).map((line) => `  fix:  ${line}`),
  ];
}

function consequenceLines(codes: readonly string[]): readonly string[] {
  return codes.length === 0
    ? []
    : [`  also: ${count(codes.length, 'finding')} that may follow from this: ${[...new Set(codes)].join(', ')}`];
}

export const nextLine = ({ text, command }: NextJson): string => `next: ${command ?? text}`;

/** What is broken. `withFixes`: for faults that no plan repairs. Empty, or ends with an empty line. */
export function renderFaults(faults: readonly FindingJson[], paint: Paint, withFixes = false): string {
  const blocks = groupsOf(faults, headOf).map((group) => [
    `${paint.red('broken')}  ${group[0].node === undefined ? '' : `${paint.bold(nodesOf(group))}  `}${titleOf(group)}`,
    ...seenLines(group, Infinity),
    ...(withFixes ? byNode(group, ({ fix }) => [fix]).map((line) => `  fix:  ${line}`) : []),
  ]);
  return blocks.map((lines) => `${lines.join('\n')}\n\n`).join('');
}

/** Lines that all nodes share appear as they are. If the lines differ, each starts with the names of its nodes. */
export function byNode(
  findings: readonly FindingJson[],
  linesOf: (finding: FindingJson) => readonly string[],
): readonly string[] {
  const groups = groupsOf(findings, linesOf);
  return groups.flatMap((group) =>
    linesOf(group[0]).map((line) => `${groups.length === 1 ? '' : `${nodesOf(group)}: `}${line}`),
  );
}

const reasonOf = ({ node, what, why, advice }: UnknownJson): readonly unknown[] | undefined =>
  node === undefined ? undefined : [what, why, advice];

/** Everything that could not be seen, as lines under a title. Empty if there is nothing. */
export function unknownBlock(unknown: readonly UnknownJson[], paint: Paint): readonly (readonly string[])[] {
  if (unknown.length === 0) return [];
  const lines = groupsOf(unknown, reasonOf).flatMap((group) => {
    const [{ what, why, advice = [] }] = group;
    const nodes = nodesOf(group);
    return [`  ${nodes === '' ? '' : `${nodes}: `}${what}: ${why}`, ...advice.map((line) => `    ${line}`)];
  });
  return [[paint.yellow('could not be checked'), ...lines]];
}

/** Counts as the report shows: a finding that several nodes share counts once. */
export function sumUp({ ok, findings, unknown }: ReportJson, paint: Paint): string {
  const groups = groupsOf(findings, headOf);
  const counts = severities.flatMap((severity) => {
    const { length } = groups.filter(([first]) => first.severity === severity);
    return length === 0 ? [] : count(length, severity);
  });
  const unseen = groupsOf(unknown, reasonOf).length;
  const words = [...counts, ...(unseen === 0 ? [] : [`${count(unseen, 'check')} without a result`])].join(', ');
  return `${ok ? paint.green('ok') : paint.red('not ok')}: ${words === '' ? 'nothing found' : words}`;
}
