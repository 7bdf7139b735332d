const DECIMAL: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const BINARY = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const QUANTITY = /^\+?(\d+\.?\d*|\.\d+)(?:[eE]([-+]?\d+)|([numkMGTPE]?)|([KMGTPE]i))$/;

/** Whether a text is a quantity of Kubernetes, and not a negative one. */
export const isQuantity = (text: string): boolean => QUANTITY.test(text);

/** A quantity of Kubernetes as the scheduler counts it, rounded up. 0 if it is not one. */
export function amountOf(resource: string, quantity: unknown): number {
  const [, digits, exponent, decimal = '', binary] = QUANTITY.exec(String(quantity)) ?? [];
  if (digits === undefined) return 0;
  // The exponent is part of the text, because 1.1 * 1000 is more than 1100.
  const number = Number(
    `${digits}e${(exponent === undefined ? (DECIMAL[decimal] ?? 0) : Number(exponent)) + (resource === 'cpu' ? 3 : 0)}`,
  );
  return Math.ceil(binary === undefined ? number : number * 1024 ** (BINARY.indexOf(binary) + 1));
}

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
