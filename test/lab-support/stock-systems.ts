import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { eventSchema } from '../../src/contract/event.ts';
import { listingChanges } from './file-listing.ts';
import { kubewright, mustKubewright } from './kubewright.ts';
import { LEFT_BY_RESET, machineContents } from './machine-contents.ts';
import { ask, askEach, read, readLines } from './on-machine.ts';
import { scratchDirectory } from './scratch-directory.ts';
import { clearLab, machinesOf, writeClusterFile, type Machine, type TestLab } from './test-lab.ts';

export interface StockMachine {
  /** For `lab up --os`. */
  readonly system: string;
  /** Its owner has enabled ufw, with a rule for SSH and a last one that denies everything. */
  readonly hasUfwOn?: true;
}

export interface StockLab extends Pick<TestLab, 'name' | 'subnet'> {
  readonly controlPlanes: readonly StockMachine[];
  readonly workers: readonly StockMachine[];
}

/** A cluster on imitated systems, for further tests before its reset. */
export interface StockCluster {
  readonly clusterFile: string;
  readonly machine: (name: string) => Machine;
}

export const UFW_ON = 'ufw allow 22/tcp && ufw deny from any && ufw --force enable';
const NO_LOCALHOST = `sed -i '/^127\\.0\\.0\\.1[[:space:]]/d' /etc/hosts`;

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

async function raise({ name, subnet, controlPlanes, workers }: StockLab): Promise<readonly Machine[]> {
  for (const [index, { system }] of [...controlPlanes, ...workers].entries()) {
    const counts = [
      '--control-planes',
      String(Math.min(index + 1, controlPlanes.length)),
      '--workers',
      String(Math.max(0, index + 1 - controlPlanes.length)),
    ];
    await mustKubewright(['lab', 'up', '--name', name, '--subnet', subnet, ...counts, '--os', system]);
  }
  return machinesOf(name);
}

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

/**
 * Tests that the machines become nodes from their stock state, and get it back.
 * With `isGrown`, the first one is a cluster before the others come. `more` adds tests.
 */
export function testStockSystems(
  lab: StockLab,
  { isGrown, more }: { readonly isGrown: boolean; readonly more?: (cluster: StockCluster) => void },
): void {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  const stock = [...lab.controlPlanes, ...lab.workers];
  const allowed = stock.some(({ system }) => system.startsWith('rocky')) ? ['--allow', 'os-untried'] : [];
  const clear = (): Promise<void> => clearLab({ ...lab, controlPlanes: 0, workers: 0 });
  let machines: readonly Machine[];
  let before: ReadonlyMap<string, MachineState>;

  beforeAll(async () => {
    await clear();
    machines = await raise(lab);
    await Promise.all(
      machines.map((machine, index) =>
        read(machine, stock[index]?.hasUfwOn === true ? `${NO_LOCALHOST} && ${UFW_ON}` : ':'),
      ),
    );
    before = await askEach(machines, stateOf);
  });

  afterAll(clear);

  it('stops at the firewall, and names the key that opens it', async () => {
    await writeClusterFile(lab.name, clusterFile, {}, { machines: {} });
    const { exitCode, stdout, stderr } = await kubewright(['apply', '-f', clusterFile, '--check']);
    expect(exitCode, stdout + stderr).toBe(5);
    expect(stdout + stderr).toMatch(/firewall-active[^]*spec\.machines\.firewall: open/);
  });

  it('makes them nodes with one apply, which ends verified', async () => {
    await writeClusterFile(
      lab.name,
      clusterFile,
      {},
      { machines: { firewall: 'open', swap: 'disable', selinux: 'label', kernelModules: 'install' } },
    );
    if (isGrown) await applyFirstNode(clusterFile, allowed);
    const { stdout } = await mustKubewright(['apply', '-f', clusterFile, '--yes', '-o', 'json', ...allowed]);
    expect(eventSchema.parse(JSON.parse(stdout.trimEnd().split('\n').at(-1)!))).toMatchObject({
      type: 'run.finished',
      verification: { ok: true, findings: [], unknown: [] },
    });
    const again = await kubewright(['plan', '-f', clusterFile, '--exit-code', '--details']);
    expect(again.exitCode, again.stdout).toBe(0);
  });

  more?.({ clusterFile, machine: (name) => machines.find((machine) => machine.name === name)! });

  it('gives back what was there', async () => {
    await mustKubewright(['reset', '-f', clusterFile, '--yes', '--allow', `reset=${lab.name}`]);
    const changes = await askEach(machines, (machine) => changesSince(machine, before.get(machine.name)!));
    expect([...changes.values()].flat()).toEqual([]);
  });
}

async function applyFirstNode(clusterFile: string, allowed: readonly string[]): Promise<void> {
  const whole = await readFile(clusterFile, 'utf8');
  const file = parse(whole) as { readonly spec: { readonly nodes: readonly unknown[] } };
  await writeFile(clusterFile, stringify({ ...file, spec: { ...file.spec, nodes: file.spec.nodes.slice(0, 1) } }));
  await mustKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', ...allowed]);
  await writeFile(clusterFile, whole);
}
