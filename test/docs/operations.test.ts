import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../../src/facts/kubernetes-paths.ts';
import { budgetJson, nodeJson, podJson } from '../../src/facts/workloads/testing/api-objects.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { applyOn } from '../../src/sim/deployment.ts';
import { copyWorld } from '../../src/sim/grow-world.ts';
import { settleWorld } from '../../src/sim/sim-controllers.ts';
import { SimMachine } from '../../src/sim/sim-machine.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { blocksUnder } from './documents.ts';
import { simulatedVerbs } from './simulated-verbs.ts';
import { MIRROR } from '../../src/operations/reboot/testing/reboot-effects.ts';

const FILE = `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: docs
spec:
  kubernetes:
    version: 1.36.3
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: cp-2, address: 10.0.0.12, role: control-plane }
    - { name: cp-3, address: 10.0.0.13, role: control-plane }
    - { name: w-1, address: 10.0.0.21, role: worker }
    - { name: w-2, address: 10.0.0.22, role: worker }
`;
const directory = mkdtempSync(join(tmpdir(), 'kw-operations-'));
afterAll(() => rmSync(directory, { recursive: true }));
const path = join(directory, 'cluster.yaml');
writeFileSync(path, FILE);
const loaded = await readClusterFile(path, new AbortController().signal);
const deployed = new SimWorld(loaded.cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** What the reader has done before the commands of a section. */
interface Situation {
  readonly file?: string;
  readonly happens?: (world: SimWorld) => unknown;
  /** Of each command. Default: all succeed. */
  readonly exitCodes?: readonly number[];
}

async function run(world: SimWorld, line: string) {
  const { exitCode, stdout, stderr } = await runOnBench([...line.split(' ').slice(1), '-f', path], {
    verbs: simulatedVerbs(world),
    isTerminal: true,
    agrees: true,
  });
  return { exitCode, printed: `${stderr}${stdout}`.replaceAll(path, 'cluster.yaml') };
}

const situations: Readonly<Record<string, Situation>> = {
  'add-node.md#add-a-node': {
    happens: ({ machines }) => machines.set(toHostId('w-4'), new SimMachine('w-4', '10.0.0.24')),
  },
  'remove-node.md#remove-a-node': {},
  'remove-node.md#remove-it-in-the-cluster-file': { file: FILE.replace(/.*w-2.*\n/, '') },
  'remove-node.md#remove-a-dead-node': { happens: (world) => world.machine('w-2').cut() },
  'remove-node.md#free-a-machine-that-is-back': {
    happens: async (world) => {
      world.machine('cp-2').cut();
      settleWorld(world);
      await run(world, 'kubewright node remove --dead cp-2');
      world.machine('cp-2').boot();
    },
  },
  'replace-node.md#change-the-address-role-or-name-of-a-node': {
    file: FILE.replace('10.0.0.11', '10.0.0.81'),
    happens: (world) => world.machine('cp-1').setAddresses('10.0.0.11', '10.0.0.81'),
  },
  'replace-node.md#move-a-node-with-one-command': {
    happens: (world) => world.machine('w-1').setAddresses('10.0.0.21', '10.0.0.91'),
  },
  'replace-node.md#change-a-role-or-a-name': {
    file: FILE.replace('10.0.0.21, role: worker', '10.0.0.21, role: control-plane').replace('w-2', 'db-1'),
    // The simulation finds the machine of a node by its name.
    happens: (world) => {
      world.machines.set(toHostId('db-1'), Object.assign(world.machine('w-2'), { name: 'db-1' }));
      world.machines.delete(toHostId('w-2'));
    },
  },
  'replace-node.md#replace-or-move-a-node': {
    happens: ({ machines }) => machines.set(toHostId('w-9'), new SimMachine('w-9', '10.0.0.39')),
  },
  'replace-node.md#reinstall-a-machine': { happens: (world) => world.machine('w-1').reinstall() },
  'recover.md#one-control-plane-is-down': {
    happens: (world) => world.machine('cp-2').cut(),
    exitCodes: [5, 0],
  },
  'settings.md#change-settings': { file: `${FILE}  kubelet:\n    config: { maxPods: 150 }\n` },
  'repair.md#find-and-undo-drift': {
    happens: (world) =>
      world.machine('w-1').write(KUBELET_CONFIG, `${world.machine('w-1').text(KUBELET_CONFIG)}maxPods: 20\n`),
  },
  'reboot.md#update-the-operating-system': {
    happens: (world) => {
      world.machine('w-1').write(MIRROR, 'curl 2');
      world.machine('w-2').write(MIRROR, 'curl 2\nlibc6 2');
    },
  },
  'upgrade.md#upgrade-the-cluster': { file: FILE.replace('1.36.3', '1.37.2') },
};

const blocksOf = (section: string, language: string): readonly string[] => blocksUnder(`docs/${section}`, language);

it.each(Object.entries(situations))(
  '%s: the commands work, and print what the page shows',
  async (section, { file = FILE, happens, exitCodes = [] }) => {
    const world = copyWorld(deployed, loaded.cluster);
    writeFileSync(path, file);
    await happens?.(world);
    settleWorld(world);
    let all = '';
    const commands = blocksOf(section, 'sh').flatMap((block) => block.trim().split('\n'));
    for (const [index, line] of commands.entries()) {
      const { exitCode, printed } = await run(world, line);
      expect(exitCode, `${line}\n${printed}`).toBe(exitCodes[index] ?? 0);
      all += printed;
    }
    const shown = blocksOf(section, 'text').flatMap((block) => block.split('...\n'));
    expect(shown).not.toEqual([]);
    for (const part of shown) expect(all).toContain(part);
    expect((await run(world, 'kubewright plan')).printed).toContain('nothing to do');
  },
);

it('rejects --dead for a node whose machine answers under a new name', async () => {
  const world = copyWorld(deployed, loaded.cluster);
  writeFileSync(path, FILE);
  await situations['replace-node.md#change-a-role-or-a-name']?.happens?.(world);
  const { exitCode, printed } = await run(world, 'kubewright node replace w-2 --with db-1=10.0.0.22 --dead');
  expect(printed).toContain('its machine answers, although --dead names it');
  expect(exitCode).toBe(5);
});

async function runFresh(line: string, happens?: (world: SimWorld) => unknown) {
  const world = copyWorld(deployed, loaded.cluster);
  writeFileSync(
    path,
    `${FILE.replace('22, role: worker', '22, pool: storage')}  pools: { storage: { role: worker } }\n`,
  );
  happens?.(world);
  return run(world, `kubewright ${line}`);
}

it.each([
  ['node reboot w1', 'did you mean w-1?'],
  ['node reboot w-3', 'use one of cp-1 to cp-3, w-1, w-2'],
  ['node reboot storage', 'for the nodes of that pool, write --pool storage'],
  ['node reboot all', 'for all nodes, write --all'],
  ['node drain w-1,w-2', 'separate the names with spaces'],
  ['node drain 10.0.0.21', 'write the name of the node with that address: w-1'],
  ['node drain --pool w-1', 'w-1 is a node. Name it without --pool'],
  ['node drain w-1 --dry-run --allow podloss=w-1', 'did you mean --allow pod-loss=w-1?'],
  [
    'node drain w-1 --allow all',
    'use one of blocked-drain, pod-loss, data-loss, webhook-outage, failed-change, unavailable, dead-package-source',
  ],
  ['node reboot w-1 --dry-run --allow pod-loss=w-9', 'its nodes are cp-1, cp-2, cp-3, w-1, w-2'],
  ['os update --allow dead-package-sorce', 'did you mean --allow dead-package-source?'],
  ['os update --all w-1', 'name nodes, or pools with --pool POOL, or use only --all'],
])('rejects %s with a hint', async (line, hint) =>
  expect(await runFresh(line)).toEqual({ exitCode: 2, printed: expect.stringContaining(`next: ${hint}\n`) }),
);

it.each([
  ['--all', '--all'],
  ['--verify', '--all'],
  ['--pool storage', '--pool storage'],
])('after os update %s --no-reboot, proposes to reboot the same nodes', async (flags, choice) => {
  const { printed } = await runFresh(`os update ${flags} --no-reboot`, (world) =>
    world.machine('w-2').write(MIRROR, 'libc6 2'),
  );
  expect(printed).toContain(`kubewright node reboot ${choice} --if-needed`);
});

it('keeps --timeout in the command that continues a run', async () => {
  const { printed } = await runFresh('node reboot w-1 --timeout 40', (world) => world.machine('w-1').cut());
  expect(printed).toContain('kubewright node reboot w-1 -f cluster.yaml --timeout 40');
});

it.each([
  ['blocked-drain', undefined],
  ['blocked-drain=w-1', undefined],
  ['blocked-drain=w-2', 'a run needs --allow blocked-drain=w-1'],
])('--dry-run with --allow %s asks only for the missing flags', async (allow, asked) => {
  const workloads = {
    nodes: [nodeJson('w-1'), nodeJson('w-2')],
    pods: [podJson('db-1', 'w-1')],
    budgets: [budgetJson('db', [1, 1])],
  };
  const { printed } = await runFresh(
    `node drain w-1 --dry-run --allow ${allow}`,
    (world) => (world.workloads = workloads),
  );
  expect(printed).toContain('cannot move: pod shop/db-1');
  expect(/a run needs.*/.exec(printed)?.[0]).toBe(asked);
});
