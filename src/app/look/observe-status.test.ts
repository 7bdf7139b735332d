import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import { statusScript } from '../../facts/observe/status-view.ts';
import { encoded, recorded } from '../../facts/testing/recorded-answers.ts';
import type { Host } from '../../hosts/host.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { toHostId } from '../../plan/plan.ts';
import { pollUntil } from '../../util/poll.ts';
import { observeStatus } from './observe-status.ts';
import { readingHost } from '../testing/reading-host.ts';

const own = encoded(recorded('control-plane'));
const cluster = encoded(recorded('cluster'));
const worker = readingHost('w-1', (script) => (script === statusScript() ? cluster : encoded(recorded('worker'))));
const noMembers = encoded({ ...recorded('cluster'), 'members.exit': '1', 'members.error': 'etcd is down' });

/** A control plane with this answer about the cluster. */
function controlPlane(name: string, answer: string | (() => never) = cluster): Host {
  return readingHost(name, (script) =>
    script === statusScript() ? (typeof answer === 'string' ? answer : answer()) : own,
  );
}

/** A machine that accepts connections and never answers. */
function silent(name: string): Host {
  return {
    ...readingHost(name, () => ''),
    read: (_script, { signal }) =>
      new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error))),
  };
}

/** A control plane that answers about itself. Its API server accepts requests and never answers. */
function hanging(name: string): Host {
  const host = controlPlane(name);
  return {
    ...host,
    read: (script, options) => (script === statusScript() ? silent(name) : host).read(script, options),
  };
}

function look(
  hosts: readonly Host[],
  {
    signal = new AbortController().signal,
    ...time
  }: { readonly signal?: AbortSignal; readonly patienceMs?: number; readonly mostMs?: number } = {},
) {
  const controlPlanes = hosts.flatMap(({ target: { name } }) => (name.startsWith('cp-') ? [toHostId(name)] : []));
  return observeStatus({
    fleet: new Map(hosts.map((host) => [toHostId(host.target.name), host])),
    controlPlanes,
    probes: () => [],
    signal,
    ...time,
  });
}

describe('observeStatus', () => {
  it('sees the cluster through a control plane that answers, beside a silent one, within its budget', async () => {
    const { hosts, cluster: seen } = await look([silent('cp-1'), controlPlane('cp-2')], {
      patienceMs: 200,
      mostMs: 200,
    });
    expect(seen).toMatchObject({ state: 'known', value: { via: 'cp-2', version: 'v1.36.3' } });
    expect(hosts).toMatchObject({
      'cp-1': { state: 'unknown', why: 'no answer within 0.2 s' },
      'cp-2': { state: 'known' },
    });
  });

  it('gives each control plane that is asked for the cluster its own time: one that hangs hides nothing', async () => {
    const seen = await look([hanging('cp-1'), hanging('cp-2'), controlPlane('cp-3')], { patienceMs: 100, mostMs: 800 });
    expect(seen).toMatchObject({
      hosts: { 'cp-1': { state: 'known' }, 'cp-2': { state: 'known' } },
      cluster: { state: 'known', value: { via: 'cp-3' } },
    });
    expect((await look([hanging('cp-1')], { patienceMs: 50, mostMs: 150 })).cluster).toEqual({
      state: 'unknown',
      why: 'no control plane answered: cp-1 did not report the state of the cluster within 0.15 s',
    });
  });

  it('waits for control planes that hang together: two cost no more than one', async () => {
    const asked: string[] = [];
    /** Answers only after the other one was asked too. */
    const waiting = (name: string): Host => {
      const host = controlPlane(name);
      const untilBoth = async (): Promise<string> => {
        asked.push(name);
        await pollUntil(() => Promise.resolve(asked.length === 2 ? true : undefined), {
          what: 'both to be asked',
          deadlineMs: 5000,
          everyMs: 5,
          signal: new AbortController().signal,
        });
        throw new AppError('remote-failed', `${name} hung`);
      };
      return {
        ...host,
        read: (script, options) => (script === statusScript() ? untilBoth() : host.read(script, options)),
      };
    };
    const seen = await look([waiting('cp-1'), waiting('cp-2')], { patienceMs: 800, mostMs: 5000 });
    expect(seen.cluster).toEqual({
      state: 'unknown',
      why: `no control plane answered: ${asked[0]} hung; ${asked[1]} hung`,
    });
  });

  describe('within ten seconds', () => {
    beforeEach(
      () =>
        void vi.useFakeTimers({
          toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'],
        }),
    );
    afterEach(() => void vi.useRealTimers());

    /** A machine that is off, as ssh reports it after its time limit. */
    const off = (name: string): Host => ({
      ...readingHost(name, () => ''),
      read: () =>
        new Promise((_, reject) =>
          new StallWatch(4000).signal.addEventListener('abort', () =>
            reject(new AppError('host-unreachable', `${name} is off`)),
          ),
        ),
    });

    it.each<readonly [what: string, hosts: readonly Host[], seen: string]>([
      ['a machine is off and another one hangs', [controlPlane('cp-1'), off('w-1'), silent('w-2')], 'known'],
      ['the API servers of two control planes hang', [hanging('cp-1'), hanging('cp-2'), controlPlane('cp-3')], 'known'],
      ['all API servers hang', [hanging('cp-1'), hanging('cp-2'), hanging('cp-3')], 'unknown'],
      ['nothing answers', [silent('cp-1'), silent('cp-2'), off('cp-3')], 'unknown'],
    ])('an answer comes while %s', async (_what, hosts, state) => {
      const startMs = performance.now();
      let end: number | undefined;
      const looking = look(hosts, {}).finally(() => (end = performance.now()));
      while (end === undefined) await vi.advanceTimersByTimeAsync(100);
      expect((await looking).cluster.state).toBe(state);
      expect(end - startMs).toBeLessThanOrEqual(9000);
    });
  });

  it('goes on to the next control plane, and asks no worker', async () => {
    const broken = controlPlane('cp-1', () => {
      throw new AppError('remote-failed', 'no API server');
    });
    expect((await look([broken, controlPlane('cp-2')])).cluster).toMatchObject({
      state: 'known',
      value: { via: 'cp-2' },
    });
    expect((await look([broken, worker])).cluster).toEqual({
      state: 'unknown',
      why: 'no control plane answered: no API server',
    });
  });

  it('prefers an answer with the members of etcd, and takes one without', async () => {
    expect((await look([controlPlane('cp-1', noMembers), controlPlane('cp-2')])).cluster).toMatchObject({
      value: { etcdMembers: { state: 'known' } },
    });
    expect((await look([controlPlane('cp-1', noMembers)])).cluster).toMatchObject({
      state: 'known',
      value: { via: 'cp-1', etcdMembers: { state: 'unknown', why: 'etcd is down' } },
    });
  });

  it('says when no control plane was reached', async () => {
    expect((await look([silent('cp-1')], { patienceMs: 50, mostMs: 150 })).cluster).toEqual({
      state: 'unknown',
      why: 'no reachable machine is a control plane',
    });
  });

  it('ends at once when it is told to stop', async () => {
    const stop = new AbortController();
    const looking = look([silent('cp-1'), controlPlane('cp-2')], { signal: stop.signal });
    stop.abort();
    await expect(looking).rejects.toThrow('aborted');
  });
});

it('gives status the factor for time limits', async () => {
  vi.stubEnv('KUBEWRIGHT_TIMEOUT_FACTOR', '3');
  const seen = await look([silent('cp-1')], { patienceMs: 10, mostMs: 10 }).finally(() => vi.unstubAllEnvs());
  expect(seen.hosts).toMatchObject({ 'cp-1': { why: 'no answer within 0.03 s' } });
});
