import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** The parts of vitest's JSON report that are needed here. */
interface VitestReport {
  readonly testResults: readonly FileResult[];
}

interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message?: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly ancestorTitles?: readonly string[];
    readonly status: string;
    readonly failureMessages?: readonly string[];
    /** `stagedLab` sets it for a stage that an earlier run has passed on the same machines. */
    readonly meta?: { readonly hasPassedEarlier?: boolean };
  }[];
}

/** Enough lines to show the cause of a failure, because the summary is often all that is left of a run. */
const LINES_OF_FAILURE = 12;
const LONGEST_LINE = 300;

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  /** Tests that did not run, also not in the run that this one continues. Absent if there are none. */
  readonly skipped?: number;
  /** Each file of which no test ran, and each such group as `FILE > GROUP`. Absent if there are none. */
  readonly skippedParts?: readonly string[];
  /** The reason for a failure that no single test reports. */
  readonly why?: string;
  /**
   * Each failed test, and each file that failed outside of its tests, as `FILE > TEST` with the start of its message in
   * the lines below.
   */
  readonly failures?: readonly string[];
}

/**
 * Counts the tests of a vitest run from its JSON report and its exit code. `undefined` means that it wrote no report.
 * Each of these counts as one failure: a crashed run, a file that does not load, a run without tests, and an exit code
 * that no failed test explains.
 */
export function vitestCounts(report: string | undefined, exitCode: number): Counts {
  const parsed = parseReport(report);
  if (parsed === undefined)
    return { passed: 0, failed: 1, why: `vitest ended with exit code ${exitCode} and left no report` };
  const tests = parsed.testResults.flatMap(({ assertionResults }) => assertionResults);
  const passed = tests.filter(({ status }) => status === 'passed').length;
  const skipped = tests.filter(isSkipped).length;
  const skippedParts = parsed.testResults.filter(({ status }) => status !== 'failed').flatMap(skippedPartsOf);
  const counted = { passed, ...(skipped > 0 && { skipped }), ...(skippedParts.length > 0 && { skippedParts }) };
  const failures = parsed.testResults.flatMap(({ name, status, message = '', assertionResults }) => {
    const file = relative('.', name);
    const failed = assertionResults
      .filter((test) => test.status === 'failed')
      .map(({ fullName, failureMessages = [] }) => withCause(`${file} > ${fullName}`, failureMessages.join('\n')));
    return failed.length === 0 && status === 'failed' ? [withCause(file, message)] : failed;
  });
  if (failures.length > 0) return { ...counted, failed: failures.length, failures };
  if (exitCode !== 0)
    return { ...counted, failed: 1, why: `vitest ended with exit code ${exitCode} although no test failed` };
  if (passed === 0) return { ...counted, failed: 1, why: 'there is no test to run' };
  return { ...counted, failed: 0 };
}

const isSkipped = ({ status, meta }: FileResult['assertionResults'][number]): boolean =>
  status !== 'passed' && status !== 'failed' && meta?.hasPassedEarlier !== true;

function skippedPartsOf({ name, assertionResults: tests }: FileResult): readonly string[] {
  const file = relative('.', name);
  if (tests.every(isSkipped)) return [file];
  const groups = new Set(tests.flatMap(({ ancestorTitles = [] }) => ancestorTitles.slice(0, 1)));
  return [...groups]
    .filter((group) => tests.filter(({ ancestorTitles }) => ancestorTitles?.[0] === group).every(isSkipped))
    .map((group) => `${file} > ${group}`);
}

function withCause(failure: string, message: string): string {
  const lines = stripVTControlCharacters(message)
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s+at /.test(line));
  return [failure, ...lines.slice(0, LINES_OF_FAILURE).map((line) => `    ${line.slice(0, LONGEST_LINE)}`)].join('\n');
}

function parseReport(report: string | undefined): VitestReport | undefined {
  if (report === undefined) return undefined;
  try {
    return JSON.parse(report) as VitestReport;
  } catch {
    return undefined;
  }
}
