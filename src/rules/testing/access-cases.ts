import type { HostFacts } from '../../facts/host-facts.ts';
import { PKI_DIR, VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { reportedIn } from '../../model/reported.ts';
import { known } from '../../plan/fact.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import type { ExpectedCluster } from '../verify/expected-cluster.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import type { BrokenCase } from './broken-case.ts';
import { healthyInput } from './healthy-snapshot.ts';
import { withMachine, withPreflight } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';

const ADDRESS = '10.0.0.100';
const CERTIFICATE = `${PKI_DIR}/apiserver.crt`;
const FILE = {
  path: '/etc/kubewright/api-server/files/tracing-0123456789abcdef.yaml',
  sha256: 'f00d',
  key: 'tracing',
} as const;
const EXPECTED: Partial<ExpectedCluster> = { virtualAddress: ADDRESS, files: [FILE] };

const holding = ({ addresses }: HostFacts): Partial<HostFacts> => ({
  addresses: [
    ...addresses,
    ...reportedIn('address', [ADDRESS]).map((address) => ({
      interface: 'eth0',
      address,
      prefixLength: 32,
      isFloating: true as const,
    })),
  ],
});
const keepalived = ({ units }: HostFacts, active: string): Partial<HostFacts> => ({
  units: { ...units, [VIRTUAL_ADDRESS_UNIT]: { load: 'loaded', active, enabled: 'enabled', mainPid: 1 } },
});
const withFile = ({ files }: HostFacts, sha256: string): Partial<HostFacts> => ({
  files: { ...files, [FILE.path]: { type: 'file', sha256, sizeBytes: 1, mode: '600', owner: 'root:root' } },
});

function candidate(host: HostFacts): HostFacts {
  const certificate = host.certificates[CERTIFICATE];
  return {
    ...host,
    ...keepalived(host, 'active'),
    ...withFile(host, FILE.sha256),
    processes: host.processes.map((running) => ({
      ...running,
      args: [...running.args, `--tracing-config-file=${FILE.path}`],
    })),
    certificates: {
      ...host.certificates,
      ...(certificate && { [CERTIFICATE]: { ...certificate, addresses: [...certificate.addresses, ADDRESS] } }),
    },
  };
}

/**
 * A cluster with a virtual IP and a file. `change` gets the healthy facts of cp-2,
 * and those without these settings.
 */
function served(
  holders: readonly string[],
  change: (host: HostFacts, plain: HostFacts) => Partial<HostFacts> = () => ({}),
): VerifyInput {
  const hosts = Object.entries(healthyInput.snapshot.hosts).map(([name, fact]) => {
    if (fact.state !== 'known') return [name, fact] as const;
    const host = candidate(fact.value);
    return [
      name,
      known({
        ...host,
        ...(holders.includes(name) && holding(host)),
        ...(name === 'cp-2' && change(host, fact.value)),
      }),
    ] as const;
  });
  return {
    ...healthyInput,
    expected: { ...healthyInput.expected, ...EXPECTED },
    snapshot: { ...healthyInput.snapshot, hosts: Object.fromEntries(hosts) },
  };
}

export function droppedFor(node: string, detail = 'timed out'): VerifyInput {
  const input = served(['cp-1']);
  const answers = Object.entries(input.reach).map(([name, fact]) => {
    const virtualAddress = known({ isReady: name !== node, detail });
    return [name, fact.state === 'known' ? known({ ...fact.value, virtualAddress }) : fact] as const;
  });
  return { ...input, reach: Object.fromEntries(answers) };
}

export const accessCases: readonly BrokenCase[] = [
  ['a virtual IP that the network drops', droppedFor('w-1'), 'virtual-address', undefined, 'w-1 gets no answer'],
  [
    'two holders of the virtual IP',
    served(['cp-1', 'cp-3']),
    'virtual-address',
    undefined,
    `cp-1 holds ${ADDRESS}\ncp-3 holds ${ADDRESS}`,
  ],
  ['no holder of the virtual IP', served([]), 'virtual-address', undefined, 'no control plane has'],
  ['a worker with the virtual IP', served(['w-1']), 'virtual-address', 'w-1', 'w-1 holds'],
  [
    'a stopped keepalived',
    served(['cp-1'], (host) => keepalived(host, 'failed')),
    'virtual-address',
    'cp-2',
    'is failed',
  ],
  [
    'a certificate without the virtual IP',
    served(['cp-1'], (_, { certificates }) => ({ certificates })),
    'endpoint-certified',
    'cp-2',
    `lacks ${ADDRESS}`,
  ],
  [
    'an API server without its file',
    served(['cp-1'], (_, { processes }) => ({ processes })),
    'control-plane-files',
    'cp-2',
    'runs without --tracing-config-file',
  ],
  ['a file that is gone', served(['cp-1'], (_, { files }) => ({ files })), 'control-plane-files', 'cp-2', 'is absent'],
  [
    'a file that somebody has changed',
    served(['cp-1'], (host) => withFile(host, 'beef')),
    'control-plane-files',
    'cp-2',
    'was changed',
  ],
];

const asking = (input: PreflightInput): PreflightInput => ({
  ...input,
  wide: { ...input.wide, virtualAddress: ADDRESS },
});
const inSmallNetwork = withMachine('cp-2', ({ addresses }) => ({
  addresses: addresses.map((each) => ({ ...each, prefixLength: 26 })),
}));

const withoutNetwork = withMachine('cp-2', ({ addresses }) => ({
  addresses: addresses.map((each) => ({ ...each, prefixLength: 32, isFloating: true })),
}));

export const addressCases: readonly PreflightCase[] = [
  ['a virtual IP next to a /32', asking(withoutNetwork), 'virtual-address-unfit', 'error', 'cp-2', '10.0.0.12/32'],
  [
    'a virtual IP in a cloud',
    asking(withPreflight('cp-2', ['', 'vendor|Amazon EC2'])),
    'virtual-address-dropped',
    'warning',
    'cp-2',
    'Amazon EC2',
  ],
  [
    'a virtual IP that a machine has',
    asking(withMachine('cp-2', holding)),
    'virtual-address-unfit',
    'error',
    'cp-2',
    'already has',
  ],
  [
    'a virtual IP in another network',
    asking(inSmallNetwork),
    'virtual-address-unfit',
    'error',
    'cp-2',
    'none of its networks: 10.0.0.12/26',
  ],
];
