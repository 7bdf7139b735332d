import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { issue } from '../../../test/lab-support/company-ca.ts';
import type { Action } from '../../actions/action.ts';
import { MACHINE, type Effects } from '../../actions/effects.ts';
import type { MeansKind } from '../../actions/kind.ts';
import { kindOf } from '../../actions/kinds.ts';
import { registry } from '../../actions/registry.ts';
import { actionExamples } from '../../actions/testing/action-examples.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { OWN_CONFIG_MAP } from '../../facts/adoption/adoption-state.ts';
import { CLUSTER_CA, KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { keyDigestOf, RETIRED_CAS_ENTRY } from '../../facts/retired-cas.ts';
import { budgetJson, nodeJson, podJson, requesting } from '../../facts/workloads/testing/api-objects.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { collectTexts } from '../../plan/texts.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { NodeAccount } from '../../planners/board/node-account.ts';
import { means, type Draft, type Exemption } from '../../planners/board/step-types.ts';
import { withFields, withValue } from '../../planners/documents/yaml-edit.ts';
import { backupKeySlot } from '../../planners/planning/restoration.ts';
import { applyOn, never, planOn } from '../../sim/deployment.ts';
import { copyWorld } from '../../sim/grow-world.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { fileWith } from '../../sim/testing/small-file.ts';
import { parseConsent } from '../consents/consent-words.ts';
import { OF_RESTORE, type Harm } from '../consents/harms.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { guardPlan } from './guard-plan.ts';
import { annotation } from '../../actions/writes/script-writes.ts';
import { coreRef } from '../../facts/writes/api-write.ts';
import { named } from '../../actions/writes/write-parts.ts';

vi.setConfig({ testTimeout: 120_000 });

const file = fileWith();
const deployed = new SimWorld(file.cluster, new VirtualClock());
await applyOn(deployed, file);
const texts = collectTexts();

/** A kind that no guard knows by its name. */
const NEW = 'new-kind';
const harmless = { words: () => 'do something new', details: () => ({}), script: () => ({ shell: ':' }) };
afterEach(() => void Reflect.deleteProperty(registry, NEW));

function draftWith(effects: MeansKind<Action>['effects'], node: string): Draft {
  Object.assign(registry, { [NEW]: { ...harmless, effects } satisfies MeansKind<Action> });
  const actions = [means({ kind: NEW } as unknown as Action)];
  return { id: `${node}/new`, title: 'new', on: { hostId: toHostId(node) }, actions };
}

it('does not compile a kind without effects', () => {
  // @ts-expect-error -- the check of types fails if this line compiles.
  const kind: MeansKind<Action> = harmless;
  expect(Object.values(registry).filter((each) => !('effects' in each))).toEqual([]);
  expect(kind).not.toHaveProperty('effects');
});

/** A cluster in which each guard has something to protect. */
function delicate(): SimWorld {
  const world = copyWorld(deployed, file.cluster);
  world.workloads = {
    nodes: ['cp-1', 'w-1', 'w-2'].map((name) => nodeJson(name)),
    pods: [
      podJson('primary-1', 'w-1'),
      podJson('ssd-1', 'w-1', { spec: { nodeSelector: { disk: 'ssd' } } }),
      podJson('big-1', 'w-2', { spec: requesting({ memory: '2Gi' }) }),
      podJson('db-1', 'cp-1', { spec: requesting({ memory: '2Gi' }) }),
    ],
    budgets: [budgetJson('primary', [1, 1])],
  };
  const worker = world.machine('w-1');
  worker.write(KUBELET_CONFIG, withFields(worker.text(KUBELET_CONFIG), { allowedUnsafeSysctls: ['net.*'] })!);
  for (const machine of world.machines.values())
    machine.askNextStart = ({ units }) =>
      machine.name === 'w-2' && units.includes(NODE_SERVICES.containerd)
        ? `rejected-config|${NODE_SERVICES.containerd}|/etc/containerd/config.toml|no TOML\n`
        : '';
  const database = { sizeBytes: 1.5e9, usedBytes: 1.5e9, quotaBytes: 2 ** 31 };
  world.cluster!.members = world.cluster!.members.map((member) => ({ ...member, database }));
  world.secretsSize = 'size 1000000000';
  return world;
}

const world = delicate();
const { snapshot, plan: _plan, isJudged: _isJudged, ...rest } = await planOn(world, file);

async function refusalOf(draft: Draft, more: Partial<RunnablePlan> = {}, on = world): Promise<string | undefined> {
  const step = { ...draft, why: '', needs: [], provides: [], gates: [] };
  const plan = { desired: '', basis: [], steps: [step], texts: texts.all() } as unknown as RunnablePlan['plan'];
  const asking = { fleet: new SimOperator(on).fleet, signal: never(), onProgress: () => undefined };
  return on.clock.drive(guardPlan({ ...rest, snapshot, plan, ...more }, asking)).then(
    () => undefined,
    (error: Error & { code?: string }) => `${error.code}: ${error.message}`,
  );
}

type Case = readonly [node: string, effects: Effects<Action>];

const evicting = (node: string): Case => ['cp-1', { nodes: () => [{ does: 'evicts', node }] }];
const restarting = (node: string, unit: string): Case => [node, { restarts: () => [unit] }];
const tainting = (effect: string): Case => [
  'cp-1',
  { nodes: () => [{ does: 'taints', node: 'w-2', taints: [{ key: 'gpu', effect }] }] },
];
const generating = (node: string): Case => [node, { overwrites: () => [{ path: KUBELET_CONFIG }] }];

function editing(node: string, path: string, edit: (text: string) => string | undefined, more = {}): Case {
  const content = [texts.add(edit(world.machine(node).text(path))!)];
  return [node, { overwrites: () => [{ path, content }], ...more }];
}
const reserving = (memory: string): Case =>
  editing('w-2', KUBELET_CONFIG, (text) => withFields(text, { kubeReserved: { memory } }), {
    restarts: () => [NODE_SERVICES.kubelet],
  });
const ofServer = (edit: (text: string) => string | undefined): Case =>
  editing('cp-1', manifestPath('kube-apiserver'), edit);
const requestingMemory = (memory: string): Case =>
  ofServer(() =>
    JSON.stringify({
      metadata: { name: 'kube-apiserver', namespace: 'kube-system' },
      spec: { priority: 2_000_001_000, ...requesting({ memory }) },
    }),
  );
const running = (program: Parameters<typeof manifestPath>[0], tag: string): Case =>
  editing('cp-1', manifestPath(program), (text) =>
    withValue(text, 'spec.containers.0.image', `registry.k8s.io/${program}:${tag}`),
  );
/** The manifests of the simulation are JSON. */
const issuing = (words: string): Case => ofServer((text) => text.replace(/"--service-account-issuer=[^"]*"/, words));
const OTHER_ISSUER = '"--service-account-issuer=https://other.example.com"';

describe('a new kind that only declares its effect', () => {
  const ENDED = 'some pods would be ended on';
  it.each<readonly [string, Harm, string, Case, Case]>([
    ['evicts pods', 'pod-loss', 'cannot move away from w-1', evicting('w-1'), evicting('w-2')],
    [
      'restarts a kubelet',
      'pod-loss',
      `${ENDED} w-1`,
      restarting('w-1', NODE_SERVICES.kubelet),
      restarting('w-1', 'chrony.service'),
    ],
    ['reboots without a drain', 'pod-loss', `${ENDED} w-1`, restarting('w-1', MACHINE), restarting('cp-1', MACHINE)],
    ['reserves memory', 'pod-loss', `${ENDED} w-2`, reserving('3Gi'), reserving('1Gi')],
    ['enlarges a static pod', 'pod-loss', `${ENDED} cp-1`, requestingMemory('3Gi'), requestingMemory('1Gi')],
    ['sets a taint that ends pods', 'pod-loss', `${ENDED} w-2`, tainting('NoExecute'), tainting('NoSchedule')],
    ['lowers etcd', 'downgrade', 'rolls etcd back', running('etcd', '3.5.0-0'), running('etcd', '3.9.0-0')],
    [
      'lowers the scheduler',
      'downgrade',
      'rolls kube-scheduler back',
      running('kube-scheduler', 'v1.30.0'),
      running('kube-scheduler', 'v1.99.0'),
    ],
    ['generates a file', 'dropped-edits', 'drops flags or settings of w-1', generating('w-1'), generating('w-2')],
    [
      'replaces the issuer',
      'invalid-tokens',
      'would reject the tokens',
      issuing(OTHER_ISSUER),
      issuing(`${OTHER_ISSUER},$&`),
    ],
    [
      'writes all Secrets',
      'full-etcd',
      'etcd would reach its quota',
      ['cp-1', { rewritesSecrets: () => 'key-2' }],
      ['cp-1', {}],
    ],
    [
      'restarts containerd',
      'failing-starts',
      'w-2 would not work',
      restarting('w-2', NODE_SERVICES.containerd),
      restarting('w-1', NODE_SERVICES.containerd),
    ],
  ])('is refused if it %s, unless the plan intends %s', async (_what, harm, words, [node, effects], similar) => {
    expect(await refusalOf(draftWith(effects, node))).toMatch(new RegExp(`^refused: .*${words}`));
    expect(await refusalOf(draftWith(effects, node), { intends: [harm] })).toBeUndefined();
    expect(await refusalOf(draftWith(similar[1], similar[0]))).toBeUndefined();
  });

  it('is refused if the cluster rejects its write', async () => {
    const draft = draftWith({ writes: () => [annotation(named(coreRef('Node', 'w-1')), 'new', 'yes')] }, 'cp-1');
    const strict = delicate();
    strict.admission = () => 'failed calling webhook "nodes.example.com"';
    expect(await refusalOf(draft, {}, strict)).toContain('refused: the cluster rejects changes');
    expect(await refusalOf(draft, { intends: ['rejected-writes'] }, strict)).toBeUndefined();
    expect(await refusalOf(draft)).toBeUndefined();
  });

  it('needs its flag also in a command without a cluster file', async () => {
    const draft = draftWith({ restarts: () => [NODE_SERVICES.kubelet] }, 'w-1');
    const ofAudit = { desiredCluster: undefined } as unknown as Partial<RunnablePlan>;
    expect(await refusalOf(draft, ofAudit)).toContain(`${ENDED} w-1`);
    expect(await refusalOf(draft, { ...ofAudit, allowed: [parseConsent('pod-loss=w-1')] })).toBeUndefined();
  });

  it('takes no second worker out if the limit is one', () => {
    const board = new DraftBoard(snapshot);
    const rollout = [{ maxUnavailable: 1, isSet: true, workers: ['w-1', 'w-2'] }] as const;
    board.enforce(new NodeAccount({ cluster: { ...file.cluster, rollout }, snapshot }));
    const closing = (...nodes: readonly string[]): string => {
      const draft = draftWith({ nodes: () => nodes.map((node) => ({ does: 'closes', node })) }, 'cp-1');
      return board.addMeans({ ...draft, id: nodes.join() }).state;
    };
    expect([closing('w-1', 'w-2'), closing('w-1')]).toEqual(['refused', 'planned']);
  });

  it('is judged for the pods that an earlier step has moved', async () => {
    const moving = delicate();
    const nodes = ['cp-1', 'w-1'].map((name) => nodeJson(name));
    moving.workloads = { nodes, pods: [podJson('big-1', 'w-1', { spec: requesting({ memory: '2Gi' }) })] };
    const [node, grows] = requestingMemory('3Gi');
    const drain = means({ kind: 'node-drained', node: 'w-1' });
    const draft = draftWith(grows, node);
    expect(await refusalOf(draft, {}, moving)).toBeUndefined();
    expect(await refusalOf({ ...draft, actions: [drain, ...draft.actions] }, {}, moving)).toContain(`${ENDED} cp-1`);
  });

  it('trusts a retired CA only in a restore', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'kw-retired-'));
    const [retired, other] = ['retired', 'other'].map((name) => readFileSync(issue(folder, name).certificate));
    rmSync(folder, { recursive: true });
    const recorded = { [RETIRED_CAS_ENTRY]: keyDigestOf(new X509Certificate(retired!)) };
    if (snapshot.cluster.state !== 'known') throw new Error('the cluster does not answer');
    const seen = snapshot.cluster.value;
    const configMaps = { ...seen.configMaps, ...foreignObjects({ [OWN_CONFIG_MAP]: recorded }) };
    const slot = backupKeySlot('ca.crt');
    const bringing = (certificate: Uint8Array) => ({
      snapshot: { ...snapshot, cluster: known({ ...seen, configMaps }) },
      given: new Map([[slot.slot, certificate]]),
    });
    const draft = draftWith({ overwrites: () => [{ path: CLUSTER_CA, content: [slot] }] }, 'cp-1');
    const ofRestore = { ...draft, actions: [means({ kind: 'place-secret', path: CLUSTER_CA, slot })] };
    for (const each of [draft, ofRestore]) {
      expect(await refusalOf(each, bringing(retired!))).toMatch(/^refused: .*retired the key of CN=retired/);
      expect(await refusalOf(each, { ...bringing(retired!), intends: OF_RESTORE })).toBeUndefined();
      expect(await refusalOf(each, bringing(other!))).toBeUndefined();
    }
  });

  it.each([restarting('w-1', NODE_SERVICES.kubelet), restarting('w-1', MACHINE), generating('w-1')])(
    'must name the change that it brings to %s, or an exemption',
    (node, effects) => {
      const add = (draft: Partial<Draft>, exempt?: Exemption): string =>
        new DraftBoard(snapshot, exempt).addMeans({ ...draftWith(effects, node), ...draft }).state;
      const naming = (name: string) => ({ changes: [{ node: name, topic: 'kubelet', settings: [] } as const] });
      for (const draft of [{}, { changes: [] }, naming('w-2')]) expect(() => add(draft)).toThrow('must name');
      expect([
        add(naming(node)),
        add({ exempt: 'it is a cure' }),
        add({}, 'it is a cure'),
        add({ on: { hostId: toHostId('new-1') } }),
      ]).toEqual(['planned', 'planned', 'planned', 'planned']);
    },
  );

  it('restarts etcd only in its turn', () => {
    const board = new DraftBoard(snapshot);
    expect(() => board.addMeans(draftWith({ disrupts: () => ['etcd'] }, 'cp-1'))).toThrow('turn');
    expect(new DraftBoard(snapshot).addMeans(draftWith('none', 'cp-1')).state).toBe('planned');
  });
});

describe('the effects of existing kinds', () => {
  const refusalFor = (node: string, action: Action) =>
    refusalOf({ id: `${node}/step`, title: 'step', on: { hostId: toHostId(node) }, actions: [means(action)] });

  it('have the taints of the cluster file', async () => {
    const taints = [{ key: 'gpu', value: '', effect: 'NoExecute' }] as const;
    const action = { kind: 'node-settings', node: 'w-2', labels: {}, taints, dropLabels: [], dropTaints: [] } as const;
    expect(await refusalFor('cp-1', action)).toContain('some pods would be ended on w-2');
  });

  it('have a unit that os.files names without its type', async () => {
    const action = { kind: 'units-restarted', units: ['containerd'], ifRunning: [] } as const;
    expect(await refusalFor('w-2', action)).toContain('w-2 would not work');
    expect(kindOf(action).disrupts()).toEqual(['runtime']);
  });

  it("have the kubelet's restart for a component that is down", async () => {
    const action = actionExamples.find((each) => each.kind === 'component-settings')!;
    expect(await refusalFor('w-1', action)).toBeUndefined();
    expect(await refusalFor('w-1', { ...action, isDown: true })).toContain('some pods would be ended on w-1');
  });
});
