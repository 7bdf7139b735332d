import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { POLICY_REMOVAL, policyPrograms } from './policy-programs.ts';

const { ipv4: POLICY_PROGRAMS, dualStack: DUAL_STACK_PROGRAMS } = policyPrograms({
  isClosed: true,
  deletesChains: true,
});

const KERNEL = [
  ...[
    '*filter',
    ':INPUT ACCEPT [0:0]',
    ':KUBE-SERVICES - [0:0]',
    ':KUBE-ROUTER-INPUT - [0:0]',
    ':KUBE-POD-FW-OLD - [0:0]',
  ],
  ...[
    '-A INPUT -j KUBE-ROUTER-INPUT',
    '-A KUBE-SERVICES -j REJECT',
    '-A KUBE-ROUTER-INPUT -s 10.0.0.1/32 -j KUBE-POD-FW-OLD',
    'COMMIT',
  ],
];
let root = '';

/** The programs come before the fake ones in the PATH, like in the container. */
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'programs-'));
  const put = (path: string, text: string): void => {
    writeFileSync(join(root, path), text);
    chmodSync(join(root, path), 0o755);
  };
  for (const directory of ['programs', 'real', 'backend']) mkdirSync(join(root, directory));
  for (const [name, text] of Object.entries(POLICY_PROGRAMS))
    put(`programs/${name}`, text.replaceAll('/run/policies', root));
  put('backend/iptables-save', `#!/bin/sh\ncat <<'END'\n${KERNEL.join('\n')}\nEND\n`);
  put('backend/iptables-restore', `#!/bin/sh\necho "$*" > ${root}/words; cat > ${root}/restored\n`);
  put('programs/ip6tables-restore', DUAL_STACK_PROGRAMS['ip6tables-restore'].replaceAll('/run/policies', root));
  put('backend/ip6tables-save', '#!/bin/sh\n');
  put('backend/ip6tables-restore', `#!/bin/sh\ncat > ${root}/restored6\n`);
  put('backend/iptables', '#!/bin/sh\nprintf \'%s\\n\' "$@"\n');
  put('real/xtables-nft-multi', `#!/bin/sh\nname=$1; shift; exec "${root}/backend/$name" "$@"\n`);
  // The wrappers of upstream's image, on a read-only root.
  for (const name of ['iptables', 'iptables-save', 'iptables-restore'])
    put(`real/${name}`, '#!/bin/sh\necho No valid subcommand given >&2; exit 1\n');
  put(
    'real/ipset',
    "#!/bin/sh\nprintf '%s\\n' 'create KUBE-SRC-A hash:ip' " +
      "'add KUBE-SRC-A 10.0.0.1' 'create others hash:ip' 'add others 9.9.9.9'\n",
  );
});
afterAll(() => rmSync(root, { recursive: true }));

const run = (program: keyof typeof DUAL_STACK_PROGRAMS, args: readonly string[], input = ''): readonly string[] =>
  execFileSync(join(root, 'programs', program), args, {
    input,
    encoding: 'utf8',
    env: { PATH: `${root}/programs:${root}/real:${process.env['PATH'] ?? ''}` },
  })
    .trim()
    .split('\n');

it('shows kube-router only its own chains and sets', () => {
  expect(run('iptables-save', ['-t', 'filter'])).toEqual([KERNEL[0], KERNEL[3], KERNEL[4], KERNEL[7], KERNEL[8]]);
  expect(run('ipset', ['save'])).toEqual(['create KUBE-SRC-A hash:ip', 'add KUBE-SRC-A 10.0.0.1']);
});

it('gives IPv6 rules the names that their sets have, and lets pods find their neighbors', () => {
  const rule = (prefix: string): string =>
    `-A KUBE-NWPLCY-A -m set --match-set ${prefix}KUBE-SRC-A src -m set --match-set inet6:KUBE-DST-A dst -j RETURN`;
  run('ip6tables-restore', [], ['*filter', ':KUBE-POD-FW-A - [0:0]', rule(''), 'COMMIT', ''].join('\n'));
  const neighbors = [135, 136].map(
    (type) => `-I KUBE-POD-FW-A 1 -p ipv6-icmp -m icmp6 --icmpv6-type ${type} -j RETURN`,
  );
  expect(readFileSync(join(root, 'restored6'), 'utf8').trim().split('\n')).toEqual([
    '*filter',
    ':KUBE-POD-FW-A - [0:0]',
    rule('inet6:'),
    ...neighbors,
    'COMMIT',
  ]);
});

it('adds no rule to an IPv6 chain that the controller deletes', () => {
  const lines = ['*filter', ':KUBE-POD-FW-A - [0:0]', '-X KUBE-POD-FW-A', 'COMMIT'];
  run('ip6tables-restore', [], [...lines, ''].join('\n'));
  expect(readFileSync(join(root, 'restored6'), 'utf8').trim().split('\n')).toEqual(lines);
});

it.each([
  ['echo-request', '8', false],
  ['destination-unreachable', '3', true],
])('lets ICMP %s (%s) pass all policies: %s', (name, number, passes) => {
  const rule = (type: string): string => `-A KUBE-NWPLCY-COMMON -p icmp -m icmp --icmp-type ${type} -j ACCEPT`;
  expect(run('iptables', rule(name).split(' ')).includes(name)).toBe(passes);
  run('iptables-restore', [], ['*filter', rule(number), 'COMMIT', ''].join('\n'));
  expect(readFileSync(join(root, 'restored'), 'utf8').includes(rule(number))).toBe(passes);
});

it(
  'has it replace only these, without the rule that would overrule others, ' +
    'and with comments that the kernel takes',
  () => {
    const long = `-A KUBE-POD-FW-NEW -m comment --comment "run through nw policy ${'x'.repeat(253)}" -j DROP`;
    const accept = '-A KUBE-ROUTER-INPUT -m mark --mark 0x20000/0x20000 -j ACCEPT';
    run(
      'iptables-restore',
      ['--wait', '-T', 'filter'],
      ['*filter', ':KUBE-ROUTER-INPUT - [0:0]', ':KUBE-POD-FW-NEW - [0:0]', long, accept, 'COMMIT', ''].join('\n'),
    );
    const restored = readFileSync(join(root, 'restored'), 'utf8').trim().split('\n');
    expect(readFileSync(join(root, 'words'), 'utf8').trim()).toBe('--noflush --wait -T filter');
    expect(restored.filter((line) => !line.includes('xxx'))).toEqual([
      ...[
        '*filter',
        ':KUBE-ROUTER-INPUT - [0:0]',
        ':KUBE-POD-FW-NEW - [0:0]',
        ':KUBE-POD-FW-OLD - [0:0]',
        '-X KUBE-POD-FW-OLD',
        'COMMIT',
      ],
    ]);
    expect(/--comment "([^"]*)" -j DROP/.exec(restored.join('\n'))?.[1]?.length).toBeLessThan(256);
  },
);

it('keeps one copy of a rule that an iptables with a broken check has added twice', () => {
  const rule = '-A KUBE-ROUTER-INPUT -d 10.96.0.0/16 -j RETURN';
  const lines = ['*filter', ':KUBE-ROUTER-INPUT - [0:0]', ':KUBE-POD-FW-OLD - [0:0]', rule];
  run('iptables-restore', [], [...lines, rule, 'COMMIT', ''].join('\n'));
  expect(readFileSync(join(root, 'restored'), 'utf8').trim().split('\n')).toEqual([...lines, 'COMMIT']);
});

it('passes single commands on, but lets none of them overrule the rules of others', () => {
  const words = [
    '-A',
    'KUBE-NWPLCY-TAIL',
    '--comment',
    'accept netpol-ok',
    '-m',
    'mark',
    '--mark',
    '0x20000/0x20000',
    '-j',
  ];
  expect(run('iptables', [...words, 'ACCEPT', '--wait'])).toEqual([...words, 'RETURN', '--wait']);
  expect(run('iptables', ['-A', 'KUBE-NWPLCY-COMMON', '-j', 'ACCEPT'])).toEqual([
    '-A',
    'KUBE-NWPLCY-COMMON',
    '-j',
    'ACCEPT',
  ]);
});

it('removes the rules without the wrappers', () => {
  const script = POLICY_REMOVAL.replaceAll('/run/policies', root).replace(/^exec sleep.*$/m, '');
  execFileSync('sh', ['-c', script], { env: { PATH: `${root}/real:${process.env['PATH'] ?? ''}` } });
  expect(readFileSync(join(root, 'restored'), 'utf8')).toContain(
    '-D INPUT -j KUBE-ROUTER-INPUT\n-X KUBE-ROUTER-INPUT\n-X KUBE-POD-FW-OLD\n',
  );
});
