import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { start } from './kubewright.ts';
import { read, type AskOptions } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/**
 * Installs a Debian package with its dependencies. This host downloads the files, because lab machines reach no mirror.
 */
export async function installPackage(
  machine: Machine,
  name: string,
  directory: string,
  patience: Pick<AskOptions, 'deadlineMs'> = {},
): Promise<void> {
  const status = join(directory, 'status');
  const archives = join(directory, 'archives');
  mkdirSync(join(archives, 'partial'), { recursive: true });
  writeFileSync(status, await read(machine, 'cat /var/lib/dpkg/status'));
  const options = [
    `Dir::State::status=${status}`,
    `Dir::Cache::archives=${archives}`,
    'Debug::NoLocking=1',
    'APT::Sandbox::User=root',
  ].flatMap((option) => ['-o', option]);
  const { exitCode, stderr } = await start('apt-get', [
    ...options,
    '-y',
    '--no-install-recommends',
    '--download-only',
    'install',
    name,
  ]).ended;
  if (exitCode !== 0) throw new Error(stderr);
  await read(machine, 'mkdir -p /root/packages');
  for (const file of readdirSync(archives).filter((entry) => entry.endsWith('.deb')))
    await read(
      machine,
      `base64 -d > '/root/packages/${file}' <<'END'\n${readFileSync(join(archives, file), 'base64')}\nEND`,
      { ...patience, isSecret: true },
    );
  // dpkg does not order its files by Pre-Depends. The second command still checks all dependencies.
  const install = 'dpkg --unpack --force-depends /root/packages/*.deb && dpkg --configure -a';
  await read(machine, `export DEBIAN_FRONTEND=noninteractive; ${install} && rm -r /root/packages`, patience);
}
