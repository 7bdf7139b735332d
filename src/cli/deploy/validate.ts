import type { ValidationJson } from '../../contract/validation.ts';
import type { CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import { answer, say } from '../terminal.ts';

export interface ValidateFlags extends CommonFlags, FileFlag {
  readonly noSecrets?: boolean;
}

export async function validate(this: CliContext, { file, noSecrets = false }: ValidateFlags): Promise<void> {
  const { validateCluster } = await this.verbs.validate();
  const validation = await validateCluster({ file, secrets: !noSecrets, signal: this.interruption.signal });
  for (const warning of validation.warnings) say(this.terminal, warning);
  answer(this.terminal, validation, wordsOf);
}

function wordsOf({ file, unchecked }: ValidationJson): string {
  return [`${file}: no errors found\n`, ...unchecked.map((what) => `not checked: ${what}\n`)].join('');
}
