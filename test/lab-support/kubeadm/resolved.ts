import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';

const PACKAGE = 'systemd-resolved';

/**
 * Installs and starts systemd-resolved on a machine.
 * This host downloads the packages, because lab machines reach no mirror.
 */
export async function startResolved(machine: Machine): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-resolved-'));
  try {
    execFileSync('apt-get', ['download', '--quiet', `${PACKAGE}/bookworm`], { cwd: directory, stdio: 'ignore' });
    const file = readdirSync(directory)[0]!;
    const archive = readFileSync(join(directory, file)).toString('base64');
    await read(
      machine,
      `base64 -d > /root/resolved.deb <<'END'\n${archive}\nEND\n` +
        `DEBIAN_FRONTEND=noninteractive dpkg -i /root/resolved.deb && systemctl is-active ${PACKAGE}`,
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
