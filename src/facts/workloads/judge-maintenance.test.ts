import { describe, expect, it } from 'vitest';
import { type ListedWorkloads } from '../../sim/encode-workloads.ts';
import { allocatableWith } from './allocatable.ts';
import { amountOf } from '../../model/quantity.ts';
import { type Maintenance, type NodeMaintenance } from './judge-maintenance.ts';
import { judgeRestore } from '../../operations/backup/facts/judge-restore.ts';
import {
  HOSTNAME,
  avoiding,
  budgetJson,
  claiming,
  localVolumeJson,
  nodeJson,
  ownedBy,
  pinnedTo,
  podJson,
  requesting,
  spreading,
  volumeJson,
} from './testing/api-objects.ts';
import { staticPodIn } from './static-pod.ts';
import { busyCluster } from './testing/busy-cluster.ts';
import { drain, upgrade, factsOf, judge, like, web } from '../testing/maintenance-bench.ts';

const removal: NodeMaintenance = { ...drain, leaves: { forGood: true, keepsDisks: false } };
const restart = (config?: Record<string, unknown>, isDrained = false): NodeMaintenance => ({
  node: 'w-1',
  restart: { config, isDrained },
});

describe('the filters of kubectl drain', () => {
  it('leave static pods, pods of DaemonSets and ended pods out', () => {
    const pods = [
      podJson('etcd-1', 'w-1', { metadata: { annotations: { 'kubernetes.io/config.mirror': 'x' } } }),
      podJson('agent-1', 'w-1', { metadata: ownedBy('DaemonSet', 'agent') }),
      podJson('done-1', 'w-1', { metadata: { ownerReferences: [] }, status: { phase: 'Succeeded' } }),
      podJson('web-2', 'w-2'),
      web,
    ];
    expect(judge({ pods, daemonSets: [{ metadata: { namespace: 'shop', name: 'agent' } }] })).toEqual(['moves web-1']);
  });

  it.each([
    [
      'has an owner, but no controller (operator-lifecycle-manager#1514)',
      { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner' }] },
      /no controller/,
    ],
    ['has lost its DaemonSet (kubernetes#109610)', ownedBy('DaemonSet', 'gone'), /its DaemonSet is gone/],
  ])('end a pod that %s only with --allow', (_what, metadata, why) => {
    const lines = judge({ pods: [podJson('web-1', 'w-1', { metadata })] });
    expect([lines, lines]).toEqual([like(/^ended pod shop\/web-1 \[pod-loss\]/), like(why)]);
  });

  it("evict the pod of another project's DaemonSet (openkruise/kruise#1831)", () =>
    expect(
      judge({ pods: [podJson('web-1', 'w-1', { metadata: ownedBy('DaemonSet', 'web', 'apps.kruise.io/v1alpha1') })] }),
    ).toEqual(['moves web-1']));
});

describe('a pod has nowhere to go', () => {
  const port = { containers: [{ ports: [{ hostPort: 80 }] }] };
  const sidecar = {
    containers: [{ resources: { requests: { cpu: '1' } } }],
    initContainers: [{ restartPolicy: 'Always', resources: { requests: { cpu: '500m' } } }],
  };

  it.each<readonly [string, object, ListedWorkloads, RegExp]>([
    [
      'with a local volume',
      claiming('db'),
      { volumes: [localVolumeJson('db', 'w-1')] },
      /no access to its volume db \(1\)/,
    ],
    ['with a node selector', { nodeSelector: { [HOSTNAME]: 'w-1' } }, {}, /node selector/],
    [
      'without a toleration',
      {},
      { nodes: [nodeJson('w-1'), nodeJson('w-2', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } })] },
      /taint gpu/,
    ],
    [
      'if a person has cordoned the other node',
      {},
      { nodes: [nodeJson('w-1'), nodeJson('w-2', { spec: { unschedulable: true } })] },
      /cordoned/,
    ],
    [
      'with a replica on every node (linkerd2#3939)',
      avoiding('web'),
      { pods: [podJson('web-2', 'w-2')] },
      /anti-affinity/,
    ],
    ['if its host port is taken', port, { pods: [podJson('other-1', 'w-2', { spec: port })] }, /host port 80\/TCP/],
    [
      'if its sidecar no longer fits',
      sidecar,
      { pods: [podJson('other-1', 'w-2', { spec: requesting({ cpu: '600m' }) })] },
      /too little cpu/,
    ],
    ['without a device', requesting({ 'nvidia.com/gpu': '1' }), {}, /too little nvidia.com\/gpu/],
  ])('%s', (_what, spec, lists, why) => {
    const lines = judge({ ...lists, pods: [podJson('web-1', 'w-1', { spec }), ...(lists.pods ?? [])] });
    expect([lines, lines]).toEqual([
      like(/^nowhere-to-go pod shop\/web-1 \[-\] .* until w-1 takes pods again$/),
      like(why),
    ]);
  });

  const two = ['web-1', 'web-2'].map((name) => podJson(name, 'w-1', { spec: requesting({ cpu: '1200m' }) }));

  it('after other pods have taken the room', () =>
    expect(judge({ pods: two })).toEqual(like(/^moves web-1/, /^nowhere-to-go pod shop\/web-2/)));

  it('on a node of the same batch', () =>
    expect(judge({ pods: [web] }, drain, { nodes: [drain, { ...drain, node: 'w-2' }] })).toEqual(
      like(/^nowhere-to-go .* there is no other node/),
    ));

  it('unless a node joins first', () => {
    const arrivals = [
      { name: 'w-3', labels: {}, taints: [], isCordoned: false, isMarked: false, capacity: {}, allocatable: undefined },
    ];
    expect(judge({ nodes: [nodeJson('w-1')], pods: two }, removal, { arrivals })).toEqual([
      'moves web-1',
      'moves web-2',
    ]);
  });

  it('and then uses up the budget of the next one (terraform-hcloud-kube-hetzner#1507)', () =>
    expect(judge({ nodes: [nodeJson('w-1')], pods: two, budgets: [budgetJson('web', [1, 2])] })).toEqual(
      like(/^cannot-move pod shop\/web-2 \[blocked-drain\] .* lets only 1 of its 2 pods/, /^nowhere/, /^nowhere/),
    ));

  it.each<readonly [string, NodeMaintenance, number, readonly string[]]>([
    ['uses up the budget of the next node that leaves', removal, 2, ['db-2']],
    ['leaves the rest of a larger budget to the next node that leaves', removal, 1, []],
    ['gives the budget back when its node returns', upgrade, 2, []],
  ])('and then %s', (_what, first, desired, blocked) => {
    const numbers = [1, 2, 3];
    const lists = {
      nodes: numbers.map((number) => nodeJson(`w-${number}`)),
      pods: numbers.map((number) => podJson(`db-${number}`, `w-${number}`, { spec: claiming(`db-${number}`) })),
      volumes: numbers.map((number) => localVolumeJson(`db-${number}`, `w-${number}`)),
      budgets: [budgetJson('db', [desired, 3])],
    };
    const lines = judge(lists, first, { nodes: [first, { ...first, node: 'w-2' }] });
    expect(lines.flatMap((line) => /^cannot-move pod shop\/(\S+) \[blocked-drain\]/.exec(line)?.[1] ?? [])).toEqual(
      blocked,
    );
  });
});

describe('pods that earlier steps have moved', () => {
  const TAINTED = { spec: { taints: [{ key: 'old', effect: 'NoSchedule' }] } };
  const turn = (node: string): NodeMaintenance => ({ node, drain: { how: 'evicts', together: node, canWait: true } });
  const after = (lists: ListedWorkloads, ...nodes: readonly NodeMaintenance[]) => judge(lists, drain, { nodes });
  const flagged = (lines: readonly string[]) => lines.filter((line) => /\[[a-z-]{2,}\]/.test(line));
  const pair = (spec: object = {}): ListedWorkloads => ({
    pods: [podJson('web-1', 'w-1', { spec }), podJson('web-2', 'w-2', { spec })],
    budgets: [budgetJson('web', [1, 2])],
  });

  it('block the next drain if their first node takes them no more', () =>
    expect(
      flagged(after({ ...pair(), nodes: [nodeJson('w-1', TAINTED), nodeJson('w-2')] }, turn('w-1'), turn('w-2'))),
    ).toEqual(
      like(/^cannot-move pod shop\/web-1 \[blocked-drain\] once it has moved here from w-1, .* only 1 of its 2/),
    ));

  it.each<readonly [string, object, number]>([
    ['no rules', {}, 2],
    ['half a node each', requesting({ memory: '1900Mi' }), 2],
    ['anti-affinity and one spare node', avoiding('web'), 3],
    ['a spread constraint and one spare node', spreading('web'), 3],
    ['a whole node each, and one spare node', requesting({ memory: '3Gi' }), 3],
  ])('are listed once in a healthy upgrade, with %s', (_what, spec, size) => {
    const names = ['w-1', 'w-2', 'w-3'].slice(0, size);
    const upgraded = names.flatMap((node) => [turn(node), { node, restart: { config: {}, isDrained: true } }]);
    const lists = { ...pair(spec), nodes: names.map((name) => nodeJson(name)) };
    expect(after(lists, ...upgraded)).toEqual(['moves web-1', 'moves web-2']);
  });

  it('need no flag in the upgrade of a busy cluster', () => {
    const names = Array.from({ length: 12 }, (_, number) => `w-${number}`);
    expect(flagged(after(busyCluster(names, 300), ...names.map(turn)))).toEqual([]);
  });

  it('need the flag for their data only once', () => {
    const state = { metadata: ownedBy('StatefulSet', 'db'), spec: { volumes: [{ name: 'data', emptyDir: {} }] } };
    expect(flagged(after({ pods: [podJson('db-0', 'w-1', state)] }, turn('w-1'), turn('w-2')))).toHaveLength(1);
  });

  const server = staticPodIn(
    JSON.stringify({ metadata: { name: 'api' }, spec: { priority: 2_000_001_000, ...requesting({ memory: '3Gi' }) } }),
    'w-2',
  )!;
  const grows: NodeMaintenance = { node: 'w-2', staticPods: [server] };
  const reserves: NodeMaintenance = { ...restart({ kubeReserved: { memory: '3Gi' } }), node: 'w-2' };
  const big = podJson('big-1', 'w-1', { spec: requesting({ memory: '2Gi' }) });

  it.each([grows, reserves])('are ended by a later step that takes their room', (step) => {
    expect(flagged(after({ pods: [big] }, turn('w-1'), step))).toEqual(
      like(/^ended pod shop\/big-1 \[pod-loss\] once it has moved here from w-1/),
    );
    expect(after({ pods: [big] }, step, turn('w-1'))).toEqual(like(/^nowhere-to-go .* too little memory/));
  });

  it('are safe from it if the scheduler has an emptier node, or if they have left again', () => {
    const pods = [big, podJson('small-1', 'w-2', { spec: requesting({ memory: '500Mi' }) })];
    const nodes = ['w-1', 'w-2', 'w-3'].map((name) => nodeJson(name));
    expect(flagged(after({ nodes, pods }, turn('w-1'), grows))).toEqual([]);
    expect(flagged(after({ pods }, turn('w-1'), turn('w-2'), grows))).toEqual([]);
  });

  it('do not go to a node that has left', () => {
    const nodes = ['w-1', 'w-2', 'w-3'].map((name) => nodeJson(name));
    expect(flagged(after({ nodes, pods: [big] }, { ...removal, node: 'w-3' }, turn('w-1'), grows))).toHaveLength(1);
    expect(after({ pods: [web] }, { ...removal, node: 'w-2' }, turn('w-1'))).toEqual(like(/there is no other node/));
  });
});

describe('data', () => {
  const db = { pods: [podJson('db-0', 'w-1', { spec: claiming('db') })] };
  const losses = (lists: ListedWorkloads, node = removal): readonly string[] =>
    judge(lists, node).filter((line) => line.startsWith('loses-data'));

  it.each([
    ['a local volume (local-path-provisioner#31)', localVolumeJson('db', 'w-1')],
    [
      'the volume of a driver for local disks',
      volumeJson('db', { csi: {}, ...pinnedTo('topology.topolvm.io/node', 'w-1') }),
    ],
    ['a hostPath without affinity', volumeJson('db', { hostPath: { path: '/srv/db' } })],
  ])('in %s is lost with its node', (_what, volume) => {
    const nodes = ['w-1', 'w-2'].map((name) => nodeJson(name, {}, { 'topology.topolvm.io/node': name }));
    expect(losses({ ...db, nodes, volumes: [volume] })).toEqual(
      like(/^loses-data volume db \[data-loss\] the data of PersistentVolumeClaim shop\/db is only on w-1/),
    );
  });

  it.each<readonly [string, object, NodeMaintenance]>([
    ['through a drain', localVolumeJson('db', 'w-1'), drain],
    [
      'if the machine joins again under its name',
      localVolumeJson('db', 'w-1'),
      { ...removal, leaves: { forGood: false, keepsDisks: true } },
    ],
    ['with a copy on another node', volumeJson('db', pinnedTo(HOSTNAME, 'w-1', 'w-2')), removal],
    ['on a disk of a zone', volumeJson('db', pinnedTo('zone', 'a')), removal],
  ])('stays %s', (_what, volume, node) =>
    expect(
      losses({ ...db, nodes: [nodeJson('w-1', {}, { zone: 'a' }), nodeJson('w-2')], volumes: [volume] }, node),
    ).toEqual([]),
  );

  it('in an emptyDir needs --allow only as the state of a StatefulSet (kyma#1195)', () => {
    const spec = { volumes: [{ name: 'tsdb', emptyDir: {} }] };
    const pods = [
      podJson('web-1', 'w-1', { spec }),
      podJson('prometheus-0', 'w-1', { spec, metadata: ownedBy('StatefulSet', 'prometheus') }),
    ];
    expect(losses({ pods }, drain)).toEqual(like(/web-1 \[-\] its emptyDir tsdb/, /prometheus-0 \[data-loss\]/));
  });

  it.each([drain, removal])('in an ephemeral volume counts like that in an emptyDir', (node) => {
    const spec = { volumes: [{ name: 'work', ephemeral: {} }] };
    const pods = [
      podJson('web-1', 'w-1', { spec }),
      podJson('etcd-0', 'w-1', { spec, metadata: ownedBy('StatefulSet', 'etcd') }),
    ];
    const volumes = ['web-1-work', 'etcd-0-work'].map((claim) => localVolumeJson(claim, 'w-1'));
    expect(losses({ pods, volumes }, node)).toEqual(
      like(/web-1 \[-\] its ephemeral volume work is deleted$/, /etcd-0 \[data-loss\]/),
    );
  });

  const writing = (path: string, { type = '', mount = {}, spec = {}, metadata = {} } = {}): ListedWorkloads => {
    const containers = [{ volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] }];
    const volumes = [{ name: 'data', hostPath: { path, type } }];
    return { pods: [podJson('db-0', 'w-1', { metadata, spec: { containers, volumes, ...spec } })] };
  };
  const pinned = { nodeSelector: { [HOSTNAME]: 'w-1' } };
  const safe = { annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' } };
  const ofClaim = (parts: { metadata?: object; spec?: object } = {}): ListedWorkloads => ({
    pods: [podJson('db-0', 'w-1', { ...parts, spec: { ...claiming('db'), ...parts.spec } })],
    volumes: [volumeJson('db', { hostPath: { path: '/srv/db' } })],
  });

  it.each<readonly [string, ListedWorkloads, NodeMaintenance]>([
    ['of a Deployment that moves', writing('/srv/db'), drain],
    ['of a StatefulSet that moves', writing('/srv/db', { metadata: ownedBy('StatefulSet', 'db') }), drain],
    ['of a pod for which room may appear', writing('/srv/db', { spec: { overhead: { cpu: '3' } } }), drain],
    ['of a pinned pod whose node leaves', writing('/srv/db', { spec: pinned }), removal],
    ['that only starts like a folder of the system', writing('/etcd'), drain],
    ['that a subPath names', writing('/', { mount: { subPath: 'srv/db' } }), drain],
    ['that leads out of a folder of the system', writing('/run/../srv'), drain],
    ['behind a claim', ofClaim(), drain],
  ])('in a hostPath %s needs --allow', (_what, lists, node) =>
    expect(losses(lists, node)).toEqual(like(/^loses-data pod shop\/db-0 \[data-loss\] .* the data (stays|leaves)/)),
  );

  it.each<readonly [string, ListedWorkloads]>([
    ...['/', '/etc/ssl', '/run', '/var/run/x', '/var/log/', '/var/lib/kubelet/plugins', '/dev/sda', '/opt/a.sock'].map(
      (path) => [path, writing(path)] as const,
    ),
    ...['Socket', 'CharDevice', 'BlockDevice'].map((type) => [type, writing('/srv/db', { type })] as const),
    ['read-only', writing('/srv/db', { mount: { readOnly: true } })],
    ['safe to evict', writing('/srv/db', { metadata: safe })],
    ['of a Job', writing('/srv/db', { metadata: ownedBy('Job', 'db', 'batch/v1') })],
  ])('is not expected in a hostPath: %s', (_what, lists) =>
    expect([...losses(lists, drain), ...losses(lists, removal)]).toEqual([]),
  );

  it.each<readonly [string, ListedWorkloads]>([
    ['is pinned to its node', writing('/srv/db', { spec: pinned })],
    [
      'is pinned and tolerates the cordon',
      writing('/srv/db', { spec: { ...pinned, tolerations: [{ operator: 'Exists' }] } }),
    ],
    ['is pinned and has a claim', ofClaim({ spec: pinned })],
    ['is safe to evict and has a claim', ofClaim({ metadata: safe })],
  ])('in a hostPath needs no --allow for a drain if the pod %s', (_what, lists) =>
    expect(losses(lists, drain)).toEqual([]),
  );

  describe('in the hostPath of replicas that avoid each other', () => {
    const WORKERS = ['w-1', 'w-2', 'w-3'];
    const data = {
      containers: [{ volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
      volumes: [{ name: 'data', hostPath: { path: '/srv/db' } }],
    };
    const replica = (name: string, node: string) => podJson(name, node, { spec: { ...data, ...avoiding('db') } });
    const replicas = WORKERS.map((node, at) => replica(`db-${at}`, node));
    const inTurns = (...batches: readonly (readonly string[])[]): Partial<Maintenance> => ({
      nodes: batches.flatMap((batch) =>
        batch.map((node) => ({ node, drain: { how: 'evicts', together: batch.join(), canWait: true } as const })),
      ),
    });
    const oneByOne = inTurns(['w-1'], ['w-2'], ['w-3']);
    const cordoned = [nodeJson('w-1', { spec: { unschedulable: true } }), nodeJson('w-2'), nodeJson('w-3')];
    const guard = podJson('guard-0', 'w-3', { spec: avoiding('db') });
    const [all, joining] = [['db-0', 'db-1', 'db-2'], factsOf({ nodes: [nodeJson('w-4')] }).nodes];

    it.each<readonly [string, readonly string[], Partial<Maintenance>, ListedWorkloads]>([
      ['one node after another', [], oneByOne, {}],
      ['one node that stays drained', [], { finishes: new Set() }, {}],
      ['two nodes at once', ['db-0', 'db-1'], inTurns(['w-1', 'w-2'], ['w-3']), {}],
      ['nodes that all stay drained', all, { ...oneByOne, finishes: new Set() }, {}],
      ['a node that joins', all, { ...oneByOne, arrivals: joining }, {}],
      ['a node that a person has cordoned', all, oneByOne, { nodes: cordoned }],
      ['a Pending replica', all, oneByOne, { pods: [...replicas, replica('db-3', '')] }],
      ['another pod that moves away', ['db-0', 'db-1'], oneByOne, { pods: [...replicas.slice(0, 2), guard] }],
      ['another pod that stays', [], inTurns(['w-1'], ['w-2']), { pods: [...replicas.slice(0, 2), guard] }],
    ])('with %s needs --allow for %j', (_what, pods, plan, lists) => {
      const lines = judge({ nodes: WORKERS.map((name) => nodeJson(name)), pods: replicas, ...lists }, drain, plan);
      expect(lines.flatMap((line) => /shop\/(\S+) \[data-loss\]/.exec(line)?.[1] ?? [])).toEqual(pods);
    });
  });

  it('is not expected in the folder that the file gives a kubelet', () =>
    expect(judge(writing('/mnt/kubelet/plugins'), drain, { kubeletFolders: ['/mnt/kubelet'] })).toEqual([
      'moves db-0',
    ]));

  it('in /tmp is not worth a word', () => {
    const spec = {
      volumes: [{ name: 'tmp', emptyDir: {} }],
      containers: [{ volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }] }],
    };
    expect(losses({ pods: [podJson('metrics-1', 'w-1', { spec })] }, drain)).toEqual([]);
  });

  it('of a backup is lost for nodes that the file does not have', () => {
    const { volumes } = factsOf({ volumes: ['w-1', 'w-2', 'w-3'].map((node) => localVolumeJson(`on-${node}`, node)) });
    const saved = {
      nodes: { 'w-1': '10.0.0.1', 'w-2': '10.0.0.2', 'w-3': '10.0.0.3' },
      volumes,
      pods: [{ name: 'shop/bare', node: 'w-1', hasOwner: false }],
    };
    expect(
      Object.fromEntries(judgeRestore(saved, new Map(Object.entries({ 'w-1': '10.0.0.1', 'w-2': '10.9.9.2' })))),
    ).toEqual({
      'w-1': [{ effect: 'ended', object: 'pod shop/bare', why: expect.any(String) }],
      'w-2': [{ effect: 'loses-data', object: 'volume on-w-2', why: expect.stringContaining('another address') }],
      'w-3': [{ effect: 'loses-data', object: 'volume on-w-3', why: expect.any(String), needs: 'data-loss' }],
    });
  });
});

it.each<readonly [string, Parameters<typeof podJson>[2], RegExp]>([
  [
    'a finalizer keeps after its deletion (test-infra#26611)',
    {
      metadata: { deletionTimestamp: '2026-01-02T00:00:00Z', finalizers: ['example.com/hold'] },
      status: { phase: 'Succeeded' },
    },
    /it was to be gone at 2026-01-02T00:00:00Z, but the finalizer example.com\/hold/,
  ],
  [
    'may need longer than the drain (k0sctl#724)',
    { spec: { terminationGracePeriodSeconds: 3600 } },
    /3600 s to end, and the drain waits 600 s/,
  ],
  [
    'tolerates the cordon (tigera/operator#2537)',
    { spec: { tolerations: [{ operator: 'Exists' }] } },
    /may start on the same node/,
  ],
])('names a pod that %s', (_what, parts, why) =>
  expect(judge({ pods: [podJson('web-1', 'w-1', parts)] }).filter((line) => line.startsWith('delays'))).toEqual(
    like(why),
  ),
);

describe('a restarted kubelet', () => {
  const born = (name: string, day: number, spec: object, status: object = {}): object =>
    podJson(name, 'w-1', { metadata: { creationTimestamp: `2026-01-0${day}T00:00:00Z` }, spec, status });
  const busy = [born('busy-2', 2, requesting({ cpu: '600m' })), born('busy-1', 1, requesting({ cpu: '600m' }))];
  const reserved = { systemReserved: { cpu: '1' } };

  it('admits all pods with the same settings', () => expect(judge({ pods: busy }, restart())).toEqual([]));
  it('ends the newest pods with more reserved CPU', () =>
    expect(judge({ pods: busy }, restart(reserved))).toEqual(like(/^ended pod shop\/busy-2 \[pod-loss\] .*OutOfcpu/)));
  it('ends them with a lower maxPods (kubernetes#130440)', () =>
    expect(judge({ pods: busy }, restart({ maxPods: 1 }))).toEqual(like(/busy-2 .*OutOfpods/)));
  it('keeps a limit that a flag sets, if the file does not change it', () => {
    const nodes = [nodeJson('w-1', { status: { allocatable: { cpu: '2', pods: '250' } } })];
    expect(
      judge(
        { nodes, pods: busy },
        { node: 'w-1', restart: { config: { maxPods: 1, v: 2 }, was: { maxPods: 1 }, isDrained: false } },
      ),
    ).toEqual([]);
  });
  it('has none to end after a drain', () => expect(judge({ pods: busy }, restart(reserved, true))).toEqual([]));

  it('ends a pod whose node has lost a label (kubernetes#99708)', () =>
    expect(judge({ pods: [born('web-1', 1, { nodeSelector: { region: 'r0' } })] }, restart())).toEqual(
      like(/^ended pod shop\/web-1 .*NodeAffinity/),
    ));

  it.each<[string, readonly string[], readonly string[], boolean]>([
    ['net.core.somaxconn', ['net.*'], [], true],
    ['net/core/somaxconn', ['net.core.somaxconn'], ['kernel.msg*'], true],
    ['net.core.somaxconn', ['net.*'], ['net.core.*'], false],
    ['net.ipv4.tcp_syncookies', ['net.*'], [], false],
    ['net.core.somaxconn', [], [], false],
  ])('judges a pod with the sysctl %s if the allowed ones go from %j to %j', (name, before, after, isEnded) => {
    const [was, config] = [{ allowedUnsafeSysctls: before }, { allowedUnsafeSysctls: after }];
    const pods = [born('web-1', 1, { securityContext: { sysctls: [{ name, value: '1' }] } })];
    expect(judge({ pods }, { node: 'w-1', restart: { config, was, isDrained: false } })).toEqual(
      isEnded ? like(/^ended pod shop\/web-1 \[pod-loss\].*SysctlForbidden/) : [],
    );
  });

  it('ends a Burstable pod for a newer critical one, and keeps a Guaranteed one', () => {
    const cpu = requesting({ cpu: '400m' });
    const pods = [
      born('db-1', 1, cpu, { qosClass: 'Guaranteed' }),
      born('web-1', 2, cpu),
      born('dns-1', 3, { ...cpu, priority: 2_000_000_000 }),
    ];
    expect(judge({ pods }, restart(reserved))).toEqual(like(/^ended pod shop\/web-1 .*critical pod shop\/dns-1/));
  });

  const GIB = 1024 ** 3;
  it.each<readonly [Record<string, unknown>, object]>([
    [{}, { pods: 110, cpu: 8000, memory: 8 * GIB - 100 * 1024 ** 2, 'ephemeral-storage': 900 }],
    [
      { kubeReserved: { cpu: '500m', memory: '1Gi' }, evictionHard: { 'memory.available': '25%' } },
      { cpu: 7500, memory: 5 * GIB, 'ephemeral-storage': 1000 },
    ],
    [
      { evictionHard: { 'memory.available': '0%' }, mergeDefaultEvictionSettings: true },
      { memory: 8 * GIB, 'ephemeral-storage': 900 },
    ],
    [
      { reservedSystemCPUs: '0-1,4', kubeReserved: { cpu: '1' }, podsPerCore: 5 },
      { cpu: 5000, pods: 40 },
    ],
  ])('with %j offers %j', (config, offered) =>
    expect(allocatableWith(config, { cpu: 8000, memory: 8 * GIB, 'ephemeral-storage': 1000 })).toMatchObject(offered),
  );
});

it.each([
  ['cpu', '1.1', 1100],
  ['cpu', '100u', 1],
  ['memory', '1.5Ki', 1536],
  ['memory', '12e3', 12_000],
  ['memory', '1E', 1e18],
  ['memory', 'much', 0],
])('%s %s is %d', (resource, quantity, amount) => expect(amountOf(resource, quantity)).toBe(amount));
