import { describe, expect, it } from 'vitest';
import { AppError } from '../../../errors/app-error.ts';
import type { Host } from '../../../hosts/host.ts';
import { readingHost } from '../../../app/testing/reading-host.ts';
import { lookForAudit } from './observe-for-audit.ts';
import { base64, world, controlPlane, worker, ALL, type Fake, type Answers } from '../testing/answering-machines.ts';

const { signal } = new AbortController();

async function observe(answers: Answers, given: readonly string[], controlPlanes?: readonly string[]) {
  const { host, trips } = world(answers);
  const more = (addresses: readonly string[]): readonly Host[] =>
    controlPlanes === undefined ? addresses.map(host) : [];
  const { snapshot, doubts } = await lookForAudit(
    { given: given.map(host), more, ...(controlPlanes && { controlPlanes }) },
    signal,
  );
  return {
    doubts,
    states: Object.fromEntries(snapshot.machines.map(({ name, facts }) => [name, facts.state])),
    cluster: snapshot.cluster,
    trips,
    snapshot,
  };
}

const KNOWN = { 'cp-1': 'known', 'cp-2': 'known', 'cp-3': 'known', 'w-1': 'known' };

describe('lookForAudit', () => {
  it(
    'finds the rest of the cluster through one control plane, ' +
      'in two round trips each and one more for the cluster',
    async () => {
      const { states, cluster, trips } = await observe(ALL, ['10.88.210.12']);
      expect(states).toEqual(KNOWN);
      expect(cluster.state).toBe('known');
      expect(trips).toEqual({ '10.88.210.11': 2, '10.88.210.12': 3, '10.88.210.13': 2, '10.88.210.21': 2 });
    },
  );

  it('finds a control plane through a worker', async () => {
    const { states, cluster } = await observe(ALL, ['10.88.210.21']);
    expect({ states, state: cluster.state }).toEqual({ states: KNOWN, state: 'known' });
  });

  it('believes no API server behind a worker that the CA of that worker does not confirm', async () => {
    const { cluster, trips } = await observe({ ...ALL, '10.88.210.12': { ...controlPlane(2), isFalse: true } }, [
      '10.88.210.21',
    ]);
    expect(cluster).toEqual({
      state: 'unknown',
      why: 'no API server at 10.88.210.12 has a certificate from the CA of the named machines. Name a control plane',
    });
    expect(Object.keys(trips)).toEqual(['10.88.210.21', '10.88.210.12']);
  });

  it('asks no worker of a cluster file, whatever runs there, and dials no machine beyond the file', async () => {
    const posing: Answers = { ...ALL, '10.88.210.21': { ...worker, isControlPlane: true } };
    const { cluster, trips } = await observe(posing, ['10.88.210.21', '10.88.210.11'], ['10.88.210.11']);
    expect(cluster).toMatchObject({ value: { via: '10.88.210.11' } });
    expect(Object.keys(trips)).toEqual(['10.88.210.21', '10.88.210.11']);
  });

  it('drops what a machine says whose CA is not that of most', async () => {
    const of = (index: number, ca: string): Fake => ({ ...controlPlane(index), ca });
    const answers = {
      ...ALL,
      '10.88.210.11': of(1, 'evil'),
      '10.88.210.12': of(2, 'good'),
      '10.88.210.13': of(3, 'good'),
    };
    const { cluster, doubts } = await observe(answers, ['10.88.210.11', '10.88.210.12', '10.88.210.13']);
    expect(cluster).toMatchObject({ value: { via: '10.88.210.12' } });
    expect(doubts).toEqual([
      'kubewright ignores what 10.88.210.11 reports about the cluster: ' +
        'its kubeconfigs trust another CA than those of 10.88.210.12, 10.88.210.13',
    ]);
    const split = await observe(answers, ['10.88.210.11', '10.88.210.12']);
    expect(split.cluster).toMatchObject({
      state: 'unknown',
      why: expect.stringContaining('10.88.210.11 against 10.88.210.12') as string,
    });
  });

  it('gives no machine the place of another node, whatever it says of its name and addresses', async () => {
    const { '10.88.210.13': _, ...rest } = ALL;
    const { snapshot } = await observe({ ...rest, '10.88.210.21': { ...controlPlane(3), server: 'https://x' } }, [
      '10.88.210.11',
    ]);
    expect(snapshot.machines.map(({ name, address, facts }) => [name, address, facts.state])).toContainEqual([
      'w-1',
      '10.88.210.21',
      'known',
    ]);
    expect(snapshot.machines.map(({ name, address, facts }) => [name, address, facts.state])).toContainEqual([
      'cp-3',
      '10.88.210.13',
      'unreachable',
    ]);
  });

  it.each(['169.254.169.254', '127.0.0.1', 'evil.example.com', '-oProxyCommand=x'])(
    'does not dial %s, which a node gives as its address',
    async (address) => {
      const { host, trips } = world(ALL);
      const poisoned: Host = {
        ...host('10.88.210.11'),
        read: async (script, options) => {
          const answer = await host('10.88.210.11').read(script, options);
          if (!script.includes('--tls-server-name')) return answer;
          const sections = Object.entries(JSON.parse(answer) as Record<string, string>);
          return JSON.stringify(
            Object.fromEntries(
              sections.map(([name, text]) => [
                name,
                base64(Buffer.from(text, 'base64').toString('utf8').replaceAll('10.88.210.21', address)),
              ]),
            ),
          );
        },
      };
      await lookForAudit({ given: [poisoned], more: (addresses) => addresses.map(host) }, signal);
      expect(Object.keys(trips).sort()).toEqual(['10.88.210.11', '10.88.210.12', '10.88.210.13']);
    },
  );

  it('goes on to the next control plane when the first one given is down', async () => {
    const { '10.88.210.11': _, ...rest } = ALL;
    const { states, cluster } = await observe(rest, ['10.88.210.11', '10.88.210.13']);
    expect(states).toEqual({ ...KNOWN, 'cp-1': 'unreachable' });
    expect(cluster.state).toBe('known');
  });

  it('looks once at a machine that is given twice', async () => {
    const { states } = await observe({ ...ALL, 'cp-1.example.com': controlPlane(1) }, [
      '10.88.210.11',
      'cp-1.example.com',
    ]);
    expect(states).toEqual(KNOWN);
  });

  it.each([
    [
      'refuses the login',
      () => {
        throw new AppError('host-unreachable', 'Permission denied (publickey)');
      },
      'unreachable',
      'Permission denied (publickey)',
    ],
    ['answers garbage', () => '\u0000\uFFFD garbage', 'unknown', 'is invalid'],
    ['answers another thing', () => '{"identity":""}', 'unknown', 'is invalid'],
    [
      'never ends',
      () => {
        throw new AppError('remote-failed', 'a script on w-1 did not end within 20 s');
      },
      'unknown',
      'did not end within 20 s',
    ],
  ])('completes when a machine %s', async (_, answer, state, why) => {
    const { states, snapshot } = await observe({ ...ALL, '10.88.210.21': answer }, ['10.88.210.11']);
    expect(states).toEqual({ ...KNOWN, 'w-1': state });
    expect(snapshot.machines.find(({ name }) => name === 'w-1')?.facts).toMatchObject({
      why: expect.stringContaining(why) as string,
    });
  });

  it('completes when an API server answers garbage, through the next', async () => {
    const { host } = world(ALL);
    const garbage: Host = {
      ...host('10.88.210.11'),
      read: async (script, options) =>
        script.includes('--tls-server-name') ? '{"refused": 7}' : host('10.88.210.11').read(script, options),
    };
    const { snapshot } = await lookForAudit({ given: [garbage, host('10.88.210.12')], more: () => [] }, signal);
    expect(snapshot.cluster).toMatchObject({ state: 'known', value: { via: '10.88.210.12' } });
  });

  it('stops when it is asked to', async () => {
    const stopped = AbortSignal.abort();
    const host = readingHost('x', () => {
      throw new AppError('interrupted', 'stopped');
    });
    await expect(lookForAudit({ given: [host], more: () => [] }, stopped)).rejects.toMatchObject({
      code: 'interrupted',
    });
  });
});
