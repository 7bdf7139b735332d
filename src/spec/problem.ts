import { AppError } from '../errors/app-error.ts';
import { formatPath, type DocumentPath } from './document-path.ts';
import { problemCodes, type ProblemCode } from './problem-codes.ts';
import type { Position } from './yaml-document.ts';
import { compareStrings } from '../util/canonical-json.ts';

/** One problem in a cluster file: its place, its reason, and what to write instead. */
export interface Problem {
  readonly code: ProblemCode;
  readonly severity: 'error' | 'warning' | 'notice';
  /** `spec.nodes[0].address`, or `(top)` for the whole text. */
  readonly path: string;
  readonly file: string;
  /** Both count from 1. */
  readonly line: number;
  readonly column: number;
  /** The problem in one line. */
  readonly message: string;
  readonly why: string;
  /** What to write. */
  readonly fix: string;
}

/** A problem without its position. `why` and `fix` default to those of the code. */
export interface SpecFinding {
  readonly code: ProblemCode;
  readonly path: DocumentPath;
  /** Used instead of `path` if the value there is a default, which has no position in the file. */
  readonly otherPath?: DocumentPath;
  /** Whether the key or the value at the path is wrong. Default: the value. */
  readonly at?: 'key' | 'value';
  readonly message: string;
  readonly why?: string;
  readonly fix?: string;
}

/** Adds the position and the texts of the code to a finding. */
export function toProblem(finding: SpecFinding, file: string, position: Position): Problem {
  const { severity, why, fix } = problemCodes[finding.code];
  return {
    code: finding.code,
    severity,
    path: formatPath(finding.path),
    file,
    ...position,
    message: finding.message,
    why: finding.why ?? why,
    fix: finding.fix ?? fix,
  };
}

export function isError(problem: Problem): boolean {
  return problem.severity === 'error';
}

/** Sorted by position in the file. */
export function sortProblems(problems: readonly Problem[]): readonly Problem[] {
  return [...problems].sort((a, b) => compareStrings(a.file, b.file) || a.line - b.line || a.column - b.column);
}

/**
 * `cluster.yaml:12:9: error: name "Bad_Name" is not ... [node-name-invalid]`, followed by the reason and what to write.
 */
export function formatProblem(problem: Problem): readonly string[] {
  const { file, line, column, severity, message, code, why, fix } = problem;
  return [`${file}:${line}:${column}: ${severity}: ${message} [${code}]`, `  why: ${why}`, `  fix: ${fix}`];
}

const MOST_SHOWN = 50;

/** The lines of the first problems, and the number of the others. Warnings never take the place of errors. */
export function formatProblems(problems: readonly Problem[]): readonly string[] {
  if (problems.length <= MOST_SHOWN) return problems.flatMap(formatProblem);
  const errorsFirst = [...problems.filter(isError), ...problems.filter((problem) => !isError(problem))];
  const shown = sortProblems(errorsFirst.slice(0, MOST_SHOWN));
  return [...shown.flatMap(formatProblem), `and ${problems.length - MOST_SHOWN} more`];
}

/** The error of a command whose cluster file is not valid (exit code 3). */
export function clusterFileError(problems: readonly Problem[]): AppError {
  const count = problems.filter(isError).length;
  const file = [...new Set(problems.filter(isError).map((problem) => problem.file))].join(' with ');
  return new AppError(
    'cluster-file-invalid',
    `cluster file ${file} has ${count === 1 ? 'a problem' : `${count} problems`}`,
    { details: formatProblems(problems) },
  );
}
