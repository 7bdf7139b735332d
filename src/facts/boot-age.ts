/** Prints the seconds since the machine has started. In a container, `/proc/uptime` would tell those of its host. */
export const BOOT_AGE_SCRIPT = 'ps -o etimes= -p 1';

export function parseBootAge(answer: string): number | undefined {
  return /^\d+$/.test(answer.trim()) ? Number(answer) : undefined;
}
