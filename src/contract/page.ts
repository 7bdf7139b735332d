import type { CertificateListJson } from './certificate-list.ts';
import type { ErrorJson } from './error.ts';
import type { EventFields } from './event.ts';
import type { PlanJson } from './plan.ts';
import type { ReportJson } from './report.ts';
import type { StatusJson } from './status.ts';

// What `kubewright ui` and its page exchange. The values inside are those of `-o json`.
// The envelopes are not stable, because both sides come from one build.

/** A plan, with what its readers need in addition. */
export interface PlanReport {
  /** Without its basis, which is large and which the page does not show. */
  readonly plan: PlanJson;
  /** Nodes of the running cluster. */
  readonly members: readonly string[];
  /** Values that differ between nodes even if their steps are the same. */
  readonly ownValues: Readonly<Record<string, readonly string[]>>;
  /** Lines about steps that are not in the plan. */
  readonly skipped: readonly string[];
  /** The command line that runs the plan. */
  readonly next: string;
}

/** Everything that takes a look at the machines, by its path. */
export interface Looks {
  readonly status: StatusJson;
  readonly findings: ReportJson;
  readonly certificates: CertificateListJson;
  readonly plan: PlanReport;
}

/** One line of the answer to a look. The last one has the value or the error. */
export type LookLine<T> = { readonly progress: string } | { readonly value: T } | Failure;

/** `report`: the findings of a failed preflight. */
export type Failure = Pick<ErrorJson, 'error'> & { readonly report?: ReportJson };

export interface RunSummary {
  /** The name of its journal, without the extension. */
  readonly id: string;
  readonly startedAt: string;
  readonly command?: string;
  readonly changes?: string;
  /** Only if the checks after the run did not pass. */
  readonly failedChecks?: readonly string[];
  readonly steps: number;
  /** `unfinished`: the journal has no end, and its process is gone or unknown. */
  readonly state: Extract<EventFields, { type: 'run.finished' }>['result'] | 'running' | 'unfinished';
  readonly durationMs?: number;
}

export interface RunList {
  readonly cluster: string;
  /** The newest first. */
  readonly runs: readonly RunSummary[];
}

/** A part of a journal. */
export interface RunPart {
  readonly events: readonly EventFields[];
  /** The byte at which the next part begins. */
  readonly next: number;
}
