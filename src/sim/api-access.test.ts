import { beforeAll, describe, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { PKI_DIR, manifestPath, VIRTUAL_ADDRESS_UNIT } from '../facts/kubernetes-paths.ts';
import { KEEPALIVED_CONFIG } from '../facts/virtual-address.ts';
import { FILE_FOLDERS } from '../model/control-plane-files.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';

const TOKEN = 'hunter2';
const WEBHOOK =
  '{ clusters: [{ name: a, cluster: { server: "https://audit.example.com" } }], ' +
  `users: [{ name: a, user: { token: ${TOKEN} } }] }`;
const policy = (level: string): string => `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: ${level} }]\n`;
const SCHEDULER = 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n';
const NAMES = ['cp-1', 'cp-2', 'cp-3'];

const plain: ClusterEntry = { ...plainEntry, nodes: plainEntry.nodes.filter(({ role }) => role === 'control-plane') };
const files = { auditPolicy: policy('Metadata'), auditWebhook: WEBHOOK, scheduler: SCHEDULER };
const entry: ClusterEntry = { ...plain, endpoint: { virtualAddress: '10.0.0.100' }, files };
let deployed: SimWorld;
let first: Awaited<ReturnType<typeof apply>>;

async function apply(world: SimWorld, wanted: ClusterEntry) {
  const { planned, outcome, records } = await applyOn(world, loadedOf(clusterOf(wanted)));
  const order = records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
  return { plan: planned.plan, order, failed: outcome?.failed.map(({ step }) => step) ?? [] };
}

const stepsFor = async (world: SimWorld, wanted: ClusterEntry): Promise<readonly string[]> =>
  (await planOn(world, loadedOf(clusterOf(wanted)))).plan.steps.map(({ id }) => id);
const filesOn = (world: SimWorld, node: string): readonly string[] =>
  Object.values(FILE_FOLDERS).flatMap((folder) => world.machine(node).paths(folder));
const namesOn = (world: SimWorld, node: string): readonly string[] => {
  const { names = [], addresses = [] } = world.machine(node).facts.certificates[`${PKI_DIR}/apiserver.crt`] ?? {};
  return [...names, ...addresses];
};
const unitActions = ({ steps }: typeof first.plan, node: string) =>
  steps
    .find(({ id }) => id === `${node}/virtual-address`)
    ?.actions.flatMap(({ action }) => (action.kind === 'unit' ? [action.onChange] : []));

function running(as: ClusterEntry = entry): SimWorld {
  const world = copyWorld(deployed, clusterOf(as));
  world.deeds.push(...deployed.deeds);
  return world;
}

beforeAll(async () => {
  deployed = new SimWorld(clusterOf(entry), new VirtualClock());
  first = await apply(deployed, entry);
}, 120_000);

describe('a cluster with a virtual address and files', () => {
  it('is made by a plan that contains no secret', () => {
    expect(first.failed).toEqual([]);
    expect(JSON.stringify(first.plan)).not.toContain(TOKEN);
  });

  it('has both on every control plane, and nothing left to do', async () => {
    const priorities = NAMES.map((node) => /priority (\d+)/.exec(deployed.machine(node).text(KEEPALIVED_CONFIG))?.[1]);
    expect(priorities).toEqual(['250', '230', '210']);
    for (const node of NAMES) expect(filesOn(deployed, node)).toHaveLength(3);
    expect(await stepsFor(running(), entry)).toEqual([]);
  });

  it(
    'changes a file in turns, shows its difference, moves the address first, ' + 'and removes the old version',
    async () => {
      const [world, wanted] = [running(), { ...entry, files: { ...files, auditPolicy: policy('Request') } }];
      const { plan, failed } = await apply(world, wanted);
      expect(failed).toEqual([]);
      const actions =
        plan.steps.find(({ id }) => id === 'cp-1/kube-apiserver')?.actions.map(({ action }) => action) ?? [];
      expect(actions.slice(0, 5)).toMatchObject([
        { kind: 'address-handed-over' },
        { kind: 'attempt-noted' },
        { kind: 'file', replaces: policy('Metadata') },
        { kind: 'way-back-armed' },
        { kind: 'component-settings' },
      ]);
      for (const node of NAMES) expect(filesOn(world, node)).toHaveLength(3);
      expect(await stepsFor(world, wanted)).toEqual([]);
    },
  );

  it('stops at the first control plane if its API server rejects a file', async () => {
    const [world, wanted] = [running(), { ...entry, files: { ...files, auditPolicy: policy('Wrong') } }];
    const broken = clusterOf(wanted).wide.files?.find(({ key }) => key === 'auditPolicy')?.path ?? '';
    world.obstacleTo = (text) => (text.includes(broken) ? 'unknown level' : undefined);
    expect((await apply(world, wanted)).failed).toEqual(['cp-1/kube-apiserver']);
    for (const node of NAMES) expect(world.machine(node).text(manifestPath('kube-apiserver'))).not.toContain(broken);
    expect(NAMES.filter((node) => filesOn(world, node).includes(broken))).toEqual(['cp-1']);
    expect(await stepsFor(world, entry)).toEqual(['cp-1/old-files']);
  });

  it('writes a file again that somebody has changed, without a restart', async () => {
    const world = running();
    world.machine('cp-2').write(filesOn(world, 'cp-2')[0] ?? '', 'changed', { mode: '600' });
    expect(await stepsFor(world, entry)).toEqual(['cp-2/prepare']);
  });

  it('replaces a control plane so that no candidate is left without the messages of the holder', async () => {
    const next: NodeEntry = { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] };
    const wanted = { ...entry, nodes: [...entry.nodes.slice(1), next] };
    const world = running({ ...entry, nodes: [...entry.nodes, next] });
    const { plan, order, failed } = await apply(world, wanted);
    expect(failed).toEqual([]);
    expect(unitActions(plan, 'cp-2')).toEqual(['reload']);
    const told = order.filter((id) => /\/(virtual-address|retire)$/.test(id));
    expect(told).toEqual([...['cp-1', 'cp-2', 'cp-3', 'cp-4'].map((node) => `${node}/virtual-address`), 'cp-1/retire']);
    expect(filesOn(world, 'cp-4')).toHaveLength(3);
  });

  it('gives both up, and gets them again', async () => {
    const world = running();
    expect((await apply(world, plain)).failed).toEqual([]);
    for (const node of NAMES)
      expect([filesOn(world, node), world.machine(node).facts.units[VIRTUAL_ADDRESS_UNIT]?.active]).toEqual([
        [],
        'inactive',
      ]);
    expect(world.machine('cp-1').text(manifestPath('kube-scheduler'))).not.toContain(FILE_FOLDERS.scheduler);
    const { order, failed } = await apply(world, entry);
    expect(failed).toEqual([]);
    for (const earlier of ['cp-1/address-free', 'cp-3/serving-certificate'])
      expect(order.slice(0, order.indexOf('cp-1/virtual-address'))).toContain(earlier);
    expect(await stepsFor(world, entry)).toEqual([]);
  });
});

describe('the address for people', () => {
  it('serves at a new virtual address before the old one leaves keepalived and the certificates', async () => {
    const [world, wanted] = [running(), { ...entry, endpoint: { virtualAddress: '10.0.0.101' } }];
    const states = new Set<string>();
    const serves = (address: string): boolean =>
      NAMES.every(
        (node) =>
          world.machine(node).text(KEEPALIVED_CONFIG).includes(address) && namesOn(world, node).includes(address),
      );
    world.onMoment = () => void states.add(['10.0.0.100', '10.0.0.101'].filter(serves).join(' '));
    const { plan, failed } = await apply(world, wanted);
    expect(failed).toEqual([]);
    expect([...states]).toEqual(['10.0.0.100', '10.0.0.100 10.0.0.101', '10.0.0.101']);
    for (const node of NAMES) {
      expect(unitActions(plan, node)).toEqual(['reload']);
      expect(namesOn(world, node).filter((name) => name.startsWith('10.0.0.10'))).toEqual(['10.0.0.101']);
    }
    expect(await stepsFor(world, wanted)).toEqual([]);
  });

  it.each(['c.example.com', undefined])(
    'leaves no name of a failed run in the certificates, if the next file has %s',
    async (external) => {
      const world = running();
      const own = NAMES.map((node) => namesOn(world, node));
      const between = {
        ...entry,
        endpoint: { ...entry.endpoint, external: 'b.example.com' },
        files: { ...files, auditPolicy: policy('Wrong') },
      };
      const broken = clusterOf(between).wide.files?.find(({ key }) => key === 'auditPolicy')?.path ?? '';
      world.obstacleTo = (text) => (text.includes(broken) ? 'unknown level' : undefined);
      expect((await apply(world, between)).failed).toEqual(['cp-1/kube-apiserver']);
      expect(namesOn(world, 'cp-1')).toContain('b.example.com');
      const wanted = { ...entry, endpoint: { ...entry.endpoint, external } };
      expect((await apply(world, wanted)).failed).toEqual([]);
      expect(NAMES.map((node) => namesOn(world, node).toSorted())).toEqual(
        own.map((names) => names.concat(external ?? []).toSorted()),
      );
      expect(await stepsFor(world, wanted)).toEqual([]);
    },
  );

  it('can be an external one, which comes, changes and goes without a restart', async () => {
    const world = running();
    const own = NAMES.map((node) => namesOn(world, node));
    const changes = [
      ['k8s.example.com:443', ['k8s.example.com']],
      ['203.0.113.7', ['203.0.113.7']],
      ['[2001:db8:0:0::5]:443', ['2001:db8::5']],
      [undefined, []],
    ] as const;
    for (const [external, added] of changes) {
      const wanted = { ...entry, endpoint: { ...entry.endpoint, external } };
      const { plan, failed } = await apply(world, wanted);
      expect([failed, plan.steps.flatMap(({ takesDown }) => takesDown ?? [])]).toEqual([[], []]);
      expect(NAMES.map((node) => namesOn(world, node).toSorted())).toEqual(
        own.map((names) => [...names, ...added].toSorted()),
      );
      expect(await stepsFor(world, wanted)).toEqual([]);
    }
  });
});
