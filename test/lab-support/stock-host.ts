import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { bundle } from '../../scripts/bundle.js';
import { addressOf } from '../../src/lab/lab-addresses.ts';
import { labPaths } from '../../src/lab/lab-paths.ts';
import { requireLabState, writeLabState } from '../../src/lab/lab-state.ts';
import type { BuiltSystem } from '../../src/lab/lab-systems.ts';
import { ensureRootfs } from '../../src/lab/rootfs.ts';
import { addCloudUser, type Traits } from '../../src/lab/systems/traits.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { quote } from '../../src/shell/quote.ts';
import { ROOT } from './kubewright.ts';
import { sshArguments } from '../../src/lab/lab-ssh.ts';
import { raiseLab, type Machine, type TestLab } from './test-lab.ts';

const USER = 'ada';
const [NVM, CHECKOUT] = [`/home/${USER}/.nvm/bin`, `/home/${USER}/kubewright`];
const DEADLINE_MS = 20 * 60_000;

/** Docker and ufw are installed, but off. */
const EXTRAS: Traits = {
  packages: ['docker.io', 'ufw', 'systemd-container', 'mmdebstrap', 'uidmap', 'zstd'],
  files: [],
  script: `${addCloudUser(USER)}\nsystemctl --quiet disable docker.service docker.socket containerd.service`,
};

function stockHostRootfs(system: BuiltSystem): Promise<string> {
  return ensureRootfs({ system, isVm: true, extras: EXTRAS }, { signal: new AbortController().signal });
}

async function copy(from: string, to: string): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  await runProgram('sh', ['-c', 'cp -alT "$0" "$1" || cp -aT "$0" "$1"', from, to]);
}

/** Adds a virtual machine that stands for somebody's computer. It has kubewright, and the lab's files in its cache. */
export async function addStockHost(lab: TestLab, system: BuiltSystem): Promise<Machine> {
  const state = await requireLabState(lab.name);
  const rootfs = join(labPaths(lab.name).directory, system);
  await copy(await stockHostRootfs(system), rootfs);
  const entry = dirname(state.rootfs);
  await copy(entry, join(rootfs, 'root/.cache/kubewright/entries', basename(entry)));
  await copy(process.execPath, join(rootfs, NVM, 'node'));
  for (const name of ['package.json', 'assets', 'scripts']) await copy(join(ROOT, name), join(rootfs, CHECKOUT, name));
  await bundle({ root: ROOT, outDir: join(rootfs, CHECKOUT, 'dist'), packages: 'bundle' });

  const number = state.machines.length;
  const [name, role] = [`w-${number}`, 'worker'] as const;
  const address = addressOf(lab.subnet, { name, role, number });
  const machine = { name, role, address, rootfs, system, isVm: true } as const;
  await writeLabState({ ...state, machines: [...state.machines, machine] });
  return (await raiseLab(lab)).at(-1)!;
}

/** It has no keepalives, because an emulated machine may be silent for long. */
export async function asRoot(host: Machine, ...lines: readonly string[]): Promise<string> {
  const script = ['set -e', ...lines].join('\n');
  const shared = ['ControlMaster=auto', 'ControlPersist=60', `ControlPath=${labPaths(host.lab).directory}/%h`];
  const args = [...shared.flatMap((option) => ['-o', option]), ...sshArguments(host, [script])];
  const { exitCode, stdout, stderr } = await runProgram('ssh', args, { deadlineMs: DEADLINE_MS, expect: 'any' });
  if (exitCode !== 0) throw new Error(`on ${host.name}: exit code ${exitCode} of ${script}\n${stdout}${stderr}`);
  return stdout;
}

/** Runs shell in the checkout, as a user with sudo whose Node is only on their own PATH. */
export function asUser(host: Machine, script: string): Promise<string> {
  const session = `export PATH=${NVM}:$PATH KUBEWRIGHT_TIMEOUT_FACTOR=10; cd ${CHECKOUT}; ${script}`;
  return asRoot(host, `su - ${USER} -c ${quote(session)} 2>&1`);
}

/** These change by themselves. */
const COUNTERS =
  /^(fs\.(.*-(nr|state)|quota\.)|kernel\.(random\.|ns_last_pid|pty\.nr|tainted|perf_event_max)|.*rss_key|.*nf_conntrack_count)/;

export interface HostState {
  readonly sysctls: Readonly<Record<string, string>>;
  readonly firewall: string;
  readonly links: string;
}

export async function stateOf(host: Machine): Promise<HostState> {
  const lines = (await asRoot(host, 'sysctl --all 2> /dev/null')).split('\n').filter((line) => !COUNTERS.test(line));
  return {
    sysctls: Object.fromEntries(lines.map((line) => line.split(' = ') as [string, string])),
    firewall: await asRoot(host, 'nft --stateless list ruleset 2> /dev/null; iptables -S'),
    links: await asRoot(host, 'ip -brief link; ip -brief -4 address; ip route; ip netns'),
  };
}
