import { describe, expect, it, vi } from 'vitest';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { UNIT_PATH } from '../planners/files/runtime.ts';
import type { SimFault } from './repair-effects.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { known } from '../plan/fact.ts';

vi.setConfig({ testTimeout: 120_000 });

const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const ETCD = manifestPath('etcd');

function failing(names: readonly string[], fault: SimFault) {
  const ill = new DamagedCluster();
  for (const name of names) ill.fail(name, fault);
  return ill;
}

describe('a containerd that hangs', () => {
  const HUNG = { of: 'containerd.service', state: 'hung' } as const;

  it('is restarted', async () => {
    const ill = failing(['w-1'], { ...HUNG, curedBy: 'restart' });
    expect(await ill.causes()).toMatchObject([{ command: 'kubewright apply' }]);
    expect(await ill.apply()).toMatchObject({ exitCode: 0, done: ['w-1/repair'] });
  });

  it('is restarted while its Node is still Ready', async () => {
    const ill = new DamagedCluster();
    ill.faults.set('w-1', { ...HUNG, curedBy: 'restart' });
    expect(await ill.apply()).toMatchObject({ exitCode: 0, done: ['w-1/repair'] });
  });

  it('gets a rebuild as advice after the restart has failed', async () => {
    const ill = failing(['w-1'], { ...HUNG, curedBy: 'rebuild' });
    expect(await ill.apply()).toMatchObject({ exitCode: 4, next: 'kubewright apply --allow rebuild=w-1' });
    expect(ill.emptied).toEqual([]);
    expect(await ill.apply(['rebuild=w-1'])).toMatchObject({ exitCode: 0 });
  });

  it('is quoted if it runs without the plugins that need its database', async () => {
    const error = 'level=warning msg="failed to load plugin" error="invalid database" id=io.containerd.cri.v1.images';
    const ill = failing(['w-1'], { ...HUNG, error });
    const kubeletlog = 'E0104 "GenericPLEG: Unable to retrieve pods" err="unknown service runtime.v1.RuntimeService"';
    ill.answers = (node, sections) => (node === 'w-1' ? { ...sections, kubeletlog } : sections);
    expect(await ill.causes()).toMatchObject([
      { evidence: ['containerd of w-1 runs without its CRI plugin', 'containerd says: invalid database'] },
    ]);
  });

  it('gets no such advice if another node has the same fault, but the user can ask for one', async () => {
    const ill = failing(['w-1', 'w-2'], { ...HUNG, curedBy: 'rebuild' });
    expect((await ill.apply()).next).toContain('It also fails on w-2');
    await ill.apply(['rebuild=w-1']);
    expect(ill.emptied).toEqual(['w-1']);
  });
});

it('a containerd that has lost its images gets them, and no restart that would wait for pods in vain', async () => {
  const ill = new DamagedCluster();
  const machine = ill.world.machine('cp-2');
  const lost = known({});
  machine.facts = { ...machine.facts, images: lost };
  const error = '\nsandbox|msg="RunPodSandbox failed" error="failed to pull image \\"registry.k8s.io/pause:3.10.2\\""';
  ill.answers = (name, sections) =>
    name === 'cp-2' && machine.facts.images === lost
      ? { ...sections, processes: '', node: `${sections['node']}${error.repeat(2)}` }
      : sections;
  expect(await ill.causes()).toMatchObject([{ title: 'containerd runs, but starts no pod on cp-2' }]);
  expect((await ill.plan()).json.steps[0]!.id).toBe('cp-2/images');
});

describe('etcd that crashes on all control planes', () => {
  const crashing = (error: string, more: Partial<SimFault> = {}) =>
    failing(PLANES, { of: 'etcd', state: 'ending', error, ...more });

  it.each(['write /var/lib/etcd/member/snap/db: no space left on device', 'raft: heartbeat', 'invalid flag'])(
    'is only restarted, whatever it has logged: %s',
    async (error) => {
      const ill = crashing(error, { curedBy: 'restart' });
      expect((await ill.causes())[0]!.command).toBe('kubewright apply');
      const { exitCode, plans } = await ill.apply();
      expect(JSON.stringify(plans)).not.toContain('files-recreated');
      expect(exitCode).toBe(0);
    },
  );

  it('gets a restore as advice after the restart has failed', async () => {
    expect((await crashing('panic: bad page').apply()).next).toMatch(/^kubewright restore /);
  });

  it('gets no such advice if it is killed', async () => {
    const ill = crashing('raft: heartbeat');
    ill.answers = (_node, { node = '', ...rest }) => ({ ...rest, node: node.replace('|2|Error', '|137|OOMKilled') });
    expect((await ill.apply()).next).toContain('something kills etcd');
  });

  it('gets a manifest that has just changed again, but only with --allow', async () => {
    const ill = crashing('invalid flag', { curedBy: 'manifest' });
    const allow = `repair=${ill.world.name}`;
    expect((await ill.apply()).next).toContain(`kubewright apply --allow ${allow}`);
    expect(await ill.apply([allow])).toMatchObject({ exitCode: 0 });
  });
});

it('rolls an edited manifest back if the new one does not help', async () => {
  const ill = failing(['cp-2'], { of: 'etcd', state: 'ending', error: 'panic' });
  ill.answers = (_node, sections) => ({ ...sections, written: '900\n900' });
  const machine = ill.world.machine('cp-2');
  machine.write(ETCD, `${machine.text(ETCD)}\n# emergency\n`);
  const { plans, next } = await ill.apply(['repair=cp-2']);
  expect(JSON.stringify(plans[0])).toContain('files-recreated');
  expect(machine.text(ETCD)).toContain('# emergency');
  expect(next).toBe('kubewright apply --allow rebuild=cp-2');
});

describe('control planes that lack a file of containerd', () => {
  const CONFIG = '/etc/containerd/config.toml';

  function lacking(path: string, nodes = PLANES) {
    const ill = new DamagedCluster();
    for (const node of nodes) ill.world.machine(node).remove(path);
    return ill;
  }

  it.each(['containerd', 'containerd-shim-runc-v2'])('take turns, and restart nothing for %s', async (name) => {
    const { plan } = await lacking(`/usr/local/bin/${name}`).plan();
    expect(plan.steps.map(({ needs }) => needs[0]?.step)).toEqual([undefined, 'cp-1/repair', 'cp-2/repair']);
    expect(plan.steps[0]!.actions.at(-1)!.action).toMatchObject({ readers: [], failing: [] });
  });

  it.each([
    ['do not restart a containerd that has read its lost settings', false],
    ['restart one that has started without them', true],
  ])('%s', async (_what, hasStarted) => {
    const ill = lacking(CONFIG, ['cp-2']);
    if (hasStarted) ill.world.machine('cp-2').start('containerd.service');
    const { exitCode, done } = await ill.apply();
    expect([exitCode, done[0], done.length > 1]).toEqual([0, 'cp-2/repair', hasStarted]);
    expect((await ill.plan()).plan.steps).toEqual([]);
  });

  it('restart containerd only while etcd can spare the member', async () => {
    const ill = lacking(UNIT_PATH, ['cp-1', 'cp-2']);
    ill.world.machine('cp-3').cut();
    const { done, next, plans } = await ill.apply();
    expect([done, ill.world.violations, plans.flatMap(({ steps }) => steps)]).toEqual([[], [], []]);
    expect(next).toMatch(/^start cp-3/);
  });

  it('remove the member of a reinstalled one first, but only with its flag, and not while its old node reports', async () => {
    const ill = lacking(UNIT_PATH, ['cp-1']);
    ill.world.machine('cp-3').reinstall();
    const { json } = await ill.plan();
    expect([json.allow, json.steps.map(({ id }) => id)]).toEqual([
      ['reinstalled=cp-3'],
      ['cluster/save-etcd-before-removal', 'cp-3/leave-etcd', 'cp-1/repair'],
    ]);
    expect(await ill.apply()).toMatchObject({ done: [], next: 'kubewright apply --allow reinstalled=cp-3' });
    const clusterVia = ill.world.clusterVia.bind(ill.world);
    ill.world.clusterVia = (machine) => {
      const seen = clusterVia(machine);
      if (seen.state !== 'known') return seen;
      const { nodes } = seen.value;
      return known({
        ...seen.value,
        nodes: { ...nodes, 'cp-3': { ...nodes['cp-1']!, name: 'cp-3', internalIPs: nodes['cp-3']!.internalIPs } },
      });
    };
    expect((await ill.plan()).json.steps.filter(({ id }) => id.startsWith('cp-'))).toEqual([]);
  });

  it('come after a member that is down, which their restart would wait for', async () => {
    const ill = lacking(UNIT_PATH, ['cp-1']);
    ill.world.machine('cp-3').etcdMemberId = undefined;
    expect((await ill.causes()).map(({ node }) => node)).toEqual(['cp-3', 'cp-1']);
  });
});

it('replaces the old CA of one control plane, and not its good certificates', async () => {
  const ill = failing(['cp-2'], { of: 'etcd', state: 'ending', error: 'unknown authority' });
  const paths = ['crt', 'key'].map((end) => `/etc/kubernetes/pki/etcd/ca.${end}`);
  for (const path of paths) ill.world.machine('cp-2').write(path, 'the old CA');
  const unsigned = 'flaw|/etc/kubernetes/pki/etcd/peer.crt|unsigned';
  ill.answers = (name, each) => (name === 'cp-2' ? { ...each, node: `${unsigned}\n${each['node']}` } : each);
  const { plan, consentsNeeded } = await ill.plan();
  const actions = plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  expect(actions.filter(({ kind }) => kind === 'files-recreated')).toMatchObject([{ paths }]);
  expect(consentsNeeded).toEqual([{ code: 'repair', node: 'cp-2' }]);
});

describe('a control plane that serves another cluster', () => {
  const served = (uid: string, day: number, members: readonly string[]) => ({
    namespace: JSON.stringify({ metadata: { uid, creationTimestamp: `2026-01-0${day}T00:00:00Z` } }),
    peers: members.map((name) => `1|started|${name}|url`).join('\n'),
  });

  it.each([
    ['an empty one', served('b', 3, ['cp-1']), 'kubewright apply --allow rebuild=cp-1'],
    ['an empty one, from its cache', served('b', 3, PLANES), 'kubewright apply --allow rebuild=cp-1'],
    ['a restored one', served('a', 2, ['cp-1']), undefined],
    ['an older one', served('b', 1, ['cp-1']), undefined],
  ])('is the only cause: %s', async (_case, own, command) => {
    const ill = failing(['w-1'], { of: 'containerd.service', state: 'hung' });
    ill.answers = (name, sections) => ({ ...sections, ...(name === 'cp-1' ? own : served('a', 2, PLANES)) });
    const causes = await ill.causes();
    expect(causes.map((cause) => cause.command)).toEqual([command]);
    expect(causes[0]!.title).toContain('the control planes serve different clusters');
    expect(await ill.apply()).toMatchObject({ exitCode: 4, done: [] });
  });
});

describe('an etcd without a quorum', () => {
  it('gets no advice to recover while somebody may still have the data of a member', async () => {
    const ill = new DamagedCluster();
    for (const name of ['cp-2', 'cp-3']) ill.world.machine(name).etcdMemberId = undefined;
    ill.world.machine('cp-3').stop('kubelet.service');
    expect((await ill.causes()).map(({ node, command }) => [node, command])).toEqual([
      ['cp-3', undefined],
      ['cp-2', 'kubewright recover --allow recover=demo'],
    ]);
  });

  it.each([
    ['has long waited', '', [expect.stringMatching(/^start cp-2 and cp-3, or repair their network/)]],
    ['has just started', 'age|kubelet.service|5\n', []],
  ])('blames machines that are off, but not too early: the last member %s', async (_case, age, advice) => {
    const ill = new DamagedCluster();
    for (const name of ['cp-2', 'cp-3']) ill.world.machine(name).cut();
    ill.answers = (_node, sections) => ({ ...sections, node: `${age}${sections['node']}` });
    expect((await ill.causes()).map(({ fix }) => fix)).toEqual(advice);
  });
});
