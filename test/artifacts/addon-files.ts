import { expect } from 'vitest';
import type { AddonPlan } from '../../src/addons/run/plan-addons.ts';

/** Short forms for the tests of `AddonBench`. No pod starts there, so no entry waits. */

export const chart = (name: string, entry: object = {}): object => ({
  addons: { charts: { [name]: { chart: './shop', namespace: name, wait: false, ...entry } } },
});
export const manifests = (name: string, entry: object = {}): object => ({
  addons: { manifests: { [name]: { path: `./${name}`, namespace: name, wait: false, ...entry } } },
});
export const flags = ({ consents }: AddonPlan): readonly string[] =>
  consents.map(({ code, addon }) => `${code}=${addon}`);
export const objects = ({ changes }: AddonPlan): readonly string[] =>
  changes.flatMap((each) => each.objects.map(({ change, object }) => `${change} ${object}`));
export const refusal = (details: string): object => ({
  details: expect.arrayContaining([expect.stringContaining(details)]) as unknown,
});
