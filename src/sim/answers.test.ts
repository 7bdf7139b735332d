import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { askNode } from '../app/fleet/ask-node.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { readinessScript } from '../facts/observe/readiness-script.ts';
import type { Question } from '../facts/question.ts';
import { toHostId } from '../plan/plan.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

const { signal } = new AbortController();
const host = new SimOperator(new SimWorld(clusterOf(plainEntry), new VirtualClock())).fleet.get(toHostId('cp-1'))!;
const question = { script: readinessScript(undefined), parse: (answer: string) => answer, timeoutMs: 1000 };

it('answers by the id, whatever the shell contains', async () => {
  expect(await askNode(host, { ...question, id: 'api-readiness' }, signal)).toBe('no');
  expect(await askNode(host, { ...question, id: 'never-started' }, signal)).toBe('never');
});

it('fails on an unknown id, and on a script that is no question', async () => {
  const unknown = { ...question, id: 'weather' } as unknown as Question<string>;
  await expect(askNode(host, unknown, signal)).rejects.toThrow('no answer to the question weather');
  await expect(host.read('uptime', { signal, timeoutMs: 1000 })).rejects.toThrow('no question');
});

it('only askNode gives a script to a host', () => {
  const sources = join(import.meta.dirname, '..');
  const senders = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(?<!\.test)\.ts$/.test(path) && !/(^|\/)(testing|sim)\//.test(path))
    .filter((path) =>
      /\.read\([^;)][^;]*?,\s*(options\b|\{\s*signal\b)/.test(readFileSync(join(sources, path), 'utf8')),
    );
  expect(senders).toEqual(['app/fleet/ask-node.ts']);
});
