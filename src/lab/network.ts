import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { gatewayOf } from './lab-addresses.ts';
import { bridgeName, linkName, networkName } from './lab-names.ts';
import type { LabState } from './lab-state.ts';

interface Link {
  readonly ifname: string;
  readonly ifalias?: string;
  readonly linkinfo?: { readonly info_kind?: string };
}

type Lab = Pick<LabState, 'name' | 'index'>;
type Argv = readonly [string, ...string[]];

/** The bridge's port that leads to the host. */
const UPLINK = 'host';
const [EXISTS, MISSING] = ['File exists', 'Cannot find device'];

const namespaceOf = (lab: string): string => `/run/netns/${networkName(lab)}`;

/** Makes a command run where the lab's bridge is. Earlier versions have put that on the host itself. */
export function inNetwork(lab: string, argv: Argv): Argv {
  return existsSync(namespaceOf(lab)) ? ['nsenter', `--net=${namespaceOf(lab)}`, ...argv] : argv;
}

/**
 * Creates the lab's bridge in its own network namespace, where the host's firewall does not see the packets between
 * machines. The host reaches it through a link of the same name. Returns false if another lab has that link.
 */
export async function ensureNetwork(lab: Lab & Pick<LabState, 'subnet'>): Promise<boolean> {
  const name = bridgeName(lab.index);
  const found = (await links()).find(({ ifname }) => ifname === name);
  // A link without an alias is from a killed run.
  if (found?.ifalias !== undefined && found.ifalias !== networkName(lab.name)) return false;
  if (found === undefined) {
    await ensureNamespace(lab.name);
    const peer = ['peer', 'name', UPLINK, 'netns', networkName(lab.name)];
    if (!(await change(['ip', 'link', 'add', 'name', name, 'type', 'veth', ...peer], EXISTS))) return false;
  }
  await change(['ip', 'link', 'set', 'dev', name, 'alias', networkName(lab.name)]);
  if (found?.linkinfo?.info_kind !== 'bridge') {
    await change(inNetwork(lab.name, ['ip', 'link', 'add', 'name', name, 'up', 'type', 'bridge']), EXISTS);
    await change(inNetwork(lab.name, ['ip', 'link', 'set', 'dev', UPLINK, 'master', name, 'up']));
  }
  await isolate(name);
  await change(['ip', 'address', 'replace', `${gatewayOf(lab.subnet)}/24`, 'dev', name]);
  await change(['ip', 'link', 'set', 'dev', name, 'up']);
  return true;
}

/** The file alone proves nothing: it stays after a killed run, and after a boot if /run is on a disk. */
async function ensureNamespace(lab: string): Promise<void> {
  const entered = await runProgram('nsenter', [`--net=${namespaceOf(lab)}`, 'true'], { expect: 'any' });
  if (entered.exitCode === 0) return;
  await removeNamespace(lab);
  await change(['ip', 'netns', 'add', networkName(lab)]);
}

async function removeNamespace(lab: string): Promise<void> {
  if (existsSync(namespaceOf(lab))) await change(['ip', 'netns', 'delete', networkName(lab)]);
}

/**
 * Lets the machines reach only this host and each other.
 * Their packets are not forwarded, even if the host forwards others.
 */
async function isolate(link: string): Promise<void> {
  await writeFile(`/proc/sys/net/ipv4/conf/${link}/forwarding`, '0');
  // Missing on a kernel without IPv6.
  await writeFile(`/proc/sys/net/ipv6/conf/${link}/disable_ipv6`, '1', { flag: 'r+' }).catch(allowMissing);
}

export async function hostLinkNames(): Promise<readonly string[]> {
  return (await links()).map(({ ifname }) => ifname);
}

/** The labs that have a network on this host, whoever has their files. */
export async function connectedLabs(): Promise<readonly string[]> {
  const prefix = networkName('');
  return (await links()).flatMap(({ ifalias }) => (ifalias?.startsWith(prefix) ? ifalias.slice(prefix.length) : []));
}

/** It finds the host's link by its alias, so it does not need the lab's state. */
export async function removeNetwork(lab: string): Promise<void> {
  for (const link of (await links()).filter(({ ifalias }) => ifalias === networkName(lab)))
    for (const { ifname } of [...(await links('master', link.ifname)), link])
      await change(['ip', 'link', 'delete', 'dev', ifname], MISSING);
  await removeNamespace(lab);
}

/** Connects a running machine to its bridge again. One that is just starting has no link yet, and connects itself. */
export async function attachLink({ name, index }: Lab, machine: string): Promise<void> {
  const link = linkName(index, machine);
  await change(inNetwork(name, ['ip', 'link', 'set', 'dev', link, 'master', bridgeName(index)]), MISSING);
}

/** Disconnects a running machine from its bridge. The link stays up at both ends, but packets reach nobody. */
export async function detachLink({ name, index }: Lab, machine: string): Promise<void> {
  await change(inNetwork(name, ['ip', 'link', 'set', 'dev', linkName(index, machine), 'nomaster']));
}

/** After a power cut, the outer end of a machine's link remains for a moment, and would block the next start. */
export async function removeLink({ name, index }: Lab, machine: string): Promise<void> {
  await change(inNetwork(name, ['ip', 'link', 'delete', 'dev', linkName(index, machine)]), MISSING);
}

/** Returns false if the command fails with the `tolerated` message. */
async function change([program, ...args]: Argv, tolerated?: string): Promise<boolean> {
  const { exitCode, stderr } = await runProgram(program, args, { expect: 'any', env: { LC_ALL: 'C' } });
  if (exitCode === 0 || (tolerated !== undefined && stderr.includes(tolerated))) return exitCode === 0;
  throw new AppError('lab-failed', "the lab's network cannot be changed", {
    details: [[program, ...args].join(' '), stderr.trim()],
  });
}

async function links(...filter: readonly string[]): Promise<readonly Link[]> {
  const { stdout } = await runProgram('ip', ['-json', '-details', 'link', 'show', ...filter]);
  // If there is no link, some versions print nothing, and some print an array of empty objects.
  return (JSON.parse(stdout.trim() || '[]') as readonly Partial<Link>[]).filter(
    (link): link is Link => link.ifname !== undefined,
  );
}
