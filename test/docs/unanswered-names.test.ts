import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import * as clusterFile from '../../src/app/files/cluster-file.ts';
import * as status from '../../src/app/inspect/status.ts';
import { recordedAddresses } from '../../src/app/look/recorded-addresses.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { applyOn } from '../../src/sim/deployment.ts';
import { settleWorld } from '../../src/sim/sim-controllers.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { fileWith, workerLine } from '../../src/sim/testing/small-file.ts';
import { clusterText, controlPlane } from '../../src/spec/testing/cluster-texts.ts';
import { simulatedVerbs } from './simulated-verbs.ts';

const loaded = fileWith();
const world = new SimWorld(loaded.cluster, new VirtualClock());

/** No name has an answer, and ssh finds the machines without their addresses. */
function verbsWithoutDns(): FakeVerbs {
  const simulated = simulatedVerbs(world);
  return {
    ...simulated,
    clusterFile: async () => ({
      ...clusterFile,
      readClusterFile: (path, signal, options) =>
        clusterFile.readClusterFile(path, signal, { ...options, lookUp: async () => [] }),
    }),
    openFleet: async () => {
      const { openFleet } = await simulated.openFleet!();
      return {
        openFleet: (cluster, access) => {
          const nodes = loaded.cluster.nodes.filter(({ name }) => cluster.nodes.some((node) => node.name === name));
          return openFleet!({ ...cluster, nodes }, access);
        },
      };
    },
    recordedAddresses: async () => ({
      recordedAddresses: (...given) => world.clock.drive(recordedAddresses(...given)),
    }),
    status: async () => ({ ...status, clusterStatus: (request) => world.clock.drive(status.clusterStatus(request)) }),
  };
}

it('names without an answer stop neither a removal nor status, and no plan gets a stand-in', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kw-names-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'cluster.yaml');
  const workers = [1, 2].map((number) => workerLine(number).replace(/10[\d.]+/, `w${number}.example.com`));
  writeFileSync(path, clusterText({ nodes: [controlPlane(1), ...workers] }));
  const run = (line: string) => runOnBench([...line.split(' '), '-f', path], { verbs: verbsWithoutDns() });
  await applyOn(world, loaded);
  world.machine('w-2').cut();
  settleWorld(world);
  const removed = await run('node remove --dead w-2 --yes');
  expect(removed.exitCode, removed.stderr).toBe(0);
  expect(Object.keys(world.cluster!.nodes)).toEqual(['cp-1', 'w-1']);
  expect(readFileSync(path, 'utf8')).not.toContain('w-2');
  expect(JSON.stringify(world.cluster!.configMaps)).not.toContain('198.19.');

  world.machine('cp-1').cut();
  expect((await run('plan')).stderr).toContain('w1.example.com has no IPv4 address');
  const shown = await run('status -o json');
  expect(shown.stdout, shown.stderr).toContain('"w-1"');
  expect(shown.stdout).not.toContain('198.19.');
});
