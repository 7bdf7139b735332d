import type { RunFlags } from '../run/invocation.ts';
import { yesFlag } from './consent-flags.ts';
import { commonFlags, fileFlag, statsFlag, endRunFlag, type CommonFlags, type FileFlag } from './flags.ts';
import { sudoFlags, type SudoFlags } from './login-flags.ts';

export interface CarryOutFlags extends CommonFlags, FileFlag, SudoFlags, Omit<RunFlags, 'allow'> {
  /** Whether the checks of `verify` follow a run that changed something. */
  readonly verify: boolean;
}

/** The flags of every command that changes a cluster. */
export const carryOutFlags = {
  ...fileFlag,
  ...sudoFlags,
  ...commonFlags,
  dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'only show the plan' },
  ...endRunFlag,
  ...statsFlag,
  verify: { kind: 'boolean', default: true, brief: 'run the checks of verify after a run that changed something' },
  ...yesFlag,
} as const;

/** For commands that leave nodes out of service, or that are one step of a longer repair. */
export const unverifiedFlags = { ...carryOutFlags, verify: { ...carryOutFlags.verify, default: false } } as const;
