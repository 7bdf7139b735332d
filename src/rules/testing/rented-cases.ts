import type { HostFacts } from '../../facts/host-facts.ts';
import type { BrokenCase } from './broken-case.ts';
import { withHost } from './healthy-snapshot.ts';
import { withMachine, withPreflight } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';

const withPublic = withMachine('w-1', ({ addresses }) => ({
  addresses: [...addresses, { interface: 'eth1', address: '203.0.113.7', prefixLength: 32 }],
}));

export const rentedCases: readonly PreflightCase[] = [
  ['a public address', withPublic, 'public-address-open', 'notice', 'w-1', 'eth1 has 203.0.113.7'],
  [
    'a running cloud-init',
    withPreflight('w-1', ['', 'firstboot|cloud']),
    'boot-unfinished',
    'notice',
    'w-1',
    'cloud-init',
  ],
  ['a failed cloud-init', withPreflight('w-1', ['', 'firstboot|failed']), 'boot-unfinished', 'notice', 'w-1', 'failed'],
  [
    'a search domain that answers every name',
    withPreflight('w-1', ['', 'wildcard|example.com']),
    'search-domain-wildcard',
    'warning',
    'w-1',
    'example.com',
  ],
];

const withPlatform = (traits: Partial<HostFacts['platform']>): BrokenCase[1] =>
  withHost('w-1', ({ platform }) => ({ platform: { ...platform, ...traits } }));

export const oldDefaultCases: readonly BrokenCase[] = [
  [
    'the file limit of a login',
    withPlatform({ hasCapSysResource: true, openFilesHardLimit: 4096 }),
    'old-default',
    'w-1',
    '4096',
  ],
  [
    'a resolver that the machine does not use',
    withPlatform({ isResolvedActive: true, isResolvedBypassed: true }),
    'old-default',
    'w-1',
    '/etc/resolv.conf',
  ],
];
