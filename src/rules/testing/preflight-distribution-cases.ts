import { everyHostPackage } from '../../catalogue/distributions.ts';
import { writtenPlatform, writtenRpms, type WrittenName } from '../../facts/testing/written-machines.ts';
import { preflightWith } from '../../facts/testing/recorded-preflight.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { withMachine } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';

type Change = readonly [from: string, to: string];

const BY_DNF: Change = ['manager|apt', 'manager|dnf'];

/** The same, but one machine has this distribution, and these lines in its recording differ. */
function withSystem(
  system: WrittenName,
  changes: readonly Change[] = [],
  facts: Partial<HostFacts> = {},
): PreflightInput {
  return withMachine('w-1', ({ platform, preflight }) => ({
    ...facts,
    platform: { ...platform, ...writtenPlatform(system) },
    ...(preflight !== undefined && { preflight: { ...preflightWith(...changes), links: preflight.links } }),
  }));
}

const untried = (system: WrittenName, evidence: string, ...changes: readonly Change[]): PreflightCase => [
  system,
  withSystem(system, changes),
  'os-untried',
  'warning',
  'w-1',
  evidence,
];

const unsupported = (
  wrong: string,
  system: WrittenName,
  evidence: string,
  ...changes: readonly Change[]
): PreflightCase => [wrong, withSystem(system, changes), 'os-unsupported', 'error', 'w-1', evidence];

const rpmsWithoutHaproxy = Object.fromEntries(Object.entries(writtenRpms).filter(([name]) => name !== 'haproxy'));
const fromBundle: PreflightInput['packages'] = { from: { osId: 'debian', osVersion: '12' } };
const installed = Object.fromEntries(everyHostPackage.map((name) => [name, '1']));

const STOCK_RHEL: readonly Change[] = [
  BY_DNF,
  ['selinux|', 'selinux|1'],
  ['nft_compat|yes', 'nft_compat|no'],
  ['', 'firewall|firewalld.service'],
];
const UFW_ON: readonly Change[] = [
  [
    '',
    'firewall|ufw.service\nfirewall|chain INPUT of nftables table ip filter\n' +
      'firewall|chain FORWARD of nftables table ip6 filter',
  ],
];

/** The same, with a cluster file that permits all changes to machines. */
export function prepared(input: PreflightInput): PreflightInput {
  const firewall = {
    nodeNetworks: [],
    otherNodes: { members: input.nodes.map(({ address }) => address) },
    apiClients: [],
  };
  return {
    ...input,
    wide: { ...input.wide, machines: { swap: 'disable', selinux: 'label', kernelModules: 'install', firewall } },
  };
}

/** Findings that depend on the distribution of a machine. */
export const distributionCases: readonly PreflightCase[] = [
  ...(['Ubuntu 22.04', 'Ubuntu 24.04', 'Ubuntu 26.04'] as const).map((system): PreflightCase => [
    system,
    withSystem(system),
    'os-untried',
    'notice',
    'w-1',
    'an imitation',
  ]),
  untried('Rocky Linux 10', 'which is untested', BY_DNF),
  untried('Rocky Linux 9', 'it is Rocky Linux 9.4 (Blue Onyx), which is untested', BY_DNF),
  untried('AlmaLinux 9', 'which is untested', BY_DNF),
  untried('CentOS Stream 9', 'which is untested', BY_DNF),
  untried('RHEL 9', 'which is untested', BY_DNF),
  untried('Debian 14', 'it is Debian GNU/Linux 14 (forky), which is unknown'),
  untried('Linux Mint 22', 'it is Linux Mint 22, which is unknown'),
  untried('Fedora 41', 'it is Fedora Linux 41 (Server Edition), which is unknown', BY_DNF),
  unsupported('a family of which nothing is known', 'Alpine', 'it is Alpine Linux v3.20', ['manager|apt\n', '']),
  unsupported('a release that is too old', 'Ubuntu 20.04', 'it is Ubuntu 20.04.6 LTS'),
];

/** Machines with several findings: code, severity and fix of each. */
export const distributionReports: readonly (readonly [
  what: string,
  input: PreflightInput,
  told: readonly (readonly [code: string, severity: string, fix: string])[],
])[] = [
  [
    'Debian 10',
    withSystem('Debian 10'),
    [
      ['os-unsupported', 'error', 'use one of these: Debian 12 and 13, Ubuntu 22.04, 24.04 and 26.04. Untested: RHEL'],
      ['kernel-unsupported', 'warning', 'install a kernel 6.x'],
    ],
  ],
  [
    'RHEL 8',
    withSystem('Rocky Linux 8', [BY_DNF]),
    [
      ['os-unsupported', 'error', 'use one of these'],
      ['kernel-unsupported', 'warning', 'install a kernel 6.x'],
    ],
  ],
  [
    'RHEL 9 without dnf',
    withSystem('Rocky Linux 9', [['manager|apt\n', '']]),
    [
      ['os-unsupported', 'error', 'use one of these'],
      ['os-untried', 'warning', 'continue with --allow'],
    ],
  ],
  [
    'RHEL 10 as it is installed: a firewall, SELinux, few modules',
    withSystem('Rocky Linux 10', STOCK_RHEL),
    [
      ['os-untried', 'warning', 'continue with --allow'],
      [
        'kernel-feature-missing',
        'error',
        'spec.machines.kernelModules: install, or run dnf install kernel-modules-extra-6.12.0-55.12.1.el10_0.x86_64',
      ],
      ['firewall-active', 'warning', 'spec.machines.firewall: open'],
      ['selinux-enforcing', 'error', 'spec.machines.selinux: label'],
    ],
  ],
  [
    'the same, if the file lets kubewright prepare it',
    prepared(withSystem('Rocky Linux 10', STOCK_RHEL)),
    [
      ['os-untried', 'warning', 'continue with --allow'],
      ['selinux-enforcing', 'notice', 'nothing to do'],
    ],
  ],
  [
    'Ubuntu with its firewall on',
    withSystem('Ubuntu 24.04', UFW_ON),
    [
      ['os-untried', 'notice', 'nothing to do'],
      ['firewall-active', 'warning', 'spec.machines.firewall: open'],
    ],
  ],
  [
    'the same, if the file lets kubewright open it',
    prepared(withSystem('Ubuntu 26.04', UFW_ON)),
    [['os-untried', 'notice', 'nothing to do']],
  ],
  [
    "RHEL 9 that lacks a package, and a bundle, whose packages are Debian's",
    { ...withInstalled(withSystem('Rocky Linux 9', [BY_DNF], { packages: rpmsWithoutHaproxy })), packages: fromBundle },
    [
      ['os-untried', 'warning', 'continue with --allow'],
      ['packages-out-of-reach', 'error', 'install them'],
    ],
  ],
  [
    'RHEL 9 that has all packages, and a bundle',
    { ...withInstalled(withSystem('Rocky Linux 9', [BY_DNF], { packages: writtenRpms })), packages: fromBundle },
    [['os-untried', 'warning', 'continue with --allow']],
  ],
  [
    'RHEL 9 with what others have installed, and a kernel without its modules',
    withSystem('Rocky Linux 9', [
      BY_DNF,
      ['feature|vxlan|yes', 'feature|vxlan|no'],
      ['', 'program|/usr/bin/containerd'],
    ]),
    [
      ['os-untried', 'warning', 'continue with --allow'],
      ['kernel-feature-missing', 'error', 'dnf install kernel kernel-modules, and restart'],
      ['programs-in-the-way', 'error', 'dnf remove containerd.io docker-ce'],
    ],
  ],
];

/** The other machines have every package. */
function withInstalled(input: PreflightInput): PreflightInput {
  const hosts = Object.entries(input.snapshot.hosts).map(
    ([hostId, fact]) =>
      [
        hostId,
        hostId === 'w-1' || fact.state !== 'known' ? fact : { ...fact, value: { ...fact.value, packages: installed } },
      ] as const,
  );
  return { ...input, snapshot: { ...input.snapshot, hosts: Object.fromEntries(hosts) } };
}
