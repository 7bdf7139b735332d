import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { caSetting, makeCompany } from '../../../../test/lab-support/company-ca.ts';
import { readClusterFile } from '../../../app/files/cluster-file.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { wrongChains } from '../../../sim/trust.ts';
import { clusterText } from '../../../spec/testing/cluster-texts.ts';
import { backupOf } from '../testing/backup-of.ts';
import { restoreOn } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 600_000 });
const { folder, first } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
afterAll(() => rmSync(folder, { recursive: true }));
const text = clusterText({ spec: `controlPlane: { ca: ${JSON.stringify(caSetting(first))} }` });
const loaded = await readClusterFile('cluster.yaml', undefined, { secrets: true, text });
const bare = (): SimWorld => new SimWorld(loaded.cluster, new VirtualClock());
const deployed = bare();
await applyOn(deployed, loaded);
rmSync(first.key);

it.each([
  ['new', bare],
  ['its own', () => copyWorld(deployed, loaded.cluster)],
])('restores a cluster with an intermediate on %s machines, without the key', async (_what, worldOf) => {
  const world = worldOf();
  world.backup = deployed.cluster!.copy();
  const { outcome } = await restoreOn(backupOf(deployed, loaded))(world, loaded);
  expect(outcome).toMatchObject({ failed: [], exitCode: 0 });
  expect([...(await planOn(world, loaded)).plan.steps, ...wrongChains(world)]).toEqual([]);
  for (const name of ['cp-1', 'cp-3'])
    expect(world.machine(name).text(CA_CHAIN)).toBe(readFileSync(first.chain, 'utf8'));
});
