import type { RunFlags } from '../run/invocation.ts';
import { yesFlag } from './consent-flags.ts';
import { commonFlags, fileFlag, statsFlag, takeOverFlag, type CommonFlags, type FileFlag } from './flags.ts';
import { sudoFlags, type SudoFlags } from './login-flags.ts';

export interface CarryOutFlags extends CommonFlags, FileFlag, SudoFlags, Omit<RunFlags, 'allow'> {}

/** Flags of commands that plan one kind of change and carry it out. */
export const carryOutFlags = {
  ...fileFlag,
  ...sudoFlags,
  ...commonFlags,
  dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'only show the plan' },
  ...takeOverFlag,
  ...statsFlag,
  ...yesFlag,
} as const;
