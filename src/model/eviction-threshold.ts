import { amountOf } from './quantity.ts';

/** The kubelet's defaults on Linux (`pkg/kubelet/eviction/defaults_linux.go`). */
const DEFAULTS = { 'memory.available': '100Mi', 'nodefs.available': '10%', 'imagefs.available': '15%' } as const;

/**
 * The free bytes below which a kubelet with this KubeletConfiguration evicts pods and takes no new ones.
 * One threshold in the file removes the defaults of all others, unless the kubelet merges them.
 */
export function evictionThreshold(
  config: Readonly<Record<string, unknown>>,
  signal: keyof typeof DEFAULTS,
  capacityBytes: number,
): number {
  const written = config['evictionHard'] ?? undefined;
  const hasDefaults = written === undefined || config['mergeDefaultEvictionSettings'] === true;
  const given =
    (written as Readonly<Record<string, unknown>> | undefined)?.[signal] ?? (hasDefaults ? DEFAULTS[signal] : '0');
  if (typeof given !== 'string' || !given.endsWith('%')) return amountOf('memory', given);
  // The kubelet reads 100% as no threshold.
  return given === '100%' ? 0 : Math.floor((capacityBytes * Number.parseFloat(given)) / 100);
}
