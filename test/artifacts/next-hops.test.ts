import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { nextHopsShell, parseNextHops } from '../../src/facts/surroundings/next-hops.ts';
import { parseSurvey, paths, surveyScript } from '../../src/facts/surroundings/survey.ts';
import { chain, judge, NOTHING, type Scene } from '../../src/rules/testing/member-scenes.ts';

const [NODE, OVERLAY, OLD] = ['10.0.0.21', '10.244.3.0', '10.0.0.99'];
const FLANNEL = 'flannel.alpha.coreos.com/public-ip';
const MAC = '6a:31:9c:52:e4:01';

/** What flannel makes on a node with one peer. */
const linksOf = (own: readonly string[], peer: readonly string[]): string => `set -e; ip link set lo up
ip address add ${own[0]}/24 dev eth0; ip link set eth0 up
ip link add flannel.1 address ${own[2]} up type vxlan id 1 local ${own[0]} dev eth0 dstport 8472 nolearning
ip address add ${own[1]}/32 dev flannel.1
ip route add ${peer[1]}/24 via ${peer[1]} dev flannel.1 onlink
ip neigh add ${peer[1]} lladdr ${peer[2]} dev flannel.1; bridge fdb add ${peer[2]} dev flannel.1 dst ${peer[0]}`;

const [CP_2, W_1] = [
  ['10.0.0.12', '10.244.1.0', '6a:31:9c:52:e4:02'],
  [NODE, OVERLAY, MAC],
];

/** Runs a script on cp-2 after a change. cp-2 and w-1 are network namespaces that end with it. */
function onSender(change: string, script: string): string {
  const setup = `set -e; mount -t tmpfs none /run
ip netns add w-1; ip link add eth0 type veth peer name eth0 netns w-1
ip link add other0 up type veth peer name other1; ip link set other1 up
ip netns exec w-1 sh -c '${linksOf(W_1, CP_2)}'
${linksOf(CP_2, W_1)}
${change}
exec sh -c "$1"`;
  const words = ['--map-root-user', '--net', '--mount', 'sh', '-c', setup, 'sh', script];
  return execFileSync('unshare', words, { encoding: 'utf8', env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } });
}

/** The kernel of cp-2 says where it sends packets, and real pings show which are lost. */
function judgeAfter(change: string, scene: Scene = {}) {
  const pings = [paths.ping(NODE), paths.ping(OVERLAY)];
  const script = `${surveyScript(pings, false)}\n${nextHopsShell([NODE, OVERLAY])}`;
  const answer = onSender(change, script);
  const lost = [...parseSurvey(answer, pings, false).outcomes].flatMap(([path, outcome]) =>
    outcome === 'no' ? `:${path.split(':')[1]}:` : [],
  );
  return judge({
    hops: { 'cp-2': parseNextHops(answer) },
    fails: (node, path) =>
      node === 'cp-2'
        ? lost.some((address) => path.includes(address))
        : node === 'w-1' && lost.length > 0 && path.includes(':10.244.1.0'),
    symptoms: lost.includes(`:${NODE}:`) ? [{ subject: 'kubelet', node: 'w-1' }] : [],
    ...scene,
  });
}

function reportAfter(change: string, scene?: Scene): string {
  const { damages } = judgeAfter(change, scene);
  return damages.map(({ node, title, evidence, fix }) => [node, title, ...evidence, fix.text].join(' | ')).join('\n');
}

const TO_OLD = `bridge fdb replace ${MAC} dev flannel.1 dst ${OLD}`;
const SILENCE = 'ip -n w-1 link set flannel.1 down';

it('a full survey asks about each address to which it connects', () => {
  const tried = [paths.tcp(NODE, 10_250), paths.tcp(OVERLAY, 10_250)];
  expect([...parseSurvey(onSender('', surveyScript(tried, true)), tried, true).nextHops!]).toEqual([
    [NODE, { kind: 'link', link: 'eth0' }],
    [OVERLAY, { kind: 'link', link: 'flannel.1', gateway: OVERLAY, remote: NODE }],
  ]);
});

it.each([
  ['nothing is changed', ''],
  ['the tunnel leads to a second address of the peer', `ip -n w-1 address add ${OLD}/24 dev eth0; ${TO_OLD}`],
])('finds nothing if %s', (_, change) => expect(judgeAfter(change)).toEqual(NOTHING));

describe.each<[string, string, RegExp, Scene?]>([
  [
    'an old address in the annotation',
    TO_OLD,
    /^w-1 .*public-ip of w-1 has 10\.0\.0\.99.*cp-2 sends .* to 10\.0\.0\.99.* \| run kubectl annotate node w-1 .*=10\.0\.0\.21/,
    { annotations: { [FLANNEL]: OLD } },
  ],
  [
    'an address that flannel is told to publish',
    TO_OLD,
    /^w-1 .*if pods are meant to use 10\.0\.0\.99.*public-ip-overwrite- /,
    { annotations: { [FLANNEL]: OLD, [`${FLANNEL}-overwrite`]: OLD } },
  ],
  [
    'an old address that only the sender has',
    TO_OLD,
    /^cp-2 .* to 10\.0\.0\.99.*delete the pod of the network plugin on cp-2/,
    { annotations: { [FLANNEL]: NODE } },
  ],
  ['no tunnel entry', `bridge fdb delete ${MAC} dev flannel.1 dst ${NODE}`, /^cp-2 .*has no entry for w-1/],
  ['no neighbour', `ip neigh delete ${OVERLAY} dev flannel.1`, /^cp-2 .*has no entry for w-1/],
  [
    "a VPN's table that takes the pods' packets",
    'ip route add 10.0.0.0/8 dev other0 table 52; ip rule add to 10.244.0.0/16 lookup 52',
    /^cp-2 .*10\.244\.3\.0 of w-1 through other0 instead of flannel\.1/,
  ],
  ['a route through another link', `ip route add ${NODE} dev other0`, /^cp-2 .*10\.0\.0\.21 of w-1 through other0/],
  ...['blackhole', 'prohibit', 'unreachable'].map((type): [string, string, RegExp] => [
    `a routing rule of the type ${type}`,
    `ip rule add to ${NODE} ${type}`,
    /^cp-2 .*10\.0\.0\.21 of w-1 nowhere/,
  ]),
  ['a loss on the right way', SILENCE, /lost, and the cause is unknown.*found no wrong route/],
  ['a kernel that gave no answer', TO_OLD, /cause is unknown.*could not ask the kernel/, { hops: {} }],
])('%s', (_, change, words, scene) => {
  it('is reported, and no firewall is blamed', () => {
    const report = reportAfter(change, scene);
    expect(report).toMatch(words);
    expect(report).not.toMatch(/firewall|closed|\n/);
  });
});

it('blames the rule that drops the packets', () =>
  expect(reportAfter(SILENCE, { edit: chain('input', 'accept', 'udp dport 8472 drop') })).toMatch(
    /^w-1 .*closed.*udp dport 8472 drop/,
  ));

it('says that the node has the address of its peer', () =>
  expect(parseNextHops(onSender(`ip address add ${NODE}/32 dev other0`, nextHopsShell([NODE]))).get(NODE)).toEqual({
    kind: 'local',
  }));

it('does not take a missing program for a missing entry', () =>
  expect(parseNextHops(onSender('', `bridge() { return 127; }\n${nextHopsShell([OVERLAY])}`)).get(OVERLAY)).toEqual({
    kind: 'link',
    link: 'flannel.1',
    gateway: OVERLAY,
  }));
