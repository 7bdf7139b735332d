import { pollUntil } from '../../src/util/poll.ts';
import { kubewright, type Ended } from './kubewright.ts';
import type { Machine } from './test-lab.ts';

const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
const REBOOT_MS = 10 * 60_000;

/** Runs a command with `lab ssh`, which waits for a slow machine as long as it takes. */
export function labSsh({ lab, name }: Pick<Machine, 'lab' | 'name'>, script: string): Promise<Ended> {
  return kubewright(['lab', 'ssh', `${lab}/${name}`, '--', script]);
}

/** Reboots a machine from inside, and waits until it answers from its next boot. */
export async function reboot(machine: Pick<Machine, 'lab' | 'name'>): Promise<void> {
  const { stdout: before, stderr } = await labSsh(machine, `${BOOT_ID} && systemctl reboot`);
  if (before === '') throw new Error(`${machine.name} did not answer: ${stderr}`);
  await pollUntil(
    async () => {
      const { exitCode, stdout } = await labSsh(machine, BOOT_ID);
      return exitCode === 0 && stdout !== before ? true : undefined;
    },
    { what: `${machine.name} to come back from its reboot`, deadlineMs: REBOOT_MS, everyMs: 3000 },
  );
}
