import { describe, expect, it } from 'vitest';
import { parseSurroundings } from '../../facts/surroundings/surroundings.ts';
import { paths, type Path } from '../../facts/surroundings/survey.ts';
import { pathsFrom } from '../network/member-paths.ts';
import {
  chain,
  inputOf,
  judge,
  NOTHING,
  POD,
  swap,
  USERS,
  WELL,
  withPort,
  type Scene,
} from '../testing/member-scenes.ts';
import { brokenConditions, mayBeCause, memberView, withConditions } from './broken-conditions.ts';
import { chooseRemedy } from './choose-remedy.ts';
import type { Damage } from './damage.ts';

it('finds nothing on healthy members', () => expect(judge({})).toEqual(NOTHING));

describe.each<[string, Scene]>([
  ['packets-rejected', { edit: chain('forward', 'drop'), fails: (node, path) => node !== 'w-1' && path.includes(POD) }],
  [
    'mtu-too-small',
    { edit: swap('eth0|1500', 'eth0|1300'), fails: (_, path) => /(\.21:1500|\.3\.0:1450)$/.test(path) },
  ],
  [
    'resolver-unfit',
    { edit: (text) => text.replaceAll('10.0.0.254', '127.0.0.1'), fails: (_, path) => path.includes(POD) },
  ],
  [
    'pod-service',
    { edit: swap('proxy|rules', ''), fails: (node, path) => node === 'w-1' && path.includes('10.96.0.1') },
  ],
  ['pod-dns', { edit: swap('| 10.0.0.254', '| 10.0.0.253'), fails: (_, path) => path.startsWith('relay') }],
])('%s', (code, scene) => {
  it('is the only cause of its symptom', () => expect(judge(scene).damages).toMatchObject([{ code, node: 'w-1' }]));

  it('is a notice without one', () =>
    expect(judge({ edit: scene.edit! })).toMatchObject({ damages: [], notices: [{ code, severity: 'notice' }] }));

  it('is a second cause next to a broken Corefile, unless that explains it', () => {
    const damages = [{ code: 'object-damaged', isDown: true, lowest: 'dns' } as Damage];
    // Only failing lookups show that it matters.
    const isOfDns = code === 'resolver-unfit';
    expect(judge({ ...scene, damages }).damages).toMatchObject([...(isOfDns ? [] : [{ code }]), ...damages]);
  });

  it('is no cause while a damaged file has taken a node down', () => {
    const damages = [{ code: 'file-damaged', node: 'w-1', isDown: true } as Damage];
    expect(judge({ ...scene, damages }).damages).toEqual(damages);
  });
});

it.each([
  ['jump FLANNEL-FWD'],
  ['ip saddr 10.244.0.0/16 accept'],
  ['iifname vmap { "cni0" : accept }'],
  ['ip saddr @pods accept'],
])('a policy does not count after %s', (rule) =>
  expect(judge({ edit: chain('forward', 'drop', rule) })).toEqual(NOTHING),
);

describe('the port of the overlay', () => {
  const fails = (node: string, path: Path) =>
    node === 'w-1' ? /10\.244\.[12]\./.test(path) : node !== 'cp-1' && /^(?!heard).*10\.244\.3\./.test(path);
  const LINE = 'UDP 8472 from cp-2, cp-3 does not reach w-1';

  it('has its direction without a rule', () =>
    expect(judge({ fails }).damages).toMatchObject([{ node: 'w-1', evidence: [LINE] }]));

  it('is not blamed if the packet filter, which may drop the pings, is not checked', () => {
    const { damages } = judge({ fails, edit: (text) => `unread|124\n${text}` });
    expect(damages.flatMap(({ evidence }) => evidence)).not.toContain(LINE);
  });

  it('has the rule that closes it', () => {
    const edit = chain(
      'input',
      'accept',
      'tcp dport 8472 accept',
      'ip saddr { 10.0.0.12, 10.0.0.13 } udp dport 8472 drop',
    );
    const [damage] = judge({ fails, edit }).damages;
    expect(damage?.evidence).toEqual([expect.stringContaining('udp dport 8472 drop'), LINE]);
    expect(damage?.fix.text).toContain('nft delete rule inet guard input handle 2');
  });

  it('is open if the receiver counts damaged packets', () => {
    expect(judge({ fails, damaged: ['w-1'] }).damages[0]?.fix.text).toMatch(/^on cp-2, cp-3, turn off the checksum/);
    expect(judge({ fails, damaged: ['cp-2'] }).damages[0]?.title).toContain('the cause is unknown');
  });

  it('says nothing about the port of MetalLB', () =>
    expect(judge({ fails, parts: withPort(7946, 'udp', 'MetalLB') }).damages).toMatchObject([{ evidence: [LINE] }]));

  it('is found by its rule if the nodes cannot ping through the overlay', () => {
    const edit = (text: string) =>
      chain('input', 'accept', 'udp dport 8472 drop')(text.replace('flannel.1|', 'cilium|'));
    const { damages } = judge({ edit, parts: USERS, symptoms: [{ subject: 'pod network', node: 'w-1' }] });
    expect(damages).toMatchObject([{ code: 'port-unreachable', node: 'w-1' }]);
  });

  it('is open if only pings are dropped', () =>
    expect(judge({ fails: (_, path) => /^(ping|heard)/.test(path) })).toEqual(NOTHING));
});

describe('CoreDNS without an upstream server', () => {
  const cureOf = (servers: string, more: Scene = {}) =>
    judge({ edit: swap('| 10.0.0.254', `| ${servers}`), fails: (_, path) => path.startsWith('relay'), ...more })
      .damages[0]?.cure.by;

  it("restarts for the node's new one", () => expect(cureOf('10.0.0.253')).toBe('pods'));
  it('does not restart into a loop', () => expect(cureOf('127.0.0.1 10.0.0.253')).toBe('plan'));
  it('does not restart if its Corefile names the server', () =>
    expect(cureOf('10.0.0.253', { upstream: '10.0.0.9' })).toBe('plan'));

  it.each([
    ['is dead', /^relay|10\.0\.0\.9/, 'plan'],
    ['knows only the names of its site', /^relay|^upstream:10\.0\.0\.9/, undefined],
  ])('judges a server of the Corefile that %s', (_, failing, cure) =>
    expect(cureOf('10.0.0.254', { upstream: '10.0.0.9', fails: (_node, path) => failing.test(path) })).toBe(cure),
  );
});

it.each([
  ['169.254.25.10 10.0.0.254', '/etc/resolv.conf', ['can loop']],
  ['169.254.25.10 10.0.0.254', '10.0.0.254', []],
  ['169.254.25.10', '10.0.0.254', ['no nameserver while its DNS cache is down']],
])('a resolver with the DNS cache is no cause: %s, and CoreDNS asks %s', (servers, upstream, titles) => {
  const { damages, notices } = judge({
    edit: swap('| 10.0.0.254', `| ${servers}`),
    upstream,
    symptoms: [{ subject: 'dns', node: 'w-1' }],
  });
  expect(damages).toEqual([]);
  expect(notices.map(({ title }) => title)).toEqual(titles.map((words): unknown => expect.stringContaining(words)));
});

it('a read-only folder replaces the restart of a crashing kubelet, but the user can still ask for a rebuild', () => {
  const rebuild = { cure: { by: 'rebuild' }, allow: { code: 'rebuild', name: 'w-1' } };
  const crash = {
    node: 'w-1',
    isDown: true,
    fails: ['kubelet'],
    cure: { by: 'files' },
    stronger: [rebuild],
    evidence: [],
  };
  const { damages } = judge({
    edit: (text) => `${text}readonly|/var/lib/kubelet\n`,
    damages: [crash as unknown as Damage],
  });
  expect(damages).toMatchObject([{ code: 'not-writable' }, { isConsequence: true, cure: { by: 'nothing' } }]);
  expect(chooseRemedy(damages[1]!, [], ({ allow }) => allow !== undefined)).toMatchObject(rebuild);
});

it.each([
  ['0|0|100|5|9', ['disk-full']],
  // A full ext4, and one on which only root can still write.
  ['4096|0|498138|5|9', ['disk-full']],
  ['20000|0|498138|5|9', []],
  ['5|5|100|0|9', ['disk-full']],
  ['5|5|100|0|0', []],
])('judges free blocks and inodes of %s', (room, codes) => {
  expect(judge({ edit: (text) => `${text}room|${room}|/var/lib/kubelet\n` }).damages.map(({ code }) => code)).toEqual(
    codes,
  );
});

it("a node cannot make others send to an address outside the pods' CIDR", () => {
  const view = memberView(inputOf({ edit: swap(POD, '192.0.2.7') }));
  expect(pathsFrom(view.fresh[0]!, view, true).join()).not.toContain('192.0.2.7');
});

it('a condition that may be harmless leaves the restart of a component in place', () => {
  const hung = { node: 'w-1', isDown: true, fails: ['runtime'], cure: { by: 'files' }, evidence: [] };
  const { damages } = judge({
    edit: (text) => `${text}shadow|/usr/local/sbin/etcdctl\n`,
    damages: [hung as unknown as Damage],
  });
  expect(damages).toMatchObject([{ code: 'program-shadowed' }, hung]);
});

it('one node is not believed about the port of another', () => {
  const fails = (node: string, path: Path) => node === 'w-1' && path === paths.tcp('10.0.0.1', 6443);
  expect(judge({ fails }).notices).toMatchObject([{ code: 'port-unreachable', node: 'w-1' }]);
});

it('blames the one node with a larger MTU', () =>
  expect(judge({ edit: swap('eth0|1500', 'eth0|9000') }).notices).toMatchObject([{ node: 'w-1' }]));

it('a CoreDNS that does not listen yet has not lost its upstream server', () =>
  expect(judge({ fails: (_, path) => path.includes(POD) })).toEqual(NOTHING));

it.each(['', 'flannel|subnet\nflannel|no-plugin', 'flannel|subnet\nflannel|no-config'])(
  'restarts flannel on a node that has lost a file: %j',
  (lines) =>
    expect(judge({ edit: swap('flannel|subnet', lines) }).damages).toMatchObject([
      { node: 'w-1', cure: { by: 'pods' } },
    ]),
);

it.each([
  ['01', []],
  ['07', [{ node: 'w-1', cure: { by: 'pods' } }]],
])('compares the MAC address %s of flannel with the published one', (end, damages) =>
  expect(judge({ edit: (text) => `${text}flannelmac|6a:31:9c:52:e4:${end}\n` }).damages).toMatchObject(damages),
);

it('blames no port for the packets that another MAC address loses', () => {
  const fails = (node: string, path: Path): boolean => path.includes(node === 'w-1' ? ':10.244.' : ':10.244.3.');
  expect(judge({ fails }).damages[0]?.code).toBe('port-unreachable');
  expect(judge({ fails, edit: (text) => `${text}flannelmac|6a:31:9c:52:e4:07\n` }).damages[0]?.code).toBe(
    'pod-network',
  );
});

it('reports forwarding that was off, although a probe pod has turned it on since', () => {
  const input = inputOf({ edit: (text) => `${text}off|net.ipv4.ip_forward\n` });
  const surveys = new Map([['w-1', { outcomes: new Map(), ...parseSurroundings(`${WELL}member|yes`) }]]);
  expect(withConditions([], memberView(input, surveys)).damages).toMatchObject([{ code: 'sysctl-overridden' }]);
});

describe('forwarding', () => {
  const [OFF, LINE] = ['off|net.ipv4.ip_forward\n', 'sysctl|/etc/sysctl.d/99-cis.conf:net.ipv4.ip_forward = 0\n'];
  const judged = (lines: string) => judge({ edit: (text) => `${text}${lines}` });

  it('that a file has turned off is an error, with the line to remove', () => {
    const [damage] = judged(OFF + LINE).damages;
    expect(damage?.evidence).toContain('/etc/sysctl.d/99-cis.conf: net.ipv4.ip_forward = 0');
    expect(damage?.fix).toEqual({
      text: 'on the node, remove the line from /etc/sysctl.d/99-cis.conf, and run sysctl -w net.ipv4.ip_forward=1',
    });
  });

  it('that is off without such a file has advice that needs no plan', () =>
    expect(judged(OFF).damages[0]?.fix).toEqual({ text: expect.stringContaining('run sysctl -w') as unknown }));

  it('that is on makes the line a notice', () =>
    expect(judged(LINE)).toMatchObject({ damages: [], notices: [{ code: 'sysctl-overridden' }] }));
});

it.each([
  ['10.0.0.12', true],
  ['10.0.0.0/8', false],
])('blames a blackhole for %s only if no other route is more specific', (range, isBlamed) => {
  const { damages } = judge({
    edit: (text) => `${text}route|10.0.0.0/24 dev eth0\nroute|blackhole ${range}\n`,
    fails: (node, path) => node === 'w-1' && path.includes('10.0.0.12'),
    symptoms: [{ subject: 'network', node: 'w-1' }],
  });
  expect([damages[0]?.code, damages[0]?.fix.text.includes('delete that route')]).toEqual([
    'port-unreachable',
    isBlamed,
  ]);
});

it('an adopted flannel may need no route through its link, and needs a symptom for a restart', () => {
  const edit = swap('flannel|routes', '');
  expect(judge({ edit }).damages).toMatchObject([{ cure: { by: 'pods' } }]);
  expect(judge({ edit, parts: USERS }).damages).toEqual([]);
});

it("a policy does not count after a rule for the links of another plugin's pods", () => {
  const edit = (text: string) => chain('forward', 'drop', 'iifname "cali*" accept')(text);
  expect(judge({ edit }).notices).toMatchObject([{ code: 'packets-rejected' }]);
  expect(judge({ edit, parts: USERS })).toEqual(NOTHING);
});

it('a NetworkPolicy on CoreDNS does not turn a harmless route into a cause', () => {
  const edit = (text: string) => `${text}route|10.244.9.0/24 dev eth9\n`;
  expect(judge({ edit, symptoms: [{ subject: 'pod network', node: 'w-1' }] }).damages).toHaveLength(1);
  expect(judge({ edit, fails: (node, path) => node !== 'w-1' && path.includes(POD) }).damages).toEqual([]);
});

it('finds full packets that only the overlay loses', () =>
  expect(judge({ fails: (_, path) => path.endsWith('.3.0:1450') }).damages).toMatchObject([
    { code: 'mtu-too-small', node: 'w-1' },
  ]));

it('the closed port of an add-on does not explain etcd', () => {
  const scene = { parts: withPort(4244, 'tcp', 'Hubble'), fails: (_: string, path: Path) => path.endsWith(':4244') };
  expect(judge({ ...scene, symptoms: [{ subject: 'network' }] }).damages).toEqual([]);
});

it('a kubelet that gives an API server no answer confirms its closed port', () => {
  const fails = (node: string, path: Path) => node === 'cp-2' && path === paths.tcp('10.0.0.21', 10_250);
  const symptoms = [{ subject: 'kubelet', node: 'w-1', isDoubtful: true }] as const;
  expect(judge({ fails, symptoms }).damages).toMatchObject([{ code: 'port-unreachable' }]);
});

it('a condition that breaks nothing costs no survey', () => {
  const broken = brokenConditions(memberView(inputOf({ edit: swap('| 10.0.0.254', '| 169.254.25.10 10.0.0.254') })));
  expect(broken.map(mayBeCause)).toEqual([false]);
});

it('advises the command of firewalld for its own chains', () => {
  const rules = ['ct status dnat accept', 'reject with icmpx admin-prohibited'];
  const edit = (text: string) =>
    `${chain('forward', 'accept', ...rules)(text).replaceAll('guard', 'firewalld')}firewall|firewalld.service\n`;
  expect(judge({ edit }).notices[0]?.fix).toContain('--zone=trusted --add-source=10.244.0.0/16');
});

it('opens a chain of iptables only for the pods', () => {
  const { notices } = judge({ edit: (text) => `${text}chain|legacy filter INPUT|input|drop\n` });
  expect(notices.find(({ code }) => code === 'packets-rejected')?.fix).toContain(
    'iptables-legacy -I INPUT -s 10.244.0.0/16 -j ACCEPT',
  );
});

it('quotes the names that a node has chosen in its advice', () => {
  const scene = { edit: (text: string) => `${text}shadow|/usr/local/sbin/a b;c\n` };
  expect(judge({ ...scene, symptoms: [{ subject: 'runtime' }] }).damages[0]?.fix.text).toBe(
    "rm '/usr/local/sbin/a b;c'",
  );
});

it('gives flannel time after its own start, and not after that of the kubelet', () => {
  const edit = swap('flannel|routes', '');
  expect(judge({ edit, isYoung: true }).damages).toMatchObject([{ code: 'pod-network' }]);
  expect(judge({ edit: (text) => edit(text).replace('flanneldstart|900.5', 'flanneldstart|9') })).toEqual(NOTHING);
});

it('finds a bridge with the address of another subnet, and restarts nothing for it', () =>
  expect(judge({ bridge: '10.244.7.1' }).damages).toMatchObject([
    { node: 'w-1', cure: { by: 'plan' }, evidence: [expect.stringContaining('cni0 has 10.244.7.1/24')] },
  ]));

it('a copy of a manifest is a cause only if a component of that node fails', () => {
  const manifestCopies = [{ path: '/etc/kubernetes/manifests/old.bak', component: 'kube-scheduler' }];
  const symptoms = [{ subject: 'control plane', node: 'w-1' }] as const;
  expect(judge({ host: { manifestCopies }, symptoms }).damages).toMatchObject([{ code: 'manifest-identity' }]);
  expect(judge({ host: { manifestCopies } })).toEqual(NOTHING);
});

it('a bridge that bypasses the packet filter is an error, although no probe shows it', () =>
  expect(judge({ edit: (text) => `${text}off|net.bridge.bridge-nf-call-iptables\n` }).damages).toMatchObject([
    { code: 'sysctl-overridden', fix: { command: 'kubewright apply' } },
  ]));
