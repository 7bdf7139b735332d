import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { availableMemory } from './available-memory.ts';
import { placeAt, placeFor, scratchFolder } from './scratch-folder.ts';

const MIB = 1024 ** 2;
const MACHINE = { 'proc/meminfo': 'MemTotal: 9 kB\nMemAvailable:   8 kB\n' };

it.each<[string, Record<string, string>, number]>([
  ['another system', {}, Infinity],
  ['swap', { 'proc/meminfo': 'MemAvailable:   8 kB\nSwapFree:  2 kB\n' }, 10_240],
  ['no limit', { ...MACHINE, 'proc/self/cgroup': '0::/a\n', 'sys/fs/cgroup/a/memory.max': 'max\n' }, 8192],
  [
    'the limit of a parent, whose cached files are free',
    {
      ...MACHINE,
      'proc/self/cgroup': '0::/pod/job\n',
      'sys/fs/cgroup/pod/job/memory.max': 'max\n',
      'sys/fs/cgroup/pod/job/memory.current': '10\n',
      'sys/fs/cgroup/pod/memory.max': '1000\n',
      'sys/fs/cgroup/pod/memory.current': '900\n',
      'sys/fs/cgroup/pod/memory.stat': 'file 800\nshmem 300\ninactive_file 400\nactive_file 100\n',
    },
    600,
  ],
  [
    'a container with cgroup v1, which sees its own group at the top',
    {
      ...MACHINE,
      'proc/self/cgroup': '5:cpu:/docker/a\n4:memory:/docker/a\n0::/\n',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '1000\n',
      'sys/fs/cgroup/memory/memory.usage_in_bytes': '300\n',
    },
    700,
  ],
])('finds the available memory with %s', async (_what, files, bytes) => {
  const root = mkdtempSync(join(tmpdir(), 'kw-memory-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  expect(await availableMemory(root)).toBe(bytes);
});

it.runIf(existsSync('/dev/shm'))('counts no more of a tmpfs than there is memory', async () => {
  expect(await placeAt('/dev/shm', 1000)).toMatchObject({ freeBytes: 1000, isMemory: true });
});

it.each([
  ['memory, if there is enough', 2000, 9000, '/dev/shm'],
  ['the disk, if memory would be tight', 1100, 9000, '/tmp'],
  ['tight memory, if there is nothing better', 1100, 1050, '/dev/shm'],
  ['a place that is enough only if the copy compresses well', 64, 600, '/tmp'],
])('unpacks into %s', (_what, memory, disk, path) => {
  const places = [
    { path: '/dev/shm', freeBytes: memory * MIB, isMemory: true },
    { path: '/tmp', freeBytes: disk * MIB, isMemory: false },
  ];
  expect(placeFor({ leastBytes: 500 * MIB, mostBytes: 1000 * MIB }, places)).toBe(path);
});

it('refuses a snapshot that fits nowhere', async () => {
  await expect(scratchFolder({ leastBytes: 2 ** 60, mostBytes: 2 ** 60 })).rejects.toMatchObject({
    code: 'local-file',
    hint: expect.stringContaining('TMPDIR'),
  });
});
