import type { UpgradeFacts } from '../../facts/upgrade/upgrade-facts.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { preflightNodes, readyInput, withMachine } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';
import { healthyClusterFacts } from './healthy-snapshot.ts';

const GIBIBYTE = 2 ** 30;

const worker: UpgradeFacts = { spaces: [{ path: '/var/lib', availableBytes: 10 * GIBIBYTE, mountPoint: '/' }] };
const members = preflightNodes
  .filter(({ role }) => role === 'control-plane')
  .map(({ name }, index) => ({ id: `a${index}`, name, peerURLs: [], isLearner: false }));
const server: NonNullable<UpgradeFacts['controlPlane']> = {
  etcdBytes: GIBIBYTE,
  members: known(members),
  requested: known([]),
  clients: known([]),
};
const controlPlane: UpgradeFacts = {
  spaces: [...worker.spaces, { path: '/etc/kubernetes', availableBytes: 10 * GIBIBYTE, mountPoint: '/' }],
  controlPlane: server,
};

/** An upgrade from 1.36 to 1.37 in which nothing is wrong, except on some nodes. */
function upgrading(
  changed: Readonly<Record<string, Fact<UpgradeFacts>>> = {},
  input: PreflightInput = readyInput,
): PreflightInput {
  const facts = preflightNodes.map(
    ({ name, role }) => [name, changed[name] ?? known(role === 'worker' ? worker : controlPlane)] as const,
  );
  return { ...input, upgrade: { from: '1.36.3', to: '1.37.2', facts: Object.fromEntries(facts) } };
}

const withServer = (seen: Partial<typeof server>): Fact<UpgradeFacts> =>
  known({ ...controlPlane, controlPlane: { ...server, ...seen } });
const CIDRS = 'networking.k8s.io/v1beta1 servicecidrs';
const client = { api: CIDRS, user: 'system:serviceaccount:shop:operator', agent: 'operator/v2', day: '2026-12-20' };
const kubeletWith = (...flags: readonly string[]): PreflightInput =>
  withMachine('w-1', () => ({
    processes: [
      {
        name: 'kubelet',
        pid: 9,
        startTicks: 1,
        args: ['/usr/local/bin/kubelet', '--config=/var/lib/kubelet/config.yaml', ...flags],
      },
    ],
  }));
const ofCluster = (input: PreflightInput): PreflightInput => ({
  ...input,
  snapshot: { ...input.snapshot, cluster: known({ ...healthyClusterFacts, nodes: {} }) },
});
const flag = (word: string) => ({ manualFlags: [{ node: 'cp-2', program: 'kube-apiserver', word }] });

/** Problems that prevent an upgrade. */
export const upgradeCases: readonly PreflightCase[] = [
  [
    'an API that the release removes',
    upgrading({ 'cp-1': withServer({ requested: known([{ api: CIDRS, removedIn: '1.37' }]) }) }),
    'removed-apis-used',
    'warning',
    undefined,
    'no audit log names the client',
  ],
  [
    'its client in the audit log',
    upgrading({ 'cp-2': withServer({ clients: known([client, { ...client, day: '2026-12-21' }]) }) }),
    ...(['removed-apis-used', 'warning', undefined] as const),
    `${CIDRS}: system:serviceaccount:shop:operator with operator/v2, last on 2026-12-21`,
  ],
  [
    'a second etcd member with the name of a node',
    upgrading({
      'cp-1': withServer({ members: known([...members, { id: 'b', name: 'cp-1', peerURLs: [], isLearner: false }]) }),
    }),
    'etcd-members-differ',
    'error',
    undefined,
    'cp-1 has several members',
  ],
  [
    'a node that fails a check of kubeadm',
    upgrading(
      { 'w-1': known({ ...worker, kubeadm: known([{ check: 'ContainerRuntimeVersion', why: 'could not connect' }]) }) },
      ofCluster(readyInput),
    ),
    'kubeadm-check',
    'warning',
    'w-1',
    'ContainerRuntimeVersion: could not connect',
  ],
  [
    'a flag of the kubelet against a field of the file',
    { ...kubeletWith('--max-pods=30'), kubeletSettings: () => ({ maxPods: 200 }) },
    'kubelet-setting-overridden',
    'warning',
    'w-1',
    'the kubelet runs with --max-pods=30, and the file has maxPods: 200',
  ],
  [
    'a flag that only a manifest has',
    { ...upgrading(), ...flag('--oidc-issuer-url=https://id.example') },
    'flags-dropped',
    'warning',
    'cp-2',
    'kube-apiserver --oidc-issuer-url',
  ],
  [
    'keys for Secrets that only a manifest names',
    { ...readyInput, ...flag('--encryption-provider-config=/etc/k.yaml') },
    'flags-dropped',
    'error',
    'cp-2',
    '/etc/k.yaml',
  ],
  [
    'a kubelet flag that the release has no more',
    upgrading({}, kubeletWith('--network-plugin=cni', '--v=4')),
    'kubelet-flags-removed',
    'error',
    'w-1',
    'kubelet --network-plugin',
  ],
  [
    'a disk that is too small for copies of etcd',
    upgrading({
      'cp-1': known({
        ...controlPlane,
        spaces: controlPlane.spaces.map((space) => ({ ...space, availableBytes: 3 * GIBIBYTE })),
      }),
    }),
    ...(['upgrade-space', 'error', 'cp-1'] as const),
    '/var/lib and /etc/kubernetes: 3072 MiB are free, and 4352 MiB are needed',
  ],
];

/** Not a reason against an upgrade. */
export const harmlessUpgrades: readonly (readonly [what: string, input: PreflightInput])[] = [
  ['nothing', upgrading()],
  [
    'an API that a later release removes',
    upgrading({ 'cp-1': withServer({ requested: known([{ api: CIDRS, removedIn: '1.38' }]) }) }),
  ],
  ['a manual flag without an upgrade', { ...readyInput, ...flag('--v=4') }],
];

/** What was not seen, and the words about it. */
export const unseenUpgrades: readonly (readonly [what: string, input: PreflightInput, unseen: object])[] = [
  [
    'an etcd that does not answer',
    upgrading({ 'cp-2': withServer({ members: unknown('refused') }) }),
    { node: 'cp-2', what: 'which members its etcd lists', why: 'refused' },
  ],
  [
    'a node that does not answer before an upgrade',
    upgrading({ 'w-1': unknown('it is off') }),
    { node: 'w-1', what: 'whether it is ready for the upgrade', why: 'it is off' },
  ],
  [
    'an API server without an audit log',
    upgrading({ 'cp-1': withServer({ clients: unknown('no log') }) }),
    { node: 'cp-1', what: 'which clients use APIs that 1.37 removes', why: 'no log' },
  ],
];
