import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseConsent } from '../app/consents/consent-words.ts';
import { PREVIEW, type Purpose } from '../app/consents/consents.ts';
import { topicIn } from '../facts/testing/topic-in.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import type { PlannedCluster } from '../app/deploy/plan-context.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { FileHealth } from '../facts/damage/flaws.ts';
import { kubeadmFilesOf } from '../facts/damage/kubeadm-files.ts';
import { printFileHealth } from '../facts/testing/damage-answers.ts';
import { encoded } from '../facts/testing/recorded-answers.ts';
import type { Host } from '../hosts/host.ts';
import { objectName } from '../model/part-lists.ts';
import { wantedOf } from '../planners/repair/wanted-objects.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import type { Damage, DamageInput } from '../rules/damage/damage.ts';
import { findDamage } from '../rules/damage/find-damage.ts';
import { expectedOf } from '../rules/verify/expected-cluster.ts';
import { applyOn, loadedOf, madeFor, never } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { makeCompany, type Issued } from '../../test/lab-support/company-ca.ts';
import { CA_CHAIN } from '../model/ca-chain.ts';
import { sha256 } from '../util/sha256.ts';

vi.setConfig({ testTimeout: 120_000 });
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** What a machine answers beyond the simulation, which has no logs and no contents of keys. */
interface Illness extends Partial<FileHealth> {
  /** Sections of its inspection. */
  readonly inspection?: Readonly<Record<string, string>>;
  readonly stops?: string;
  readonly loses?: string;
}

const PODS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const working = (...names: readonly string[]): string =>
  names.map((name) => `works|${name}\nage|${name}|900`).join('\n');
const nodeWith = (lines: string): string => `${working('containerd.service')}\n${lines}\nnow|1000`;
const WORKS = nodeWith(working('kubelet.service', ...PODS));
const NO_DATA: Illness = { stops: 'kubelet.service', inspection: { node: WORKS, log: 'none' } };
const kubeletEnds = (error: string): Illness => ({
  stops: 'kubelet.service',
  inspection: {
    node: nodeWith(`error|kubelet.service|${error}`),
    services: 'Id=kubelet.service\nLoadState=loaded\nActiveState=activating\nSubState=auto-restart',
  },
});
const running = (...allowed: readonly string[]): Purpose => ({
  kind: 'run',
  consents: { allowed: allowed.map(parseConsent) },
});

async function planWith(
  ill: Readonly<Record<string, Illness>>,
  purpose: Purpose = running(),
  world = copyWorld(deployed, cluster),
  file = loaded,
): Promise<PlannedCluster & { readonly examined: readonly string[]; readonly said: readonly string[] }> {
  for (const [name, { stops }] of Object.entries(ill)) if (stops !== undefined) world.machine(name).stop(stops);
  for (const [name, { loses }] of Object.entries(ill)) if (loses !== undefined) world.machine(name).remove(loses);
  settleWorld(world);
  const [examined, said] = [[] as string[], [] as string[]];
  const answering = (name: string, host: Host): Host => ({
    ...host,
    read: async (script, options) => {
      const { inspection = { node: WORKS }, marks = [], ...health } = ill[name] ?? {};
      if (topicIn(options).id === 'inspection') return (examined.push(name), encoded(inspection));
      const more = encoded({ filehealth: printFileHealth({ ...health, marks: ['installed', ...marks] }) });
      const answer = await host.read(script, options);
      return answer.startsWith('{') ? JSON.stringify({ ...JSON.parse(answer), ...JSON.parse(more) }) : answer;
    },
  });
  const fleet = new Map([...new SimOperator(world).fleet].map(([name, host]) => [name, answering(name, host)]));
  const context = { fleet, signal: never(), onProgress: (line: string) => void said.push(line), purpose };
  return { ...(await world.clock.drive(planWithArtifacts(file, madeFor, context))), examined, said };
}

const idsOf = ({ json }: PlannedCluster): readonly string[] => json.steps.map(({ id }) => id);

it('asks no node of a healthy cluster why it fails', async () => {
  const planned = await planWith({});
  expect({ examined: planned.examined, steps: idsOf(planned), faults: planned.json.faults }).toEqual({
    examined: [],
    steps: [],
    faults: undefined,
  });
});

describe.each([
  ['cp-2', 'control-plane'],
  ['w-1', 'worker'],
] as const)('an empty file on %s', (node, role) => {
  it.each(kubeadmFilesOf(role).map(({ path }) => path))('%s: only that node changes', async (path) => {
    const { json, examined } = await planWith({ [node]: { flaws: { [path]: 'empty' } } });
    expect(json).toMatchObject({ isRepair: true, faults: [{ node, evidence: [`${path} is empty`] }] });
    expect(examined).toEqual([node]);
    const elsewhere = json.steps.filter(({ on }) => !('lane' in on) || on.lane !== node);
    const kinds = elsewhere.flatMap(({ actions }) => actions.map(({ kind }) => kind));
    expect(kinds.filter((kind) => !['read-files', 'kubelet-signature'].includes(kind))).toEqual([]);
    expect(JSON.stringify(json.steps)).toContain(path);
    expect(JSON.stringify(json.steps)).not.toMatch(/phase certs (all|ca|sa|etcd-ca|front-proxy-ca)\b/);
  });
});

describe('a key that all control planes share', () => {
  const flaws = { '/etc/kubernetes/pki/sa.key': 'empty' } as const;

  it.each<readonly [string, Readonly<Record<string, Illness>>, RegExp]>([
    ['all have lost it', { 'cp-1': { flaws }, 'cp-2': { flaws }, 'cp-3': { flaws } }, /never generates it/],
    ['a rotation is unfinished', { 'cp-1': { marks: ['rotation'] }, 'cp-2': { flaws } }, /CAs are being replaced/],
  ])('is left to a person if %s', async (_case, ill, advice) => {
    const planned = await planWith(ill);
    expect(idsOf(planned)).toEqual([]);
    expect(planned.refused.map(({ id }) => id)).toContain('cp-2/repair');
    expect(planned.json.faults?.[0]).toMatchObject({ fix: expect.stringMatching(advice) as string });
    expect(planned.json.faults?.[0]?.command).toBeUndefined();
  });
});

it('installs a damaged program again', async () => {
  const { json } = await planWith({ 'w-1': { ownFlaws: { '/usr/local/bin/runc': 'unreadable' } } });
  expect(json.steps.flatMap(({ actions }) => actions.map(({ kind }) => kind))).toEqual(['program', 'node-started']);
});

it("writes a lost chain before the node starts, and not that of the file's next intermediate", async () => {
  const { folder, first, next } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fileWith = ({ chain, key }: Issued) =>
    loadedOf({
      ...cluster,
      wide: { ...cluster.wide, companyCa: { chain: readFileSync(chain, 'utf8') } },
      caKey: { from: 'file', path: key },
    });
  const world = new SimWorld(cluster, new VirtualClock());
  await applyOn(world, fileWith(first));
  const chain = readFileSync(first.chain, 'utf8');
  const lost = { flaws: { '/etc/kubernetes/pki/ca.crt': 'empty' }, ownFlaws: { [CA_CHAIN]: 'missing' } } as const;
  const ill = { 'cp-1': { ...lost, loses: CA_CHAIN, written: [sha256(chain).slice(0, 12)] } };
  const { plan } = await planWith(ill, running(), world, fileWith(next));
  const { actions } = plan.steps.find(({ id }) => id === 'cp-1/repair')!;
  expect(actions.map(({ action }) => action)).toContainEqual(
    expect.objectContaining({ path: CA_CHAIN, content: [{ text: sha256(chain) }] }),
  );
});

it('writes a lost hosts file again, also for the pods that have copied it', async () => {
  const { plan } = await planWith({ 'w-1': { loses: '/etc/hosts' } });
  expect(plan.steps.flatMap(({ actions }) => actions.map(({ action }) => action))).toMatchObject([
    { kind: 'file', path: '/etc/hosts' },
    { kind: 'node-started', hasNewHosts: true },
  ]);
});

describe('a member of etcd without data', () => {
  it('is no match with the cluster file, and needs --allow', async () => {
    const planned = await planWith({ 'cp-2': NO_DATA });
    expect(idsOf(planned)).toEqual([]);
    expect(planned.refused.filter(({ isImplied }) => !isImplied)).toMatchObject([{ id: 'cp-2/repair' }]);
    expect(planned.json.faults).toMatchObject([{ node: 'cp-2', command: 'kubewright apply --allow rebuild=cp-2' }]);
  });

  it('leaves etcd before its data moves', async () => {
    const { json } = await planWith({ 'cp-2': NO_DATA }, running('rebuild=cp-2'));
    expect(json.steps).toMatchObject([
      { id: 'cp-2/remove-member' },
      { id: 'cp-2/rebuild', needs: [{ step: 'cp-2/remove-member' }] },
    ]);
  });

  it('is shown by plan, with the flag that it needs', async () => {
    expect((await planWith({ 'cp-2': NO_DATA }, PREVIEW)).consentsNeeded).toEqual([{ code: 'rebuild', node: 'cp-2' }]);
  });

  it.each([
    [['cp-1', 'cp-2'], /^kubewright recover --allow recover=/],
    [['cp-1', 'cp-2', 'cp-3'], /^kubewright restore cp-\d:etcd-new --allow restore=/],
  ])('is not rebuilt without a quorum: %j', async (names, command) => {
    const snapshots =
      '/var/lib/kubewright/snapshots/etcd-old.db 9 400\n/var/lib/kubewright/snapshots/etcd-new.db 9 500';
    const ill = Object.fromEntries(
      names.map((name) => [name, { ...NO_DATA, inspection: { ...NO_DATA.inspection, snapshots } }]),
    );
    await expect(planWith(ill, running('rebuild=cp-2'))).rejects.toMatchObject({
      code: 'cluster-unreachable',
      command: expect.stringMatching(command) as string,
    });
  });
});

it('believes no worker about snapshots, leases or rotations', async () => {
  const inspection = { node: WORKS, 'lease.kube-scheduler': 'stale|x', login: '403', bindings: 'a\nb' };
  const { json } = await planWith({
    'cp-2': { flaws: { '/etc/kubernetes/pki/sa.key': 'empty' } },
    'w-1': { marks: ['rotation'], stops: 'kubelet.service', inspection },
  });
  expect(json.faults?.map(({ node }) => node)).toEqual(['w-1', 'cp-2']);
  expect(json.steps.map(({ id }) => id)).toContain('cp-2/repair');
});

it.each([
  [[], true],
  [['NOSPACE'], false],
] as const)('with the alarms %j of etcd, a stale lease is a fault of its own: %s', async (alarms, isFault) => {
  const world = copyWorld(deployed, cluster);
  world.cluster!.members = world.cluster!.members.map((member) => ({ ...member, alarms }));
  const inspection = { node: WORKS, 'lease.kube-scheduler': 'stale|x' };
  const ill = { 'cp-2': { flaws: { '/etc/kubernetes/admin.conf': 'empty' }, inspection } } as const;
  const { json } = await planWith(ill, PREVIEW, world);
  expect(json.faults?.some(({ title }) => title === 'kube-scheduler has no leader')).toBe(isFault);
});

it('judges nothing during an adoption', async () => {
  const { json } = await planWith({
    'cp-1': { marks: ['adoption'], flaws: { '/etc/kubernetes/admin.conf': 'empty' } },
  });
  expect(json.faults).toBeUndefined();
});

describe('a kubelet that is crash-looping', () => {
  it('is quoted, and restarted first', async () => {
    const planned = await planWith({ 'w-1': kubeletEnds('could not restore state from checkpoint') });
    expect(idsOf(planned)).toEqual(['w-1/repair']);
    expect(planned.json.faults).toMatchObject([
      {
        title: 'kubelet is crash-looping on w-1',
        evidence: expect.arrayContaining(['kubelet says: could not restore state from checkpoint']) as unknown,
        command: 'kubewright apply',
      },
    ]);
  });

  it('is not restarted in vain if it cannot read a checkpoint', async () => {
    const error = 'failed to get checkpoint dra_manager_state: unexpected end of JSON input';
    const { json } = await planWith({ 'w-1': kubeletEnds(error) });
    expect(json.faults).toMatchObject([{ command: 'kubewright apply --allow rebuild=w-1' }]);
  });

  it('gets a quote of limited length, without secrets', async () => {
    const { json } = await planWith({ 'w-1': kubeletEnds(`token abcdef.0123456789abcdef ${'x'.repeat(5000)}`) });
    const quote = json.faults?.[0]?.evidence.at(-1) ?? '';
    expect(quote).toMatch(/^kubelet says: token .*redacted/);
    expect(quote.length).toBeLessThan(700);
  });
});

it.each([
  [1, undefined],
  [2, 'containerd runs, but starts no pod on w-1'],
])('blames containerd only if it has failed to create a sandbox twice (%i)', async (times, title) => {
  const error = 'sandbox|level=error msg="RunPodSandbox for kube-proxy-x failed, error" error="missing parent"\n';
  const node = nodeWith(`${error.repeat(times)}${working('kubelet.service')}`);
  // The stopped proxy only makes the node a suspect.
  const world = Object.assign(copyWorld(deployed, cluster), { isReady: () => true });
  const ill = { 'w-1': { stops: 'kubewright-api-proxy.service', inspection: { node } } };
  const { json } = await planWith(ill, running(), world);
  const advice = {
    title,
    command: 'kubewright apply',
    evidence: ['containerd says: missing parent'],
  };
  const faults = [expect.objectContaining(advice)];
  expect(json.faults).toEqual(title && faults);
});

it('rebuilds no healthy node', async () => {
  const planned = await planWith({}, running('rebuild=cp-2'));
  expect(idsOf(planned)).toEqual([]);
  expect(planned.said).toContainEqual(expect.stringContaining('--allow rebuild=cp-2 has no effect'));
});

describe('objects', async () => {
  const { snapshot } = await planWith({});
  const wanted = wantedOf(cluster, snapshot, madeFor(cluster.wide.kubernetesVersion).release);
  const facts = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined!;
  const live = Object.fromEntries(wanted.objects.map(({ ref, document }) => [objectName(ref), document]));
  const configMaps: Record<string, Record<string, string>> = { ...facts.configMaps };
  for (const { configMap, key, text } of wanted.entries)
    configMaps[configMap] = { ...configMaps[configMap], [key]: text };
  const damageWith = (objects: object, more: object = {}): readonly Damage[] => {
    const value = { ...facts, configMaps, kubeadmObjects: { ...live, ...objects }, servedServices: [], ...more };
    const seen = { ...snapshot, cluster: { state: 'known', value } } as unknown as DamageInput['snapshot'];
    const rest = { expected: expectedOf(cluster), inspections: new Map(), hashes: [], nowMs: 0 };
    return findDamage({ ...wanted, ...rest, snapshot: seen });
  };

  it('has none that is damaged at first', () => expect(damageWith({})).toEqual([]));

  it.each(wanted.objects.filter(({ isPartial }) => !isPartial).map(({ ref }) => objectName(ref)))(
    'finds that %s is missing',
    (name) => {
      expect(damageWith({ [name]: null })).toMatchObject([{ cure: { by: 'objects', objects: [{ fields: [] }] } }]);
    },
  );

  it.each(wanted.entries.map(({ configMap, key }) => [configMap, key]))(
    'finds that %s has an empty %s',
    (name, key) => {
      const emptied = { ...configMaps, [name]: { ...configMaps[name], [key]: '' } };
      expect(damageWith({}, { configMaps: emptied })).toMatchObject([{ code: 'object-damaged' }]);
    },
  );

  it('puts back a selector only if its service has no endpoints', () => {
    const service = live['service/kube-dns'] as { readonly spec: object };
    const edited = { 'service/kube-dns': { ...service, spec: { ...service.spec, selector: { 'k8s-app': 'dnz' } } } };
    expect(damageWith(edited)).toMatchObject([{ cure: { objects: [{ fields: [{ path: ['spec', 'selector'] }] }] } }]);
    expect(damageWith(edited, { servedServices: ['kube-dns'] })).toEqual([]);
  });

  it('wants no object from a cluster file that has another range', () => {
    const network = { ...cluster.wide.network, podCIDR: '10.200.0.0/16' };
    const edited = { ...cluster, wide: { ...cluster.wide, network } } as typeof cluster;
    expect(wantedOf(edited, snapshot, madeFor(cluster.wide.kubernetesVersion).release)).toMatchObject({
      objects: [],
      entries: [],
    });
  });

  it('wants no token, and no anonymous access', () => {
    expect(JSON.stringify(wanted.objects)).not.toMatch(/system:anonymous|"kind":"Secret"|cluster-admin/);
  });
});
