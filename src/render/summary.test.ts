import { expect, it } from 'vitest';
import { planJson, type PlanStepJson } from '../contract/plan.ts';
import { paintFor } from './paint.ts';
import { renderSummary } from './summary.ts';

type Action = PlanStepJson['actions'][number];

const goal = (title: string, fields: Partial<Action> = {}): Action => ({
  kind: 'file',
  role: 'goal',
  title,
  ...fields,
});

function step(node: string | undefined, title: string, actions: readonly Action[] = [goal(title)]): PlanStepJson {
  return {
    id: `${node ?? 'cluster'}/${title}`,
    on: node === undefined ? { anyOf: 'control-planes' } : { lane: node },
    title,
    why: '',
    needs: [],
    effect: {},
    actions,
  };
}

function summaryOf(
  steps: readonly PlanStepJson[],
  view: { readonly members?: readonly string[]; readonly consents?: readonly string[] } = {},
): string {
  return renderSummary(planJson({ cluster: 'demo', desired: '', basis: [], steps, texts: {} }), {
    paint: paintFor(false),
    members: [],
    ...view,
  });
}

const workers = Array.from({ length: 50 }, (_, index) => `w-${index + 1}`);
const restart = goal('restart containerd.service', { kind: 'unit', restarts: 'containerd.service' });

it('says in a few lines what happens to which nodes of a new cluster, however many they are', () => {
  const all = ['cp-1', 'cp-2', 'cp-3', ...workers];
  const steps = [
    ...all.flatMap((node) => [
      step(node, 'prepare the machine', [goal('write /etc/demo.conf'), restart]),
      step(node, 'import images'),
    ]),
    step('cp-1', 'make a bootstrap token', [{ ...goal('make a token'), role: 'means' }]),
    step('cp-1', 'create the cluster'),
    step(undefined, 'install the pod network'),
    ...['cp-2', 'cp-3'].map((node) => step(node, 'join as a control plane')),
    ...workers.map((node) => step(node, 'join as a worker')),
    step(undefined, 'wait for the nodes and the add-ons', [goal('wait', { kind: 'nodes-ready' })]),
  ];
  expect(summaryOf(steps, { consents: ['--allow swap-on'] })).toMatchInlineSnapshot(`
    "cluster demo: 162 steps on 53 nodes
      cp-1 to cp-3, w-1 to w-50  prepare the machine; import images
      cp-1                       create the cluster
      the cluster                install the pod network
      cp-2, cp-3                 join as a control plane
      w-1 to w-50                join as a worker
      apply needs                --allow swap-on
    "
  `);
});

it('names the changes of nodes that serve already, and what restarts there', () => {
  const steps = [
    ...['cp-1', 'cp-2', 'w-1'].map((node) =>
      step(node, 'prepare the machine', [goal('write /etc/containerd/config.toml'), restart]),
    ),
    step('w-2', 'prepare the machine', [restart, goal('a'), goal('b'), goal('c')]),
    step('w-3', 'prepare the machine', [goal('write /etc/containerd/config.toml'), restart]),
  ];
  expect(summaryOf(steps, { members: ['cp-1', 'cp-2', 'w-1', 'w-2'] })).toMatchInlineSnapshot(`
    "cluster demo: 5 steps on 5 nodes
      cp-1, cp-2, w-1, w-3  prepare the machine
      w-2                   prepare the machine (4 changes)
      restarts              containerd.service on cp-1, cp-2, w-1, w-2
    "
  `);
});

it('is empty without steps, and hides none where all of them only serve others', () => {
  expect(summaryOf([])).toBe('');
  expect(summaryOf([step('cp-1', 'make a bootstrap token', [{ ...goal('x'), role: 'means' }])])).toContain(
    'make a bootstrap token',
  );
});

it('begins with the changes of a running cluster', () => {
  const plan = planJson({ cluster: 'demo', desired: '', basis: [], steps: [step(undefined, 'drain w-60')], texts: {} });
  const changes = [
    ...workers.map((node) => ({ change: 'joins', node, role: 'worker' }) as const),
    { change: 'leaves', node: 'w-60', role: 'worker' } as const,
    { change: 'setting' as const, field: 'spec.kubelet.config.maxPods', from: null, to: 200 },
    {
      change: 'setting' as const,
      field: 'spec.controlPlane.scheduler.extraArgs',
      from: ['a=1', 'v=2'],
      to: ['a=1', 'v=3'],
    },
  ];
  expect(renderSummary({ ...plan, changes }, { paint: paintFor(false), members: ['cp-1'] }).split('\n')).toEqual([
    'cluster demo: 1 step',
    '  joins        w-1 to w-50',
    '  leaves       w-60',
    '  setting      spec.kubelet.config.maxPods: not set -> 200',
    '  setting      spec.controlPlane.scheduler.extraArgs: v=2 -> v=3',
    '  the cluster  drain w-60',
    '',
  ]);
  expect(renderSummary({ ...plan, changes }, { paint: paintFor(false), members: [] })).not.toContain('joins');
});
