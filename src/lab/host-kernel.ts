import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';

/** The kernel that lab containers share with their host. */
export interface HostKernel {
  /** `/proc/sys`. */
  readonly settings: string;
  /** Has the values from before the first lab. */
  readonly recordFile: string;
  /** Returns false if it fails. */
  readonly modprobe: (module: string) => Promise<boolean>;
}

type Tell = (message: string) => void;

/** These apply per user, and all machines run as root. With the usual 128 instances, the fourth does not boot. */
const LIMITS = { 'fs.inotify.max_user_instances': '8192', 'fs.inotify.max_user_watches': '1048576' };
/** Programs in the machines write these at each start: systemd the first two, and the kubelet the others. */
const SET_BY_MACHINES = {
  'fs.file-max': '9223372036854775807',
  'fs.nr_open': '1073741816',
  'kernel.keys.root_maxbytes': '25000000',
  'kernel.keys.root_maxkeys': '1000000',
  'kernel.panic': '10',
  'kernel.panic_on_oops': '1',
  'vm.overcommit_memory': '1',
  'vm.panic_on_oom': '0',
};
const LAB_VALUES = Object.entries({ ...LIMITS, ...SET_BY_MACHINES });

/** flannel needs it. The kernel loads the other modules on demand. */
const MODULE = 'br_netfilter';
/** The module brings these switches, turned on, and so would send the host's own bridges through its firewall. */
const BRIDGE_SWITCHES = ['iptables', 'ip6tables', 'arptables'].map((name) => `net.bridge.bridge-nf-call-${name}`);

interface KernelRecord {
  readonly before: Record<string, string>;
  /** A killed run may have loaded the module, and left its switches on. */
  readonly isLoading: boolean;
}

function parseRecord(text: string): KernelRecord {
  const { before, isLoading } = JSON.parse(text) as { readonly before: object; readonly isLoading?: unknown };
  const values = Object.entries(before).map(([name, value]) => [name, String(value)] as const);
  if (values.some(([, value]) => !/^-?\d+$/.test(value))) throw new AppError('lab-failed', 'a value is not a number');
  return { before: Object.fromEntries(values), isLoading: isLoading === true };
}

/** Lists what changes for lab containers, records the old values, and then changes them. It lowers no limit. */
export async function prepareKernel(kernel: HostKernel, tell: Tell): Promise<void> {
  const { before, isLoading } = await readRecord(kernel);
  const raised: (readonly [name: string, value: string])[] = [];
  for (const [name, value] of LAB_VALUES) {
    const now = await readSetting(kernel, name);
    const isLimit = name in LIMITS;
    if (now === undefined || now === value || (isLimit && Number(now) > Number(value))) continue;
    if (before[name] !== now)
      tell(`${isLimit ? 'the lab raises' : 'its machines may change'} ${name} from ${now} to ${value}`);
    before[name] = now;
    if (isLimit) raised.push([name, value]);
  }
  const lacksModule = (await readSwitches(kernel)).every((value) => value === undefined);
  if (lacksModule)
    tell(`the lab loads the module ${MODULE} until the next boot, and turns it off for the host's own bridges`);
  await writeRecord(kernel, { before, isLoading: isLoading || lacksModule });
  for (const [name, value] of raised) await writeSetting(kernel, name, value);
  if (lacksModule || isLoading) await loadModule(kernel, before, tell);
}

async function loadModule(kernel: HostKernel, before: KernelRecord['before'], tell: Tell): Promise<void> {
  if (await kernel.modprobe(MODULE)) for (const name of BRIDGE_SWITCHES) await writeSetting(kernel, name, '0');
  else tell(`modprobe ${MODULE} has failed, so flannel cannot run in lab containers`);
  await writeRecord(kernel, { before, isLoading: false });
}

/**
 * Restores what still has the lab's value. Any other value is somebody's later choice.
 * The module stays, because the kernel does not show whether other containers have begun to use it.
 */
export async function restoreKernel(kernel: HostKernel, tell: Tell): Promise<void> {
  const { before } = await readRecord(kernel);
  for (const [name, value] of LAB_VALUES) {
    const old = before[name];
    if (old === undefined || (await readSetting(kernel, name)) !== value) continue;
    await writeSetting(kernel, name, old);
    tell(`restored ${name} to ${old}`);
  }
  await rm(kernel.recordFile, { force: true });
}

const pathOf = ({ settings }: HostKernel, name: string): string => join(settings, ...name.split('.'));

async function readSetting(kernel: HostKernel, name: string): Promise<string | undefined> {
  return (await readFile(pathOf(kernel, name), 'utf8').catch(allowMissing))?.trim();
}

function readSwitches(kernel: HostKernel): Promise<readonly (string | undefined)[]> {
  return Promise.all(BRIDGE_SWITCHES.map((name) => readSetting(kernel, name)));
}

async function writeSetting(kernel: HostKernel, name: string, value: string): Promise<void> {
  await writeFile(pathOf(kernel, name), value).catch((cause: unknown) => {
    throw new AppError('lab-unsupported', `${name} of this host cannot be set to ${value}`, { cause });
  });
}

async function readRecord({ recordFile }: HostKernel): Promise<KernelRecord> {
  const text = await readFile(recordFile, 'utf8').catch(allowMissing);
  try {
    return text === undefined ? { before: {}, isLoading: false } : parseRecord(text);
  } catch (cause) {
    throw new AppError('lab-failed', `${recordFile} is damaged`, {
      hint: 'delete it. The kernel settings of this host then stay as they are until its next boot',
      cause,
    });
  }
}

async function writeRecord({ recordFile }: HostKernel, record: KernelRecord): Promise<void> {
  await mkdir(dirname(recordFile), { recursive: true });
  await writeFile(`${recordFile}.new`, JSON.stringify(record));
  await rename(`${recordFile}.new`, recordFile);
}
