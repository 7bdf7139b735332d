import { describe, expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import type { Host } from '../../hosts/host.ts';
import type { FetchOutcome, ShareState } from '../../hosts/shared-files.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { readingHost } from '../testing/reading-host.ts';
import { FileExchange } from './file-exchange.ts';
import { NO_PACKING } from '../../artifacts/packed-artifacts.ts';

const { signal } = new AbortController();
const FILES = Array.from({ length: 20 }, (_, index) => ({
  sha256: `file-${index}`,
  sizeBytes: 1000 + index,
  path: `/cache/file-${index}`,
}));

interface Machine {
  readonly name: string;
  readonly zone?: string;
  readonly isFull?: boolean;
  readonly state?: ShareState;
  /** How downloads from this machine end. Default: well. */
  readonly serves?: (to: string) => FetchOutcome;
}

/** Machines that exchange files, and who sent what to whom. */
class Network {
  readonly warnings: string[] = [];
  /** `FILE to NODE`. */
  readonly uploads: string[] = [];
  /** `FROM to NODE`. */
  readonly fetches: string[] = [];
  readonly held = new Map<string, Set<string>>();
  readonly open = new Set<string>();
  mostServed = 0;
  mostUploads = 0;
  readonly #machines: readonly Machine[];
  readonly #serving = new Map<string, number>();
  #uploading = 0;

  constructor(machines: readonly Machine[]) {
    this.#machines = machines;
  }

  /** Brings all files to all machines. The first one has the highest priority. */
  async run(files = FILES, packing = NO_PACKING): Promise<void> {
    const hostIds = new Set(this.#machines.map(({ name }) => toHostId(name)));
    const exchange = new FileExchange({
      runId: 'r',
      neighbours: new Map(this.#machines.map(({ name, zone }) => [toHostId(name), { address: name, zone }])),
      wanted: new Map(files.map(({ sha256 }) => [sha256, hostIds])),
      packing,
      onWarning: (line) => this.warnings.push(line),
    });
    const deliver = (machine: Machine, index: number): Promise<void> =>
      exchange.deliver({
        hostId: toHostId(machine.name),
        host: this.#host(machine),
        files,
        priority: -index,
        signal,
        onProgress: () => undefined,
      });
    await Promise.all(this.#machines.map(deliver));
  }

  hasAll(name: string, files = FILES): boolean {
    return files.every(({ sha256 }) => this.held.get(name)?.has(sha256) === true);
  }

  #host({ name, state = 'open', isFull = false }: Machine): Host {
    this.held.set(name, new Set());
    const copies = new Set<string>();
    this.#copies.set(name, copies);
    return {
      ...readingHost(name, () => ''),
      share: async () => {
        this.open.add(name);
        return state;
      },
      unshare: async () => void this.open.delete(name),
      upload: async ({ sha256, sizeBytes, packed }, { onKept, onProgress, onDamaged }) => {
        this.#uploading += 1;
        this.mostUploads = Math.max(this.mostUploads, this.#uploading);
        await this.#time();
        this.#uploading -= 1;
        this.uploads.push(`${sha256} to ${name}`);
        this.held.get(name)?.add(sha256);
        onProgress?.(sizeBytes, sizeBytes);
        if (packed?.path === '/damaged') return onDamaged?.(packed);
        if (onKept === undefined || isFull) return;
        copies.add(sha256);
        onKept();
      },
      fetch: async ({ from, files, onStored }) => {
        const other = from.address;
        this.fetches.push(`${other} to ${name}`);
        const serving = (this.#serving.get(other) ?? 0) + 1;
        this.#serving.set(other, serving);
        this.mostServed = Math.max(this.mostServed, serving);
        await this.#time();
        this.#serving.set(other, (this.#serving.get(other) ?? 0) - 1);
        const outcome = this.#machines.find((machine) => machine.name === other)?.serves?.(name) ?? 'done';
        if (outcome !== 'done') return outcome;
        for (const { sha256, isKept } of files) {
          if (this.#copies.get(other)?.has(sha256) !== true) return 'silent';
          this.held.get(name)?.add(sha256);
          if (isKept) copies.add(sha256);
          onStored(sha256, isKept);
        }
        return 'done';
      },
    };
  }

  readonly #copies = new Map<string, Set<string>>();

  /** Lets other tasks continue. */
  async #time(): Promise<void> {
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
  }
}

const cluster = (workers: number): readonly Machine[] => [
  ...['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name })),
  ...Array.from({ length: workers }, (_, index) => ({ name: `w-${index + 1}` })),
];

describe('the workstation sends each file once', () => {
  it.each([1, 10, 50])('to 3+%i nodes', async (workers) => {
    const machines = cluster(workers);
    const network = new Network(machines);
    await network.run();
    expect(machines.filter(({ name }) => !network.hasAll(name))).toEqual([]);
    expect(network.uploads.map((line) => line.split(' ')[0] ?? '').sort()).toEqual(
      FILES.map(({ sha256 }) => sha256).sort(),
    );
    expect(network.mostUploads).toBeLessThanOrEqual(3);
    expect(network.mostServed).toBeLessThanOrEqual(2);
    expect(new Set(network.fetches.map((line) => line.split(' ')[0])).size).toBeGreaterThan(workers / 5);
    expect([...network.open]).toEqual([]);
    expect(network.warnings).toEqual([]);
  });

  it('and to each node if there is only one', async () => {
    const network = new Network([{ name: 'cp-1' }]);
    await network.run();
    expect([network.uploads.length, network.fetches, network.hasAll('cp-1')]).toEqual([FILES.length, [], true]);
  });
});

it('a file enters each zone once', async () => {
  const zoneOf = (index: number): string => `zone-${index % 3}`;
  const machines = cluster(27).map((machine, index) => ({ ...machine, zone: zoneOf(index) }));
  const network = new Network(machines);
  await network.run(FILES.slice(0, 1));
  const zones = new Map(machines.map(({ name, zone }) => [name, zone]));
  const crossing = network.fetches.filter((line) => {
    const [from = '', , to = ''] = line.split(' ');
    return zones.get(from) !== zones.get(to);
  });
  expect(network.uploads).toHaveLength(1);
  expect(crossing).toHaveLength(2);
});

describe('all nodes get everything, and it is said', () => {
  const isFine = async (network: Network, machines: readonly Machine[]): Promise<void> => {
    await network.run();
    expect(machines.filter(({ name }) => !network.hasAll(name))).toEqual([]);
  };

  it('if a node sends wrong bytes: nobody asks it again', async () => {
    const machines = cluster(10).map((machine) =>
      machine.name === 'cp-1' ? { ...machine, serves: () => 'wrong' as const } : machine,
    );
    const network = new Network(machines);
    await isFine(network, machines);
    expect(network.fetches.filter((line) => line.startsWith('cp-1 ')).length).toBeLessThanOrEqual(2);
    expect(network.warnings[0]).toMatch(/^cp-1 sent wrong bytes to /);
  });

  it.each<FetchOutcome>(['silent', 'broken'])(
    'if a node was killed or hangs (%s): others send its files',
    async (outcome) => {
      const machines = cluster(10).map((machine) =>
        machine.name === 'cp-1' ? { ...machine, serves: () => outcome } : machine,
      );
      const network = new Network(machines);
      await isFine(network, machines);
      expect(network.fetches.filter((line) => line.startsWith('cp-1 ')).length).toBeLessThanOrEqual(3);
      expect(network.uploads.length).toBeLessThanOrEqual(2 * FILES.length + 3);
    },
  );

  it('if the first node has no room for copies: kubewright says so, and the next one shares', async () => {
    const machines = cluster(3).map((machine, index) => ({ ...machine, isFull: index === 0 }));
    const network = new Network(machines);
    await isFine(network, machines);
    expect(network.warnings).toEqual([expect.stringMatching(/^cp-1 cannot keep files for other nodes/)]);
    expect(network.uploads.length).toBeLessThanOrEqual(2 * FILES.length);
  });

  it('if a compressed copy is damaged: nodes share the file as it is', async () => {
    const network = new Network(cluster(3));
    await network.run(FILES.slice(0, 1), {
      ...NO_PACKING,
      packed: async () => ({ form: 'zstd', path: '/damaged', sizeBytes: 300 }),
    });
    expect(network.uploads).toHaveLength(2);
    expect(network.warnings).toEqual([]);
  });

  it('if nodes do not reach each other: the workstation sends everything', async () => {
    const machines = cluster(1).map((machine) => ({ ...machine, serves: () => 'silent' as const }));
    const network = new Network(machines);
    await isFine(network, machines);
    expect(network.uploads).toHaveLength(machines.length * FILES.length);
    expect(network.warnings.sort()).toEqual(
      expect.arrayContaining([
        expect.stringMatching(
          /^w-1 could not download files from other nodes \(port 7444\/tcp\), so your workstation sends them$/,
        ),
      ]),
    );
  });

  it.each<readonly [ShareState, string]>([
    ['unable', 'cp-1 cannot share files with other nodes, so your workstation sends them'],
    ['mute', 'cp-1 cannot listen on port 7444/tcp, so other nodes do not download files from it'],
  ])('if the first node cannot share (%s)', async (state, words) => {
    const machines = cluster(3).map((machine) => (machine.name === 'cp-1' ? { ...machine, state } : machine));
    const network = new Network(machines);
    await isFine(network, machines);
    expect(network.uploads.length).toBeLessThanOrEqual(2 * FILES.length);
    expect(network.warnings[0]).toBe(words);
  });
});

it('a node that fails does not stop the others', async () => {
  const hostIds: readonly HostId[] = ['cp-1', 'cp-2', 'w-1'].map(toHostId);
  const sent: string[] = [];
  const exchange = new FileExchange({
    runId: 'r',
    neighbours: new Map(hostIds.map((hostId) => [hostId, { address: hostId }])),
    wanted: new Map(FILES.map(({ sha256 }) => [sha256, new Set(hostIds)])),
    packing: NO_PACKING,
    onWarning: () => undefined,
  });
  const host = (hostId: HostId): Host => ({
    ...readingHost(hostId, () => ''),
    share: async () => 'open',
    unshare: async () => undefined,
    upload: async ({ sha256 }, { onKept }) => {
      if (hostId === 'cp-1') throw new AppError('host-unreachable', 'cp-1 is gone');
      sent.push(sha256);
      onKept?.();
    },
    fetch: async ({ files, onStored }) => {
      for (const { sha256 } of files) onStored(sha256, false);
      return 'done';
    },
  });
  const ends = await Promise.allSettled(
    hostIds.map((hostId) =>
      exchange.deliver({ hostId, host: host(hostId), files: FILES, priority: 0, signal, onProgress: () => undefined }),
    ),
  );
  expect(ends.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
  expect(sent).toHaveLength(FILES.length);
});

it('an interruption ends a node that waits', async () => {
  const controller = new AbortController();
  const hostIds: readonly HostId[] = ['cp-1', 'w-1'].map(toHostId);
  const exchange = new FileExchange({
    runId: 'r',
    neighbours: new Map(hostIds.map((hostId) => [hostId, { address: hostId }])),
    wanted: new Map(FILES.map(({ sha256 }) => [sha256, new Set(hostIds)])),
    packing: NO_PACKING,
    onWarning: () => undefined,
  });
  const host: Host = {
    ...readingHost('x', () => ''),
    share: async () => 'open',
    upload: () => new Promise(() => undefined),
  };
  const ends = hostIds.map((hostId) =>
    exchange.deliver({
      hostId,
      host,
      files: FILES,
      priority: 0,
      signal: controller.signal,
      onProgress: () => undefined,
    }),
  );
  controller.abort();
  for (const end of ends) await expect(end).rejects.toMatchObject({ code: 'interrupted' });
});

it('files that come before their step are sent once', async () => {
  const sent: string[] = [];
  const host: Host = { ...readingHost('w-1', () => ''), upload: async ({ sha256 }) => void sent.push(sha256) };
  const exchange = new FileExchange({
    runId: 'r',
    neighbours: new Map(),
    wanted: new Map(),
    packing: NO_PACKING,
    onWarning: () => undefined,
  });
  const delivery = { hostId: toHostId('w-1'), host, priority: 0, signal };
  exchange.deliverEarly({ ...delivery, files: FILES.slice(0, 2) });
  await exchange.deliver({ ...delivery, files: FILES.slice(0, 3), onProgress: () => undefined });
  expect(sent).toEqual(['file-0', 'file-1', 'file-2']);
});
