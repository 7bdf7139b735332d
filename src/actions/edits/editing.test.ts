import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { KEPT_SETTINGS_NAME } from '../../facts/kept-settings.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { CONTROL_PLANE_TAINT } from '../../facts/schedulable.ts';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import { known, unknown } from '../../plan/fact.ts';
import type { Action } from '../action.ts';
import type { Progress } from '../kind.ts';
import { kindOf } from '../kinds.ts';
import type { NodeTaint } from './edit.ts';

const node = 'w-1';
const taint = (key: string, value = ''): NodeTaint => ({ key, value, effect: 'NoSchedule' });
const nodes = { [node]: nodeFact(node, { taints: [taint('other')] }) };

function progressOn(action: Action, now: Parameters<typeof nodeFact>[1]): Progress {
  const cluster = { nodes: { [node]: nodeFact(node, now) }, configMaps: {} } as unknown as ClusterFacts;
  return kindOf(action).progress({ read: (key) => key.pick({ host: unknown('not asked'), cluster: known(cluster) }) });
}

/** `apply --plan` compares them. If this fails, fix the code and keep the file. */
it('shows the commands that reviewed plans contain', () => {
  const text = readFileSync(new URL('testing/reviewed-commands.json', import.meta.url), 'utf8');
  for (const { action, details } of JSON.parse(text) as readonly { action: Action; details: object }[])
    expect.soft(kindOf(action).details()).toEqual(details);
});

it.each<readonly [Action, NodeTaint]>([
  [{ kind: 'control-plane-marked', node }, taint(CONTROL_PLANE_TAINT)],
  [{ kind: 'settings-back', node, labels: {}, taints: [taint('gpu', 'yes')] }, taint('gpu', 'yes')],
])('the dry run of $kind has its taint, next to those of the node', (action, added) => {
  const [patch] = kindOf(action).writes({ texts: {}, nodes });
  expect(patch?.body).toMatchObject({ spec: { taints: [taint('other'), added] } });
});

it('the dry run of a node without taints to change leaves them out', () => {
  const action: Action = { kind: 'settings-back', node, labels: { rack: 'a' }, taints: [] };
  const [patch, entry] = kindOf(action).writes({ texts: {}, nodes });
  expect(patch?.body).toEqual({ metadata: { labels: { rack: 'a' } } });
  expect(KEPT_SETTINGS_NAME).toBe(`${entry?.object.namespace}/${entry?.object.name}`);
});

it('a taint that is to lose its value is not yet as wanted', () => {
  const wanted = { node, labels: {}, taints: [taint('team')], dropLabels: [], dropTaints: [] };
  const record = { labels: [], taints: ['team:NoSchedule'] } as never;
  const progressWith = (value: string): Progress =>
    progressOn({ kind: 'node-settings', ...wanted }, { taints: [taint('team', value)], record });
  expect([progressWith('a'), progressWith('')]).toEqual(['absent', 'done']);
});

it('a control plane whose taint the user has removed stays marked', () =>
  expect(progressOn({ kind: 'control-plane-marked', node }, { isControlPlane: true, taints: [] })).toBe('done'));
