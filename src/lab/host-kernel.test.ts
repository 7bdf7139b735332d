import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { prepareKernel, restoreKernel } from './host-kernel.ts';

const [INSTANCES, WATCHES] = ['fs.inotify.max_user_instances', 'fs.inotify.max_user_watches'];
const FILTER = 'net.bridge.bridge-nf-call-iptables';

function stockHost({ hasModule = true } = {}) {
  const settings = mkdtempSync(join(tmpdir(), 'kw-kernel-'));
  onTestFinished(() => rmSync(settings, { recursive: true }));
  const path = (name: string) => join(settings, ...name.split('.'));
  const get = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), 'utf8').trim() : undefined);
  const set = (name: string, value: number) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), `${value}\n`);
  };
  const modprobe = async () => {
    if (hasModule) for (const name of ['ip', 'ip6', 'arp']) set(`net.bridge.bridge-nf-call-${name}tables`, 1);
    return hasModule;
  };
  const stock = { [INSTANCES]: 128, [WATCHES]: 2_000_000, 'kernel.panic': 0, 'vm.overcommit_memory': 0 };
  for (const [name, value] of Object.entries(stock)) set(name, value);
  const kernel = { settings, recordFile: join(settings, 'run/kernel.json'), modprobe };
  const told: string[] = [];
  const tell = (line: string) => void told.push(line);
  return { kernel, get, set, told, up: () => prepareKernel(kernel, tell), down: () => restoreKernel(kernel, tell) };
}

it('lists every change before the first one, and only once', async () => {
  const { kernel, get, told, up } = stockHost();
  await prepareKernel(kernel, (line) => {
    expect([get(INSTANCES), get(FILTER)]).toEqual(['128', undefined]);
    told.push(line);
  });
  await up();
  expect(told).toEqual([
    'the lab raises fs.inotify.max_user_instances from 128 to 8192',
    'its machines may change kernel.panic from 0 to 10',
    'its machines may change vm.overcommit_memory from 0 to 1',
    "the lab loads the module br_netfilter until the next boot, and turns it off for the host's own bridges",
  ]);
  expect([INSTANCES, WATCHES, FILTER].map(get)).toEqual(['8192', '2000000', '0']);
});

it('restores the values from before the first lab', async () => {
  const { get, set, up, down } = stockHost();
  await up();
  set('kernel.panic', 10);
  await up();
  await down();
  expect([INSTANCES, 'kernel.panic', FILTER].map(get)).toEqual(['128', '0', '0']);
  set('kernel.panic', 10);
  await down();
  expect(get('kernel.panic')).toBe('10');
});

it('keeps what somebody has set meanwhile', async () => {
  const { get, set, up, down } = stockHost();
  await up();
  set('vm.overcommit_memory', 2);
  set(FILTER, 1);
  await up();
  await down();
  expect(['vm.overcommit_memory', FILTER].map(get)).toEqual(['2', '1']);
});

it('leaves a module alone that was loaded before', async () => {
  const { kernel, get, up, down } = stockHost();
  await kernel.modprobe();
  await up();
  await down();
  expect(get(FILTER)).toBe('1');
});

it("frees the host's bridges after a run that died right after modprobe", async () => {
  const { kernel, get, up } = stockHost();
  const modprobe = () => kernel.modprobe().then(() => Promise.reject(new Error('killed')));
  await expect(prepareKernel({ ...kernel, modprobe }, () => undefined)).rejects.toThrow('killed');
  await up();
  expect(get(FILTER)).toBe('0');
});

it('continues on a kernel without the module', async () => {
  const { told, up } = stockHost({ hasModule: false });
  await up();
  expect(told.at(-1)).toContain('flannel cannot run');
});

it('writes nothing from a damaged record into the kernel', async () => {
  const { kernel, get, up, down } = stockHost();
  await up();
  writeFileSync(kernel.recordFile, JSON.stringify({ before: { [INSTANCES]: null } }));
  await expect(down()).rejects.toThrow('is damaged');
  expect(get(INSTANCES)).toBe('8192');
});
