import { describe, expect, it } from 'vitest';
import type { Host } from '../../../hosts/host.ts';
import { ALL, controlPlane, world, type Answers } from '../testing/answering-machines.ts';
import { lookAtCluster } from './audit-cluster.ts';

const { signal } = new AbortController();
const [ONE, TWO, THREE] = ['10.88.210.11', '10.88.210.12', '10.88.210.13'] as const;

/** Each search finds an object that has the name of the machine that was asked. */
async function audit(answers: Answers, controlPlanes: readonly string[]) {
  const { host } = world(answers);
  const asked: string[] = [];
  const watched = (address: string): Host => ({
    ...host(address),
    read: async (script, options) => {
      const id = options.topic?.id;
      if (id === 'address-search' || id === 'audit-cluster') asked.push(`${id} ${address}`);
      if (id !== 'address-search') return host(address).read(script, options);
      return `hit\t${THREE}\t/api/v1/configmaps\tConfigMap\tdefault\t${address}\tdata.url\nend\n`;
    },
  });
  const reach = { given: controlPlanes.map(watched), controlPlanes, more: () => [] };
  const { search } = (await lookAtCluster({ reach, signal })).snapshot;
  return { asked, found: search?.state === 'known' ? search.value.mentions.map(({ name }) => name) : search };
}

describe('the search of an audit with a cluster file', () => {
  it('runs once, and does not wait for the view of the cluster', async () => {
    expect(await audit(ALL, [ONE, THREE, TWO])).toEqual({
      asked: [`address-search ${ONE}`, `audit-cluster ${ONE}`],
      found: [ONE],
    });
  });

  it('also covers a control plane that the file lacks', async () => {
    expect((await audit(ALL, [ONE, TWO])).found).toEqual([ONE]);
  });

  it('does not count from a machine with another CA than most', async () => {
    const answers = {
      [ONE]: { ...controlPlane(1), ca: 'evil' },
      [TWO]: { ...controlPlane(2), ca: 'good' },
      [THREE]: { ...controlPlane(3), ca: 'good' },
    };
    expect((await audit(answers, [ONE, TWO, THREE])).found).toEqual([TWO]);
  });
});
