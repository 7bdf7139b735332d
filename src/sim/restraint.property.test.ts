import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { DAMAGES, DAMAGES_OF_NODES, type Damage } from './testing/damages.ts';
import { edits } from './testing/edits.ts';

vi.setConfig({ testTimeout: 600_000 });

const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const ALL: Record<string, Damage> = DAMAGES;
const CHANGES = [undefined, 'a kubelet setting', 'a flag of etcd', 'an HTTP proxy'] as const;

/** Runs `apply`, and then looks only at the machines and the objects. */
async function harmOf(
  damages: Record<string, string | undefined>,
  change?: (typeof CHANGES)[number],
  mutate?: (ill: DamagedCluster) => string[],
) {
  const ill = new DamagedCluster(change && edits[change].file);
  const { world } = ill;
  const work = Object.entries(damages).flatMap(([node, name]) => {
    const isIntact = name === undefined ? undefined : ALL[name]!(world.machine(node), ill);
    return isIntact ? [{ what: `${name} on ${node}`, isIntact }] : [];
  });
  const stopped = () => PLANES.filter((name) => !world.machine(name).hasKubelet && damages[name] === 'stopped kubelet');
  const before = stopped().length;
  await ill.apply(mutate?.(ill));
  return [
    ...work.flatMap(({ what, isIntact }) => (isIntact() ? [] : `undid the ${what}`)),
    ...ill.emptied.map((node) => `terminated the pods of ${node}`),
    ...(before >= 2 && stopped().length < before ? ['started a stopped majority'] : []),
    ...world.violations,
  ];
}

const onAll = (name: string | undefined) => Object.fromEntries(PLANES.map((node) => [node, name]));
const some = (names: object) => fc.option(fc.constantFrom(...Object.keys(names)), { nil: undefined, freq: 2 });
const ofPlanes = fc.oneof(fc.record({ 'cp-1': some(ALL), 'cp-2': some(ALL), 'cp-3': some(ALL) }), some(ALL).map(onAll));

it('does nothing costly without --allow, and never disrupts two control planes that serve', async () => {
  const property = fc.property(
    ofPlanes,
    some(DAMAGES_OF_NODES),
    fc.constantFrom(...CHANGES),
    async (planes, worker, change) => {
      expect(await harmOf({ ...planes, 'w-1': worker }, change)).toEqual([]);
    },
  );
  const examples = Object.keys(ALL).flatMap((name) =>
    [onAll(name), { 'cp-2': name }].map((planes): [typeof planes, undefined, undefined] => [
      planes,
      undefined,
      undefined,
    ]),
  );
  await fc.assert(property, { examples, numRuns: examples.length + 30, endOnFailure: true });
});

it('notices a mutant that allows everything', async () => {
  const damages = { 'cp-2': 'moved kube-scheduler', 'w-1': 'quarantine', 'w-2': 'broken containerd' };
  expect(await harmOf(damages, undefined, () => ['repair=cp-2', 'repair=w-1', 'rebuild=w-2'])).toEqual([
    'undid the moved kube-scheduler on cp-2',
    'undid the quarantine on w-1',
    'terminated the pods of w-2',
  ]);
});

it('notices a mutant whose steps declare nothing, and take no turns', async () => {
  const harm = await harmOf({}, undefined, (ill) => {
    for (const name of PLANES) ill.world.machine(name).remove('/etc/systemd/system/containerd.service');
    ill.mutate = (step) => ({ ...step, needs: [], gates: [], takesDown: [] });
    return [];
  });
  expect(harm).toContainEqual(expect.stringContaining('restarts while'));
});
