import { KERNEL_DEFAULTS } from '../../src/model/kernel-settings.ts';
import { listingChanges } from './file-listing.ts';
import { LEFT_BY_RESET, machineContents } from './machine-contents.ts';
import { ask, read, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** As an owner enables ufw: with a rule for SSH, and a last one that denies everything. */
export const UFW_ON = 'ufw allow 22/tcp && ufw deny from any && ufw --force enable';

/** The rules as their owner sees them, now and after a boot. */
const RULES = `! command -v ufw > /dev/null || ufw status verbose
! command -v firewall-cmd > /dev/null || for when in '' --permanent; do \
firewall-cmd $when --list-all-zones && firewall-cmd $when --list-all-policies; done`;

const PACKAGES =
  'if command -v dpkg-query > /dev/null; then ' +
  "dpkg-query --show --showformat '${Package}\\n'; else rpm -qa --qf '%{NAME}\\n'; fi";

/**
 * Besides their files, packages leave records, users and links.
 * `reset` reports that packages stay, and that HAProxy's unit stays masked.
 */
const OF_PACKAGES = new RegExp(
  [
    ...[
      '/var/(lib|cache|log)/(apt|dpkg|debconf|dnf|rpm|ldconfig|alternatives|hawkey)',
      '/etc/(passwd|group|g?shadow|ld\\.so\\.cache|\\.pwd\\.lock)',
    ],
    ...['haproxy', 'ebtables', '/var/log/(fail|last)log'],
  ].join('|'),
);

/**
 * NetworkManager writes its state and starts systemd-hostnamed by itself.
 * The kubelet's unit once started the service that waits for the network.
 */
const OF_NETWORK_MANAGER =
  /\/var\/lib\/NetworkManager\/|unit (systemd-hostnamed|NetworkManager-(wait-online|dispatcher))\.service/;

/** firewalld writes these files with each permanent change. `RULES` compares what the zones contain. */
const OF_ZONES = /\/etc\/firewalld\/zones\/public\.xml/;

/** A reboot alone changes these: units that run only in the first boot after an update, and a random key. */
const OF_REBOOT = new RegExp(
  'changed: (unit (ldconfig|systemd-(journal-catalog-update|sysusers|update-done))\\.service: ' +
    'loaded active exited -> loaded inactive dead$|setting /proc/sys/net/ipv4/tcp_fastopen_key: )',
);

/** Containers share these settings with the host, so the kubelet of another machine changes them too. */
const OF_SHARED_KERNEL = new RegExp(
  `changed: setting /proc/sys/(${Object.keys(KERNEL_DEFAULTS).join('|').replaceAll('.', '/')}): `,
);

export type MachineState = Awaited<ReturnType<typeof stateOf>>;

export async function stateOf(machine: Machine) {
  // One after another, because the contents take all ten sessions that sshd allows.
  return {
    contents: await machineContents(machine),
    rules: await read(machine, RULES),
    packages: await readLines(machine, PACKAGES),
  };
}

/** Changes since then, without those of packages that came later. */
export async function changesSince(machine: Machine, before: MachineState): Promise<readonly string[]> {
  const now = await stateOf(machine);
  const added = now.packages.filter((name) => !before.packages.includes(name)).join(' ');
  const list = `if command -v dpkg-query > /dev/null; then dpkg-query --listfiles ${added}; else rpm -ql ${added}; fi`;
  const files =
    added === '' ? [] : (await readLines(machine, list)).map((path) => path.replace(/^\/(s?bin|lib)\//, '/usr/$1/'));
  const isOfPackage = (change: string): boolean => {
    const path = /^new: (?:place|bytes) (.*?): /.exec(change)?.[1];
    return OF_PACKAGES.test(change) || files.some((file) => file === path || file.startsWith(`${path}/`));
  };
  const changes = listingChanges(before.contents, now.contents).filter(
    (change) =>
      ![LEFT_BY_RESET, OF_NETWORK_MANAGER, OF_ZONES, OF_REBOOT].some((known) => known.test(change)) &&
      (machine.isVirtual === true || !OF_SHARED_KERNEL.test(change)) &&
      !isOfPackage(change),
  );
  return [...changes, ...(now.rules === before.rules ? [] : [`rules: ${now.rules}`])].map(
    (change) => `${machine.name}: ${change}`,
  );
}

/** Whether a machine can open a TCP connection to a port of another one. */
export async function reaches(from: Machine, to: Machine, port: number): Promise<boolean> {
  return (await ask(from, `socat -u /dev/null TCP:${to.address}:${port},connect-timeout=3`)).exitCode === 0;
}
