import { command } from './quote.ts';

/** Sets exactly this octal mode. With fewer than five digits, chmod keeps the setuid and setgid bits of a directory. */
export function setMode(path: string, mode: string): string {
  return command('chmod', '--', mode.padStart(5, '0'), path);
}
