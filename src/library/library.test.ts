import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stat } from 'node:fs/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { simulatedVerbs } from '../../test/docs/simulated-verbs.ts';
import { readClusterFile } from '../app/files/cluster-file.ts';
import { clusterStatus } from '../app/inspect/status.ts';
import type { FakeVerbs } from '../app/testing/fake-verbs.ts';
import { verbs as realVerbs, type Verbs } from '../app/verbs.ts';
import { eventSchema } from '../contract/event.ts';
import { planSchema } from '../contract/plan.ts';
import { reportJson } from '../contract/report.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { copyWorld } from '../sim/grow-world.ts';
import { judgeWorld } from '../sim/judge-world.ts';
import { SimWorld } from '../sim/sim-world.ts';
import type { ClusterDefinition, RunEvent } from './api.ts';
import { defineCluster, readCluster } from './clusters.ts';
import { apply, plan } from './deploy.ts';
import { status, verify } from './inspect.ts';
import { audit } from '../operations/audit/library/audit.ts';

vi.setConfig({ testTimeout: 120_000 });

const controlPlane = { name: 'cp-1', address: '10.0.0.11', role: 'control-plane' } as const;
const definitionOf = (...nodes: ClusterDefinition['spec']['nodes']): ClusterDefinition => ({
  apiVersion: 'kubewright.dev/v1alpha1',
  kind: 'Cluster',
  metadata: { name: 'demo' },
  spec: { kubernetes: { version: '1.36.3' }, nodes },
});
const cluster = await defineCluster(
  realVerbs,
  definitionOf(controlPlane, { name: 'w-1', address: '10.0.0.21', role: 'worker' }),
);
const { cluster: model } = await readClusterFile(cluster.path, undefined, { text: cluster.text });

/** Only these verbs exist, so no call can open a real connection. */
const on = (world: SimWorld, more: FakeVerbs = {}): Verbs => ({ ...simulatedVerbs(world), ...more }) as Verbs;
const bare = (): SimWorld => new SimWorld(model, new VirtualClock());

const deployed = bare();
const events: RunEvent[] = [];
const first = await apply(on(deployed), cluster, { onEvent: (event) => events.push(event) });

describe('a cluster', () => {
  const folder = mkdtempSync(join(tmpdir(), 'library-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is the same from a file and from an object', async () => {
    const path = join(folder, 'cluster.yaml');
    const defined = await defineCluster(realVerbs, definitionOf(controlPlane), { path });
    await expect(readCluster(realVerbs, path)).rejects.toMatchObject({ code: 'cluster-file-missing' });
    writeFileSync(path, defined.text);
    expect(await readCluster(realVerbs, path)).toEqual({ ...defined, name: 'demo', path });
  });

  it('gets all checks of a file', async () => {
    await expect(
      defineCluster(realVerbs, definitionOf(controlPlane, { ...controlPlane, name: 'cp-2' })),
    ).rejects.toMatchObject({ code: 'cluster-file-invalid', exitCode: 3 });
  });
});

describe('apply', () => {
  it('builds the cluster, and emits the events of the command', async () => {
    expect(first).toMatchObject({
      ok: true,
      result: 'succeeded',
      exitCode: 0,
      stepsRun: first.plan.steps.length,
      failures: [],
      skipped: [],
      verification: { ok: true },
    });
    expect(await judgeWorld(deployed, model)).toEqual([]);
    expect(events.map((event) => eventSchema.parse(event)).at(-1)).toMatchObject({
      type: 'run.finished',
      verification: { ok: true },
    });
    expect(await apply(on(deployed), cluster)).toMatchObject({ ok: true, stepsRun: 0, verification: undefined });
  });

  it('changes nothing if the program declines', async () => {
    const world = bare();
    expect(await apply(on(world), cluster, { confirm: async () => false })).toMatchObject({
      ok: false,
      result: 'declined',
      exitCode: 130,
    });
    expect(planSchema.parse((await plan(on(world), cluster)).plan).digest).toBe(first.plan.digest);
  });

  it('rejects steps that were not reviewed', async () => {
    const reviewed = { ...first.plan, steps: first.plan.steps.slice(1) };
    await expect(apply(on(bare()), cluster, { reviewed })).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('not the reviewed one') as string,
    });
  });

  it('removes a node only with the consent that the plan names', async () => {
    const world = copyWorld(deployed, model);
    const smaller = await defineCluster(realVerbs, definitionOf(controlPlane));
    const { allow } = (await plan(on(world), smaller)).plan;
    expect(allow).toEqual(['remove=w-1']);
    await expect(apply(on(world), smaller, { confirm: () => true })).rejects.toMatchObject({ code: 'refused' });
    expect(await apply(on(world), smaller, { allow })).toMatchObject({ ok: true });
    expect(Object.keys(world.cluster?.nodes ?? {})).toEqual(['cp-1']);
  });

  it('stops at its signal', async () => {
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => (type === 'step.started' ? stop.abort() : undefined);
    expect(await apply(on(bare()), cluster, { signal: stop.signal, onEvent })).toMatchObject({
      ok: false,
      result: 'cancelled',
    });
    await expect(plan(on(bare()), cluster, { signal: stop.signal })).rejects.toMatchObject({ code: 'interrupted' });
  });

  it("stops in order if a callback throws, and throws the program's error", async () => {
    const world = bare();
    const own = new Error('the log is full');
    const fail = (): never => {
      throw own;
    };
    await expect(apply(on(world), cluster, { confirm: fail })).rejects.toBe(own);
    await expect(
      apply(on(world), cluster, { onEvent: ({ type }) => (type === 'step.started' ? fail() : undefined) }),
    ).rejects.toBe(own);
    expect(world.cluster).toBeUndefined();
    expect(await apply(on(world), cluster)).toMatchObject({ ok: true });
  });

  it.each(['step.started', 'run.finished'])('throws the error of an async callback for %s', async (at) => {
    const own = new Error('the chat is down');
    const onEvent = async ({ type }: RunEvent): Promise<void> => {
      if (type !== at) return;
      await stat(tmpdir());
      throw own;
    };
    await expect(apply(on(bare()), cluster, { onEvent })).rejects.toBe(own);
  });

  it('stops at its signal while confirm has not answered', { timeout: 30_000 }, async () => {
    const [world, stop] = [bare(), new AbortController()];
    const confirm = (): Promise<boolean> => new Promise(() => stop.abort());
    await expect(apply(on(world), cluster, { signal: stop.signal, confirm })).rejects.toMatchObject({
      code: 'interrupted',
    });
    expect(world.cluster).toBeUndefined();
  });

  it.each([{ dryRun: true }, { reviewed: null }, { allow: 'remove=w-1' }, { confirm: false }, { confirm: () => 'no' }])(
    'changes nothing with %o from a program without types',
    async (options) => {
      const world = bare();
      await expect(apply(on(world), cluster, options as never)).rejects.toMatchObject({
        code: 'usage',
        message: expect.stringContaining(Object.keys(options).join()) as string,
      });
      expect(world.cluster).toBeUndefined();
    },
  );

  it.each(['other.yaml', Promise.resolve(cluster), definitionOf(controlPlane)])(
    'does not take cluster.yaml of the working directory for wrong argument %#',
    async (wrong) => {
      for (const run of [apply, audit])
        await expect(run(on(bare()), wrong as never)).rejects.toMatchObject({
          code: 'usage',
          hint: expect.stringContaining('readCluster') as string,
        });
    },
  );

  it.each([
    { allow: ['Swap On'] },
    { allow: ['swap-no'] },
    { source: 'bundle:' },
    { sudoPassword: '' },
    { reviewed: {} as never },
  ] as const)('rejects the option %j', async (options) => {
    await expect(apply(on(bare()), cluster, options)).rejects.toMatchObject({ code: 'usage' });
  });
});

it('status shows the nodes', async () => {
  const verbs = on(deployed, {
    status: async () => ({ clusterStatus: (request) => deployed.clock.drive(clusterStatus(request)) }),
  });
  expect((await status(verbs, cluster)).nodes.map(({ name }) => name)).toEqual(['cp-1', 'w-1']);
});

it('verify checks all machines of the cluster', async () => {
  const verifyCluster: Awaited<ReturnType<Verbs['verify']>>['verifyCluster'] = async ({ fleet }) =>
    reportJson(
      [],
      [...fleet.keys()].map((node) => ({ node, what: 'pods', why: 'simulated' })),
    );
  expect(
    (await verify(on(deployed, { verify: async () => ({ verifyCluster }) }), cluster)).unknown.map(({ node }) => node),
  ).toEqual(['cp-1', 'w-1']);
});

it.each([[[]], [[{ address: '-oProxyCommand=true' }]]])(
  'audit rejects the hosts %j before it connects',
  async (hosts) => {
    await expect(audit(on(deployed), { hosts })).rejects.toMatchObject({ code: 'usage' });
  },
);

it.each([
  { hosts: ['10.0.0.11'] },
  { hosts: [{ host: '10.0.0.11' }] },
  { hosts: '10.0.0.11' },
  { hosts: [{ address: '10.0.0.11', port: 2200 }] },
  { hosts: [{ address: '10.0.0.11' }], knownHosts: 'keys' },
])('audit rejects %j from a program without types', async (target) => {
  await expect(audit({} as Verbs, target as never)).rejects.toMatchObject({ code: 'usage' });
});

it.each(['prod/cluster.yaml', { file: 'prod/cluster.yaml' }])(
  'defineCluster rejects %j, which would leave the cluster without its lock',
  async (options) => {
    await expect(defineCluster(realVerbs, definitionOf(controlPlane), options as never)).rejects.toMatchObject({
      code: 'usage',
    });
  },
);
