import { amountOf } from '../../model/quantity.ts';
import type { Amounts } from './workload-facts.ts';

export function amountsOf(quantities: Readonly<Record<string, unknown>> = {}): Amounts {
  return Object.fromEntries(
    Object.entries(quantities).map(([resource, quantity]) => [resource, amountOf(resource, quantity)]),
  );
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
