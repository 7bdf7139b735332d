import { expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import { plainLists } from '../../parts/testing/plain-parts.ts';
import { toHostId } from '../../plan/plan.ts';
import { readingHost } from '../testing/reading-host.ts';
import { tryNetwork } from './try-network.ts';

const parts = plainLists();
const nodes = [
  { name: 'cp-1', role: 'control-plane', address: '127.0.0.11', isFresh: false, mtu: 1500 },
  { name: 'w-1', role: 'worker', address: '127.0.0.21', isFresh: true, mtu: 1500 },
  { name: 'w-2', role: 'worker', address: '127.0.0.22', isFresh: true, mtu: 1500 },
] as const;
type Act = 'listens' | 'dials' | 'stops';
const actOf = (script: string): Act =>
  script.includes('bound|') ? 'listens' : script.includes('can_write') ? 'dials' : 'stops';
const LISTENS = 'bound|tcp|10250|yes\npid|77\n';
const REFUSED = 'port|0|refused\nport|1|open\nport|2|refused\nport|3|refused\ncomplete\n';

/** Tests the network with one member and two new machines. `on` is called for each request before the answer. */
async function attempt(
  on: (name: string, act: Act, interrupt: AbortController) => void = () => undefined,
  dialledAfterMs = 0,
) {
  const interrupt = new AbortController();
  const asked: string[] = [];
  let nowMs = 0;
  const fleet = new Map(
    nodes.map(({ name }) => {
      const read: ReturnType<typeof readingHost>['read'] = async (script, { signal }) => {
        const act = actOf(script);
        asked.push(`${name} ${act}${signal.aborted ? ' in vain' : ''}`);
        on(name, act, interrupt);
        await Promise.resolve();
        if (signal.aborted) throw new AppError('interrupted', 'interrupted');
        if (act === 'dials') nowMs = dialledAfterMs;
        return act === 'listens' ? LISTENS : act === 'dials' ? REFUSED : '';
      };
      return [toHostId(name), { ...readingHost(name, () => ''), read }] as const;
    }),
  );
  const trying = tryNetwork({ fleet, parts, nodes, signal: interrupt.signal, now: () => nowMs });
  const result: unknown = await trying.catch((error: unknown) => error);
  return { result, asked };
}

const stops = ['w-1 stops', 'w-2 stops'];

it('lets new machines alone listen, and takes nothing for closed on a member that does not answer', async () => {
  const { result, asked } = await attempt();
  expect(asked).toEqual(['w-1 listens', 'w-2 listens', 'cp-1 dials', 'w-1 dials', 'w-2 dials', ...stops]);
  expect(result).toMatchObject({
    'w-1': {
      value: {
        ports: [
          { to: 'cp-1', outcome: 'deaf' },
          { to: 'cp-1', outcome: 'open' },
          { to: 'w-2', outcome: 'refused' },
          { to: 'cp-1', protocol: 'udp', outcome: 'deaf' },
          { to: 'w-2', outcome: 'deaf' },
          { to: 'w-2', outcome: 'deaf' },
        ],
      },
    },
  });
});

it.each<readonly [number, string]>([
  [59_000, 'refused'],
  [61_000, 'deaf'],
])('takes a listener for gone when its life is over: dialled after %d ms', async (ms, outcome) => {
  const { result } = await attempt(undefined, ms);
  expect(result).toMatchObject({
    'cp-1': { value: { ports: expect.arrayContaining([{ to: 'w-1', protocol: 'tcp', port: 10_250, outcome }]) } },
  });
});

it.each<Act>(['listens', 'dials'])('stops listeners after an interruption while one %s', async (act) => {
  const { result, asked } = await attempt(
    (name, doing, interrupt) => name === 'w-2' && doing === act && interrupt.abort(),
  );
  expect(result).toMatchObject({ code: 'interrupted' });
  expect(asked.slice(-stops.length)).toEqual(stops);
});

it('stops a listener whose answer was lost', async () => {
  const { result, asked } = await attempt((name, act) => {
    if (name === 'w-1' && act === 'listens') throw new AppError('host-unreachable', 'late');
  });
  expect(result).toMatchObject({ 'cp-1': { state: 'known' } });
  expect(asked.slice(-stops.length)).toEqual(stops);
});

it('sends members no UDP packets, which they never answer', async () => {
  const dialled: string[] = [];
  const host = (name: string) =>
    readingHost(name, (script) => {
      if (script.includes('can_write')) dialled.push(...(script.match(/udp:[\d.]+/g) ?? []));
      return script.includes('bound|')
        ? 'bound|udp|8472|yes\npid|77\n'
        : script.includes('can_write')
          ? 'complete\n'
          : '';
    });
  const facts = await tryNetwork({
    fleet: new Map(nodes.map(({ name }) => [toHostId(name), host(name)])),
    parts,
    nodes,
    signal: new AbortController().signal,
  });
  expect(new Set(dialled)).toEqual(new Set(['udp:127.0.0.21', 'udp:127.0.0.22']));
  expect(facts['w-1']).toMatchObject({
    value: { ports: expect.arrayContaining([{ to: 'cp-1', protocol: 'udp', port: 8472, outcome: 'deaf' }]) },
  });
});

const bareParts = plainLists({ plugin: 'none', metricsServer: false });
const { signal } = new AbortController();
const node = (name: string, address: string, isFresh: boolean) =>
  ({ name, role: 'control-plane', address, isFresh, mtu: 1500 }) as const;

/** Two control planes. Returns the ports of the first that the second tries, if 6443 could not be opened there. */
async function dialledOf(isFresh: boolean) {
  const dials: string[] = [];
  const host = (name: string) =>
    readingHost(name, (script) => {
      if (script.includes('bound|'))
        return 'bound|tcp|6443|busy\nbound|tcp|2379|yes\nbound|tcp|2380|yes\nbound|tcp|10250|yes\npid|7\n';
      if (script.includes('can_write') && name === 'cp-2') dials.push(...(script.match(/tcp:10\.0\.0\.1:\d+/g) ?? []));
      return script.includes('can_write') ? 'complete\n' : '';
    });
  const fleet = new Map(['cp-1', 'cp-2'].map((name) => [toHostId(name), host(name)]));
  const facts = await tryNetwork({
    fleet,
    parts: bareParts,
    nodes: [node('cp-1', '10.0.0.1', isFresh), node('cp-2', '10.0.0.2', true)],
    signal,
  });
  return { dials: dials.map((dial) => dial.split(':').at(-1)), facts: facts['cp-2'] };
}

it('leaves alone who has taken a port of a machine that is no member, and says that it is not known', async () => {
  const { dials, facts } = await dialledOf(true);
  expect(dials).toEqual(['2379', '2380', '10250']);
  expect(facts).toEqual({
    state: 'known',
    value: { ports: [6443, 7444].map((port) => ({ to: 'cp-1', protocol: 'tcp', port, outcome: 'deaf' })), sizes: [] },
  });
});

it('dials what a member itself listens on', async () =>
  expect((await dialledOf(false)).dials).toEqual(['6443', '2379', '2380', '10250']));

it('tests a large cluster in groups, so that no listener ends before it is dialled', async () => {
  const many = Array.from({ length: 400 }, (_, index) => ({
    ...node(`w-${1000 + index}`, `10.0.${index >> 8}.${index % 256}`, true),
    role: 'worker' as const,
  }));
  const listening = new Set<string>();
  const diallers: string[] = [];
  let [nowMs, mostListening] = [0, 0];
  const host = (name: string) => ({
    ...readingHost(name, (script) => {
      const act = actOf(script);
      nowMs += 200;
      if (act === 'listens') mostListening = Math.max(mostListening, listening.add(name).size);
      if (act === 'dials') diallers.push(name);
      if (act === 'stops') listening.delete(name);
      return act === 'listens' ? LISTENS : 'port|15|refused\ncomplete\n';
    }),
    isConnected: () => name >= 'w-1128' && name < 'w-1256',
  });
  const fleet = new Map(many.map(({ name }) => [toHostId(name), host(name)]));
  const facts = await tryNetwork({ fleet, parts, nodes: many, signal, now: () => nowMs });
  expect(Object.values(facts).map((each) => each.state === 'known' && each.value.ports[0])).toMatchObject(
    many.map((_, index) => ({ to: many[(index + 16) % 400]?.name, outcome: 'refused' })),
  );
  expect([mostListening, listening.size, diallers.length, diallers[0]]).toEqual([79, 0, 400, 'w-1128']);
});
