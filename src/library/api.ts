// The package's declarations are made from this file and its imports. It must therefore not import `app`.
import type { EventJson } from '../contract/event.ts';
import type { PlanJson } from '../contract/plan.ts';
import type { ReportJson } from '../contract/report.ts';
import type { StatusJson } from '../contract/status.ts';
import type { ValidationJson } from '../contract/validation.ts';
import type { AppError } from '../errors/app-error.ts';
import type { ClusterFileInput } from '../spec/schema.ts';

/** The contents of a cluster file as an object. */
export type ClusterDefinition = ClusterFileInput;
/** The value that `plan -o json` prints. */
export type Plan = PlanJson;
/** One line of `apply -o json`. */
export type RunEvent = EventJson;
/** The value that `status -o json` prints. */
export type Status = StatusJson;
/** The value that `verify -o json` and `audit -o json` print. */
export type Report = ReportJson;
/** The value that `validate -o json` prints. */
export type Validation = ValidationJson;

/** A valid cluster file. It is plain data and holds no connection. */
export interface Cluster {
  readonly name: string;
  /** Absolute, or `-` for a definition without a path. */
  readonly path: string;
  /** The file as YAML. */
  readonly text: string;
  /** Valid but unwise settings, one line each. */
  readonly warnings: readonly string[];
}

export interface DefineOptions {
  /**
   * Where the file would be. Relative paths start there, and `cluster.lock` is kept there.
   * Default: the working directory, and no lock.
   */
  readonly path?: string | undefined;
}

export interface Options {
  /** Stops the call. `apply` starts no new step, and waits for running ones. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the lines that the command line prints to stderr. They may contain text from nodes. */
  readonly onProgress?: ((line: string, severity?: 'warning' | 'notice') => unknown) | undefined;
  /** Only users other than root need it. */
  readonly sudoPassword?: string | undefined;
}

export interface ValidateOptions extends Options {
  /** Whether the secrets and the files for ssh must exist. Default: true. */
  readonly secrets?: boolean | undefined;
}

export interface KubeconfigOptions extends Options {
  /** Use the address of a control plane, although the cluster has one for people. */
  readonly direct?: boolean | undefined;
  /** Issues a login for this user of Kubernetes. Default: the administrator's login. */
  readonly user?: string | undefined;
  readonly groups?: readonly string[] | undefined;
  /** How long the login of `user` lasts, from `10m` to `365d`. Default: `8h`. */
  readonly ttl?: string | undefined;
}

export interface Kubeconfig {
  /** The file as YAML. It contains a private key. */
  readonly text: string;
  /** The URL of the API in it. */
  readonly server: string;
  readonly expires: Date;
  /** Why this workstation does not reach `server`. Absent if it does. */
  readonly unreachable?: string;
}

export interface PlanOptions extends Options {
  /** Where programs and images come from. Default: kubewright chooses. */
  readonly source?: 'go' | 'upstream' | `bundle:${string}` | undefined;
  /** Nodes that are no longer in the file and will not come back. */
  readonly dead?: readonly string[] | undefined;
  /** The only worker that gets a new version or new settings. */
  readonly until?: string | undefined;
  /** Accepts unknown SSH host keys of new machines. `apply` pins them in the lock, so the cluster needs a path. */
  readonly acceptHostKeys?: boolean | undefined;
}

/** A step that is not in the plan, mostly because its node is unreachable. */
export interface SkippedStep {
  readonly step: string;
  readonly node: string | undefined;
  readonly why: string;
}

export interface PlanResult {
  readonly plan: Plan;
  /** If there are any, the plan covers only a part of the cluster. */
  readonly skipped: readonly SkippedStep[];
}

export interface ApplyOptions extends PlanOptions {
  /** Values of `--allow`, such as `remove=w-3`. A plan lists those that it needs in its field `allow`. */
  readonly allow?: readonly string[] | undefined;
  /** Seconds to wait for new machines. Default: 180 for SSH, and 900 for cloud-init. */
  readonly bootTimeout?: number | undefined;
  /** Rejects steps that this plan does not contain. */
  readonly reviewed?: Plan | undefined;
  /** Asked before each plan with steps runs. Default: every plan runs. */
  readonly confirm?: ((plan: Plan) => boolean | Promise<boolean>) | undefined;
  readonly onEvent?: ((event: RunEvent) => unknown) | undefined;
  /** Whether the checks of `verify` follow a run that changed something. Default: true. */
  readonly verify?: boolean | undefined;
}

/** An upgrade over several minor versions has a plan for each. The result is that of the last one. */
export interface ApplyResult extends PlanResult {
  /** Whether all steps succeeded, none was skipped, and the checks passed. */
  readonly ok: boolean;
  /** `declined`: `confirm` returned false. */
  readonly result: 'succeeded' | 'failed' | 'refused' | 'cancelled' | 'declined';
  /** The exit code that the command would have. */
  readonly exitCode: number;
  readonly stepsRun: number;
  /** `step` is undefined for an error of the whole run, such as a lost lock. */
  readonly failures: readonly { readonly step: string | undefined; readonly error: AppError }[];
  /** Undefined if the checks did not run. */
  readonly verification: Report | undefined;
  /** Path of the run's journal. */
  readonly journal: string | undefined;
}

/** Machines of any cluster that kubeadm made. One is enough, because the audit finds the others. */
export interface AuditHosts {
  /** Default user: root. */
  readonly hosts: readonly { readonly address: string; readonly user?: string | undefined }[];
  readonly identityFile?: string | undefined;
  readonly knownHostsFile?: string | undefined;
}
