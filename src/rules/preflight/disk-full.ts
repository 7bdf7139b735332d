import type { PlaceFact } from '../../facts/preflight/preflight-facts.ts';
import type { FreshMachine } from './preflight-input.ts';
import { defineMachineRule } from './preflight-rule.ts';
import { DATA_DIRS } from '../../model/node-system.ts';

const MEBIBYTE = 1024 * 1024;
const GIBIBYTE = 1024 * MEBIBYTE;
const DATA = '/var/lib';
const ELSEWHERE = { '/usr/local': GIBIBYTE, '/opt': 100 * MEBIBYTE, '/etc': 10 * MEBIBYTE, '/run': 64 * MEBIBYTE };
/**
 * Space for uploads, images and the data of a new cluster. This is twice the amount that was measured on lab machines.
 * Each directory below `/var/lib` may have its own file system.
 */
const NEEDED = {
  'control-plane': {
    '/var/lib/containerd': 3 * GIBIBYTE,
    '/var/lib/etcd': 512 * MEBIBYTE,
    '/var/lib/kubelet': 256 * MEBIBYTE,
    '/var/lib/kubewright': 1280 * MEBIBYTE,
    ...ELSEWHERE,
  },
  worker: {
    '/var/lib/containerd': 3 * GIBIBYTE,
    '/var/lib/kubelet': 256 * MEBIBYTE,
    '/var/lib/kubewright': 768 * MEBIBYTE,
    ...ELSEWHERE,
  },
} as const satisfies Record<string, Readonly<Record<string, number>>>;

export const diskFull = defineMachineRule({
  code: 'disk-full',
  severity: 'error',
  title: 'there is too little disk space',
  why:
    'programs and images do not fit, etcd stops when the disk is full, ' +
    'and the kubelet evicts pods when it is nearly full',
  fix: 'free space, or give these directories a larger disk',
  judgeMachine: shortagesOf,
});

/** One line for each directory in which the files do not fit. */
export function shortagesOf({ node, preflight: { places, isPrepared } }: FreshMachine): readonly string[] {
  // An earlier run has already used a part of this space.
  if (isPrepared) return [];
  const moved = {
    ...(node.system?.containerdDataDir !== undefined && { [DATA_DIRS.containerd]: 0 }),
    ...(node.system?.kubeletDataDir !== undefined && { [DATA_DIRS.kubelet]: 0 }),
  };
  const needed = neededOn(places, { ...NEEDED[node.role], ...moved });
  return places.flatMap(({ path, availableBytes }) => {
    const bytes = needed.get(path) ?? 0;
    return availableBytes >= bytes
      ? []
      : [`${path} has ${Math.floor(availableBytes / MEBIBYTE)} MiB free, and ${bytes / MEBIBYTE} MiB are needed`];
  });
}

/** Needed bytes by directory. A directory without its own file system counts for `/var/lib`. */
function neededOn(places: readonly PlaceFact[], parts: Readonly<Record<string, number>>): ReadonlyMap<string, number> {
  const mountOf = (path: string): string | undefined => places.find((place) => place.path === path)?.mountPoint;
  const needed = new Map<string, number>();
  for (const [path, bytes] of Object.entries(parts)) {
    const isOwn = !path.startsWith(`${DATA}/`) || (mountOf(path) ?? mountOf(DATA)) !== mountOf(DATA);
    const at = isOwn ? path : DATA;
    needed.set(at, (needed.get(at) ?? 0) + bytes);
  }
  return needed;
}
