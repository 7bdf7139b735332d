import type { Amounts } from './workload-facts.ts';

const DECIMAL: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const BINARY = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const QUANTITY = /^\+?(\d+\.?\d*|\.\d+)(?:[eE]([-+]?\d+)|([numkMGTPE]?)|([KMGTPE]i))$/;

/** A quantity of Kubernetes as the scheduler counts it, rounded up. 0 if it is not one. */
export function amountOf(resource: string, quantity: unknown): number {
  const [, digits, exponent, decimal = '', binary] = QUANTITY.exec(String(quantity)) ?? [];
  if (digits === undefined) return 0;
  // The exponent is part of the text, because 1.1 * 1000 is more than 1100.
  const number = Number(`${digits}e${(exponent === undefined ? (DECIMAL[decimal] ?? 0) : Number(exponent)) + (resource === 'cpu' ? 3 : 0)}`);
  return Math.ceil(binary === undefined ? number : number * 1024 ** (BINARY.indexOf(binary) + 1));
}

export function amountsOf(quantities: Readonly<Record<string, unknown>> = {}): Amounts {
  return Object.fromEntries(Object.entries(quantities).map(([resource, quantity]) => [resource, amountOf(resource, quantity)]));
}

function combine(a: Amounts, b: Amounts, how: (x: number, y: number) => number): Amounts {
  const result = { ...a };
  for (const [resource, amount] of Object.entries(b)) result[resource] = how(a[resource] ?? 0, amount);
  return result;
}

export const plus = (a: Amounts, b: Amounts): Amounts => combine(a, b, (x, y) => x + y);
export const minus = (a: Amounts, b: Amounts): Amounts => combine(a, b, (x, y) => x - y);
export const larger = (a: Amounts, b: Amounts): Amounts => combine(a, b, Math.max);

/** The resources of which there is less than a pod requests. */
export function lacking(requests: Amounts, free: Amounts): readonly string[] {
  return Object.keys(requests).filter((resource) => (requests[resource] ?? 0) > Math.max(0, free[resource] ?? 0));
}
