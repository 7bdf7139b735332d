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
  /** As in `Pulse`. */
  readonly options: string;
}

/** Everything that takes a look at the machines, by its path. */
export interface Looks {
  readonly status: StatusJson;
  readonly findings: ReportJson;
  readonly certificates: CertificateListJson;
  readonly plan: PlanReport;
}

/** `ageMs`: how long ago the look began. That is before the request, if it has joined the look of another. */
export type Answer<T> = ({ readonly value: T } | Failure) & { readonly ageMs?: number };

/** One line of the answer to a look. The last one has the value or the error. */
export type LookLine<T> = { readonly progress: string } | Answer<T>;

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
  /** `unfinished`: the command was killed, or has failed although no step did. */
  readonly state: Extract<EventFields, { type: 'run.finished' }>['result'] | 'running' | 'unfinished';
  readonly durationMs?: number;
}

export interface RunList {
  readonly cluster: string;
  /** The newest first. */
  readonly runs: readonly RunSummary[];
}

/** What the workstation knows without a look at the machines. The page asks for it every second. */
export interface Pulse extends RunList {
  /** Changes with the cluster file. */
  readonly fileStamp: string;
  /** The flags for the cluster file and the login, which complete every command that the page offers. */
  readonly options: string;
  /** Why the runs are unknown. */
  readonly unread?: Failure;
}

/** A part of a journal. */
export interface RunPart {
  readonly events: readonly EventFields[];
  /** The byte at which the next part begins. */
  readonly next: number;
  /** The checks after the run, if its command has failed. Only in the empty part at the end. */
  readonly checks?: ReportJson | undefined;
}
