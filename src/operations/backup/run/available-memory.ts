import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** By version of cgroups. The kernel frees the cached pages before it kills a process. */
const CGROUPS = [
  {
    line: /^0::(.*)$/m,
    mount: 'sys/fs/cgroup',
    limits: ['memory.max', 'memory.high'],
    usage: 'memory.current',
    cached: ['active_file', 'inactive_file', 'slab_reclaimable'],
  },
  {
    line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m,
    mount: 'sys/fs/cgroup/memory',
    limits: ['memory.limit_in_bytes'],
    usage: 'memory.usage_in_bytes',
    cached: ['total_active_file', 'total_inactive_file'],
  },
] as const;

/** A file that is missing or unreadable sets no limit. */
const textOf = (...path: readonly string[]): Promise<string> => readFile(join(...path), 'utf8').catch(() => '');

const numberAfter = (text: string, key: string): number => Number(new RegExp(`^${key} +(\\d+)`, 'm').exec(text)?.[1]);

const least = (numbers: readonly number[]): number => Math.min(...numbers.filter((each) => !Number.isNaN(each)));

/**
 * The bytes that this process can still use on Linux, and Infinity elsewhere. Node's own `availableMemory` sees no
 * limit of a parent cgroup, such as that of a pod, and counts cached files as used.
 */
export async function availableMemory(root = '/'): Promise<number> {
  const own = await textOf(root, 'proc/self/cgroup');
  const groups = CGROUPS.flatMap((kind) => {
    const names = kind.line.exec(own)?.[1]?.split('/') ?? [];
    return names.map((_, depth) => leftIn(join(root, kind.mount, ...names.slice(0, depth + 1)), kind));
  });
  const machine = await textOf(root, 'proc/meminfo');
  // The kernel can swap the files of a tmpfs.
  const ofMachine = 1024 * (numberAfter(machine, 'MemAvailable:') + (numberAfter(machine, 'SwapFree:') || 0));
  return Math.max(0, least([ofMachine, ...(await Promise.all(groups))]));
}

async function leftIn(folder: string, { limits, usage, cached }: (typeof CGROUPS)[number]): Promise<number> {
  const numberIn = async (file: string): Promise<number> => Number.parseInt(await textOf(folder, file), 10);
  const stat = await textOf(folder, 'memory.stat');
  const cachedBytes = cached.reduce((sum, key) => sum + (numberAfter(stat, key) || 0), 0);
  return least(await Promise.all(limits.map(numberIn))) - (await numberIn(usage)) + cachedBytes;
}
