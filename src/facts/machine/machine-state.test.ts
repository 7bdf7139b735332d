import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { UFW_MARK } from '../../shell/firewall-shell.ts';
import { MACHINE_STATE, parseMachineState } from './machine-state.ts';

const root = new FakeRoot();
afterAll(() => root.remove());

const POLICIES = `kubewright-input (active)
  priority: -100
  rich rules: 
\trule family="ipv4" source address="10.0.0.11" port port="2379" protocol="tcp" accept
\trule family="ipv4" source address="$(reboot)" port port="2379" protocol="tcp" accept

kubewright-pods (active)
  rich rules: 
\trule family="ipv4" destination address="10.244.0.0/16" accept

office (active)
  rich rules: 
\trule family="ipv4" source address="192.0.2.0/24" accept
`;

const TUPLES = [
  `allow udp 8472 0.0.0.0/0 any 10.0.0.0/24 in ${UFW_MARK}`,
  `route:allow any any 0.0.0.0/0 any 10.244.0.0/16 in ${UFW_MARK}`,
  'allow_log tcp 6443 0.0.0.0/0 any 0.0.0.0/0 in',
  'allow tcp 10250 0.0.0.0/0 any 10.0.0.21 in_eth1',
  'deny tcp 2379 0.0.0.0/0 any 0.0.0.0/0 in',
];

it("reads kubewright's rules, and those of the user that admit the same packets", () => {
  root.standIn('systemctl');
  root.standIn('firewall-cmd', `cat ${root.at('policies')}`);
  writeFileSync(root.at('policies'), POLICIES);
  writeFileSync(root.at('ufw.conf'), 'ENABLED=yes\n');
  writeFileSync(root.at('user.rules'), TUPLES.map((tuple) => `### tuple ### ${tuple}\n`).join(''));
  writeFileSync(root.at('user6.rules'), `### tuple ### allow udp 8472 ::/0 any 2001:db8::21 in ${UFW_MARK}\n`);
  const script = MACHINE_STATE.replaceAll('/etc/ufw/', `${root.path}/`);
  const { stdout } = spawnSync('sh', ['-c', script], {
    encoding: 'utf8',
    env: { PATH: `${root.at('bin')}:/usr/bin:/bin` },
  });
  expect(parseMachineState(stdout).firewalls).toEqual({
    firewalld: { own: ['2379/tcp from 10.0.0.11', 'forward to 10.244.0.0/16'], others: [] },
    ufw: {
      own: ['8472/udp from 10.0.0.0/24', '8472/udp from 2001:db8::21', 'forward from 10.244.0.0/16'],
      others: ['6443/tcp from 0.0.0.0/0'],
    },
  });
});

it.each([
  ['  sources: 192.0.2.0/24 10.244.0.0/16', ['forward from 10.244.0.0/16']],
  ['  interfaces: eth0', []],
])('counts the rule for packets of pods in firewalld only if their range has a zone: %s', (ofZone, own) => {
  root.standIn('systemctl');
  const rule = 'rule family="ipv4" source address="10.244.0.0/16" accept';
  root.standIn(
    'firewall-cmd',
    `case $1 in --get-active-zones) printf 'public (default)\\n${ofZone}\\n' ;; ` +
      `*) printf 'kubewright-pods (active)\\n\\t${rule}\\n' ;; esac`,
  );
  const script = MACHINE_STATE.replaceAll('/etc/ufw/', `${root.path}/`);
  const { stdout } = spawnSync('sh', ['-c', script], {
    encoding: 'utf8',
    env: { PATH: `${root.at('bin')}:/usr/bin:/bin` },
  });
  expect(parseMachineState(stdout).firewalls.firewalld?.own).toEqual(own);
});

it('reads rules for VRRP, also those of a ufw that does not know the protocol', () => {
  const ofUfw = [
    ['vrrp', '10.0.0.11'],
    ['any', '10.0.0.12'],
  ].map(([protocol, from]) => `ufw|allow ${protocol} any 0.0.0.0/0 any ${from} in ${UFW_MARK}`);
  const lines = [
    'active|ufw',
    ...ofUfw,
    'active|firewalld',
    'firewalld|rule family="ipv4" source address="10.0.0.13" protocol value="vrrp" accept',
  ];
  expect(parseMachineState(lines.join('\n')).firewalls).toMatchObject({
    ufw: { own: ['vrrp from 10.0.0.11', 'vrrp from 10.0.0.12'] },
    firewalld: { own: ['vrrp from 10.0.0.13'] },
  });
});
