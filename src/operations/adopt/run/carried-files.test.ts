import { expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { BASE_SPEC } from '../../../adoptable/facts/survey.ts';
import { CONTAINERD_CONFIG } from '../../../facts/machine/runtime-config.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import {
  adopted,
  checkOn,
  completedFile,
  edited,
  fileOf,
  finishOn,
  foreign,
  layoutOf,
  nodeEntry,
  NODES,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';

vi.setConfig({ testTimeout: 300_000 });

const DROP_IN = '/etc/systemd/system/kubelet.service.d/30-own.conf';
const FILES = { [DROP_IN]: '[Service]\nLimitNOFILE=4711\n', [BASE_SPEC]: '{"process": {"rlimits": []}}' };
const ALL = ['cp-1', 'cp-2', 'cp-3', 'w-1'];

function withFiles(names: readonly string[], files = FILES, mode = '644'): SimWorld {
  const world = foreign('kubespray');
  for (const machine of names.map((name) => world.machine(name))) {
    for (const [path, text] of Object.entries(files)) machine.write(path, text, { mode });
    machine.write(CONTAINERD_CONFIG, `${machine.text(CONTAINERD_CONFIG)}base_runtime_spec = '${BASE_SPEC}'\n`);
  }
  return world;
}

const textsOn = (world: SimWorld, name: string): object =>
  Object.fromEntries(Object.keys(FILES).map((path) => [path, world.machine(name).text(path)]));

it('a node that joins later gets the files that all nodes have, and --undo leaves them', async () => {
  const before = withFiles(ALL);
  const layout = layoutOf(before);
  const completed = await completedFile(before);
  expect((await completedFile(before, completed)).text).toBe(completed.text);
  expect(await adopted(before, completed)).toEqual([]);
  const undone = copyWorld(before, completed.cluster);
  expect(await run(undoOn, undone, completed)).toEqual([]);
  expect([layoutOf(undone), textsOn(undone, 'w-1')]).toEqual([layout, FILES]);
  expect(await run(finishOn, before, completed)).toEqual([]);

  const grown = await edited(completed, (file) => file.addIn(['spec', 'nodes'], nodeEntry('w-2', 22)));
  const world = copyWorld(before, grown.cluster);
  expect(await run(applyOn, world, grown)).toEqual([]);
  expect(textsOn(world, 'w-2')).toEqual(FILES);
  expect(world.machine('w-2').text('/etc/containerd/conf.d/10-kubewright.toml')).toContain(BASE_SPEC);
  expect((await planOn(world, grown)).plan.steps).toEqual([]);
});

it('the files of a pool, and the setting that names one of them, reach only that pool', async () => {
  const nodes = [...NODES.slice(0, 3), { ...NODES[3], pool: 'big' }];
  const { text } = await completedFile(withFiles(['w-1']), await fileOf({ pools: { big: {} }, nodes }));
  const { pools, ...others } = (parse(text) as { spec: { pools: object } }).spec;
  const files = { [DROP_IN]: { content: FILES[DROP_IN] }, [BASE_SPEC]: { content: FILES[BASE_SPEC] } };
  expect(pools).toEqual({
    big: { os: { files }, containerd: { config: expect.stringContaining(BASE_SPEC) as unknown } },
  });
  expect(JSON.stringify(others)).not.toMatch(/cri-base|30-own/);
});

it.each([
  ['differs between the nodes', ['w-1'], '#', '644'],
  ['has the name or the address of a node', ALL, '# CP-2.example', '644'],
  ['has the name or the address of a node', ALL, 'IPAddressAllow=10.0.0.21/32', '644'],
  ['may have a credential', ALL, 'Environment=HTTPS_PROXY=http://ops:4711@proxy:3128', '644'],
  ['may have a credential', ALL, 'Environment=API_TOKEN=4711', '644'],
  ['is private', ALL, '#', '600'],
])('reports a file that %s (%#)', async (why, names, text, mode) => {
  const { report, loaded } = await checkOn(withFiles(names, { [DROP_IN]: text, [BASE_SPEC]: text }, mode));
  const lines = report.findings.flatMap(({ evidence }) => evidence);
  expect(lines.filter((line) => line.includes(why))).toEqual(
    [DROP_IN, BASE_SPEC].map((path) => expect.stringContaining(`${path}. Nodes that join later do not`) as unknown),
  );
  expect(lines.join()).toContain(`${BASE_SPEC} has no effect`);
  expect(loaded!.text).not.toMatch(/cri-base|30-own|4711/);
});

it('rejects a drop-in in the cluster file that the nodes do not have', async () => {
  const given = await fileOf({ os: { files: { [DROP_IN]: { content: '#' } } } });
  expect(await reasonsAgainst(foreign('kubespray'), given)).toMatch(/^adopt-file .*30-own\.conf/);
});
