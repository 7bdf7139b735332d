import { describe, expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import { printTexts } from '../../facts/probes/file-texts.ts';
import { encoded, recorded, recordedRequests } from '../../facts/testing/recorded-answers.ts';
import type { Host } from '../../hosts/host.ts';
import { toHostId } from '../../plan/plan.ts';
import { observeFleet, observeHost } from './observe-fleet.ts';
import { readingHost } from '../testing/reading-host.ts';

const signal = new AbortController().signal;
const answering = (said: string | Error): Host =>
  readingHost('cp-1', () => {
    if (typeof said === 'string') return said;
    throw said;
  });
const answer = encoded(recorded('cluster'));

const ADVICE = 'next: check the address, the SSH key and the host key, then run the command again';

describe('a machine', () => {
  it('is known by its answer', async () => {
    const fact = await observeHost(answering(encoded(recorded('control-plane'))), recordedRequests, signal);
    expect(fact.state === 'known' ? fact.value.identity.hostname : fact).toBe('cp-1');
  });

  it.each([
    [
      'that cannot be reached',
      new AppError('host-unreachable', 'cp-1: connection refused'),
      { state: 'unreachable', why: 'cp-1: connection refused', advice: ADVICE },
    ],
    [
      'whose script failed',
      new AppError('remote-failed', 'a script ended'),
      { state: 'unknown', why: 'a script ended' },
    ],
    ['whose answer is cut off', '{"identity":"Y3', { state: 'unknown', why: expect.stringContaining('is invalid') }],
    ['that said nothing', '', { state: 'unknown', why: expect.stringContaining('it is empty') }],
  ])('%s is a fact too', async (_what, said, fact) =>
    expect(await observeHost(answering(said), recordedRequests, signal)).toMatchObject(fact),
  );

  it('a defect is none', async () =>
    expect(observeHost(answering(new TypeError('x')), recordedRequests, signal)).rejects.toThrow(TypeError));

  it('an interruption is none', async () =>
    expect(
      observeHost(answering(new AppError('interrupted', 'x')), recordedRequests, AbortSignal.abort()),
    ).rejects.toMatchObject({ code: 'interrupted' }));
});

describe('the cluster', () => {
  const controlPlane = encoded(recorded('control-plane'));
  const stopped = encoded({ ...recorded('control-plane'), processes: '' });
  const worker = encoded(recorded('worker'));

  /** Machines that answer about themselves, and give these answers about the cluster. */
  async function ask(
    machines: Readonly<Record<string, readonly [self: string, aboutCluster: string | Error]>>,
    controlPlanes = ['a', 'b', 'c'],
  ) {
    const asked: string[] = [];
    const hosts = Object.entries(machines).map(([name, [self, aboutCluster]]) => {
      const host = readingHost(name, (script) => {
        if (!script.includes('etcdctl')) return self;
        asked.push(name);
        if (typeof aboutCluster === 'string') return aboutCluster;
        throw aboutCluster;
      });
      return [toHostId(name), host] as const;
    });
    return {
      asked,
      cluster: (
        await observeFleet(new Map(hosts), [], { signal, controlPlanes: controlPlanes.map((name) => toHostId(name)) })
      ).cluster,
    };
  }

  it(
    'is asked of control planes as they show themselves, last of one whose API server does not run; ' +
      'no other is asked once one has answered',
    async () => {
      const refused = new AppError('remote-failed', 'refused');
      const seen = await ask({
        a: [stopped, answer],
        b: [controlPlane, refused],
        c: [controlPlane, answer],
        w: [worker, answer],
      });
      expect(seen.asked).toEqual(['b', 'c']);
      expect((await ask({ a: [stopped, answer], b: [controlPlane, refused] })).asked).toEqual(['b', 'a']);
      expect(seen.cluster.state === 'known' ? seen.cluster.value.via : seen.cluster).toBe('c');
    },
  );

  it('is not asked of a machine that looks like a control plane and is none in the cluster file', async () => {
    const seen = await ask({ w: [controlPlane, answer], c: [controlPlane, answer] });
    expect(seen).toMatchObject({ asked: ['c'], cluster: { state: 'known', value: { via: 'c' } } });
    expect((await ask({ w: [controlPlane, answer] })).asked).toEqual([]);
  });

  describe('with control planes that have different CAs', () => {
    const withCA = (certificate: string): string => {
      const { stat = '', sha256 = '', texts = '', ...rest } = recorded('control-plane');
      const base64 = (text: string): string => Buffer.from(text).toString('base64');
      const pem = certificate
        .split(' ')
        .map((body) => `-----BEGIN CERTIFICATE-----\n${base64(body)}\n-----END CERTIFICATE-----\n`);
      const path = '/etc/kubernetes/pki/ca.crt';
      return encoded({
        ...rest,
        stat: `${path}|regular file|1|644|root:root\n${stat}`,
        sha256: `${sha256}${'0'.repeat(64)}  ${path}\n`,
        texts: `${texts}${printTexts([[path, pem.join('')]])}`,
      });
    };

    it('drops the answer of the one that differs', async () => {
      const seen = await ask({ a: [withCA('evil'), answer], b: [withCA('good'), answer], c: [withCA('good'), answer] });
      expect(seen).toMatchObject({ asked: ['a', 'b'], cluster: { value: { via: 'b' } } });
    });

    describe('and one that is asked at once', () => {
      /** `a` answers about itself only after it was asked about the cluster. */
      async function look(own: string | Error, isConnected = true, headStartMs: number | null = 60_000) {
        const asked: string[] = [];
        const wasAsked = Promise.withResolvers<void>();
        const hostOf = (name: string): Host => ({
          ...readingHost(name, () => ''),
          isConnected: () => name !== 'a' || isConnected,
          read: async (_script, { topic }) => {
            if (topic?.id === 'cluster') return (asked.push(name), wasAsked.resolve(), answer);
            if (name !== 'a') return withCA('good');
            await wasAsked.promise;
            if (own instanceof Error) throw own;
            return own;
          },
        });
        const fleet = new Map(['a', 'b', 'c'].map((name) => [toHostId(name), hostOf(name)]));
        const options = { signal, controlPlanes: [...fleet.keys()], headStartMs: headStartMs ?? undefined };
        const { cluster } = await observeFleet(fleet, [], options);
        return [asked.join(), cluster.state === 'known' && cluster.value.via];
      }
      const off = new AppError('host-unreachable', 'a is off');

      it('asks no other', async () => expect(await look(withCA('good'))).toEqual(['a', 'a']));
      it('drops its answer for another CA', async () => expect(await look(withCA('evil'))).toEqual(['a,b', 'b']));
      it('drops its answer without a vote', async () => expect(await look(off)).toEqual(['a,b', 'b']));
      it('does not wait for its connection', async () => expect(await look(off, false)).toEqual(['a,b', 'b']));
      it('does not ask it before a run', async () =>
        expect(await look(withCA('good'), true, null)).toEqual(['b', 'b']));
    });

    it('asks again for no CA that is being replaced', async () => {
      const seen = await ask({
        a: [withCA('old new'), answer],
        b: [withCA('old new'), answer],
        c: [withCA('old'), answer],
      });
      expect(seen).toMatchObject({ asked: ['a'], cluster: { value: { via: 'a' } } });
    });

    it('follows neither of two', async () => {
      const seen = await ask({ a: [withCA('evil'), answer], b: [withCA('good'), answer] });
      expect(seen.cluster).toEqual({
        state: 'unknown',
        why: "the control planes disagree about the cluster's CA (/etc/kubernetes/pki/ca.crt): a against b",
      });
    });
  });

  it('is asked while a machine is waited for', async () => {
    let wasAsked: (answer: string) => void = () => undefined;
    const away: Host = { ...readingHost('away', () => ''), read: () => new Promise((resolve) => (wasAsked = resolve)) };
    const seeing = readingHost('cp-1', (script) => {
      if (!script.includes('etcdctl')) return controlPlane;
      wasAsked(worker);
      return answer;
    });
    const fleet = new Map([away, seeing].map((host) => [toHostId(host.target.name), host]));
    expect(await observeFleet(fleet, [], { signal, controlPlanes: [toHostId('cp-1')] })).toMatchObject({
      hosts: { away: { state: 'known' } },
      cluster: { state: 'known' },
    });
  });

  it('is taken from one that sees the members of etcd, if there is one; else from the first', async () => {
    const blind = encoded({ ...recorded('cluster'), 'members.exit': '1' });
    const seen = await ask({ a: [controlPlane, blind], b: [controlPlane, blind], c: [controlPlane, answer] });
    expect(seen.asked).toEqual(['a', 'b', 'c']);
    expect(seen.cluster).toMatchObject({ value: { via: 'c', etcdMembers: { state: 'known' } } });
    const allBlind = await ask({
      a: [controlPlane, new AppError('remote-failed', 'why a')],
      b: [controlPlane, blind],
      c: [controlPlane, blind],
    });
    expect(allBlind.cluster).toMatchObject({ value: { via: 'b', etcdMembers: { state: 'unknown' } } });
  });

  it('is unknown, with each reason, where none answers', async () => {
    const seen = await ask({ a: [controlPlane, new AppError('remote-failed', 'why a')], b: [stopped, '{}'] });
    expect(seen.cluster).toEqual({
      state: 'unknown',
      why: 'no control plane answered: why a; b: reading version failed',
    });
  });

  it('is unknown where no machine is a control plane', async () => {
    const seen = await ask({ w: [worker, answer] });
    expect(seen).toEqual({ asked: [], cluster: { state: 'unknown', why: 'no reachable machine is a control plane' } });
  });
});
