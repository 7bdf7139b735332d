import { completionScripts, type Shell } from './completion-scripts.ts';
import type { CliContext } from '../context.ts';

export function completion(this: CliContext, _flags: object, shell: Shell): void {
  this.terminal.stdout.write(completionScripts[shell]);
}
