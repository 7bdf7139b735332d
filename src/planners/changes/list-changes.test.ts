import { parse, stringify } from 'yaml';
import { describe, expect, it } from 'vitest';
import { NODE_LIST } from '../../facts/kubelet-addresses.ts';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import { foreign } from '../../model/foreign.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../testing/any-cluster.ts';
import { inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, withCluster } from '../testing/running.ts';

const KUBEADM_CONFIG = 'kube-system/kubeadm-config';
const cluster = clusterOf(plainEntry);
const made = runningSnapshot(cluster);

/** The cluster after a run, with registered addresses of its nodes. Somebody has changed kubeadm's configuration. */
function running(configuration: object = {}): Snapshot {
  return withCluster(made, ({ nodes, configMaps }) => {
    const { ClusterConfiguration = '' } = configMaps[KUBEADM_CONFIG] ?? {};
    return {
      configMaps: {
        ...configMaps,
        [KUBEADM_CONFIG]: {
          ClusterConfiguration: foreign(stringify({ ...(parse(ClusterConfiguration) as object), ...configuration })),
        },
      },
      nodes: Object.fromEntries(
        Object.values(nodes).map((node) => [
          node.name,
          {
            ...node,
            internalIPs: plainEntry.nodes.flatMap(({ name, address }) => (name === node.name ? [address] : [])),
          },
        ]),
      ),
    };
  });
}

function configurationOf({ cluster: seen }: Snapshot): Readonly<Record<string, unknown>> {
  const { ClusterConfiguration = '' } = seen.state === 'known' ? (seen.value.configMaps[KUBEADM_CONFIG] ?? {}) : {};
  return parse(ClusterConfiguration) as Record<string, unknown>;
}

const changes = (snapshot: Snapshot, entry: Partial<ClusterEntry> = {}): readonly string[] =>
  planDeploy(inputFor(clusterOf({ ...plainEntry, ...entry }), snapshot)).unsupported.map(({ about }) =>
    'node' in about ? `node ${about.node}` : Object.values(about).join(),
  );

it('a cluster that is as the file says has nothing to refuse', () => expect(changes(running())).toEqual([]));

describe('defaults of a running cluster are those that it was created with', () => {
  const flagsOf = (component: string, snapshot: Snapshot): readonly string[] =>
    ((configurationOf(snapshot)[component] as { extraArgs?: readonly { name: string }[] }).extraArgs ?? []).map(
      ({ name }) => name,
    );
  /** A cluster from before the defaults had versions. */
  const first = (): Snapshot => {
    const older = running({
      apiServer: { certSANs: [] },
      controllerManager: { extraArgs: [{ name: 'node-monitor-grace-period', value: '30s' }] },
      scheduler: undefined,
    });
    return withCluster(older, ({ configMaps }) => ({
      configMaps: {
        ...configMaps,
        'kube-system/kubewright': {
          'applied.json': foreign('{"networkPlugin":"flannel","kubelet":{}}'),
          digest: foreign('0'),
        },
      },
    }));
  };

  it('new clusters do not serve profiles', () => {
    for (const component of ['apiServer', 'controllerManager', 'scheduler'])
      expect(flagsOf(component, made)).toContain('profiling');
  });
  it('a cluster without a recorded version keeps the first defaults', () => expect(changes(first())).toEqual([]));
  it('a cluster whose first run died before it recorded them is recognised by its flags', () => {
    const unrecorded = withCluster(running(), ({ configMaps }) => ({
      configMaps: Object.fromEntries(Object.entries(configMaps).filter(([name]) => name !== 'kube-system/kubewright')),
    }));
    expect(changes(unrecorded)).toEqual([]);
  });
  it('a file that sets a flag to its default has changed nothing', () =>
    expect(changes(first(), { controllerManager: { extraArgs: { 'node-monitor-grace-period': '30s' } } })).toEqual([]));
});

describe('what differs is refused, by its field', () => {
  it.each<readonly [field: string, configuration: object]>([
    ['metadata.name', { clusterName: 'other' }],
    ['spec.kubernetes.version', { kubernetesVersion: 'v1.38.0' }],
    ['spec.endpoint', { controlPlaneEndpoint: '10.0.0.11:6443' }],
    ['spec.endpoint', { controlPlaneEndpoint: undefined }],
    [
      'spec.network.podCIDR',
      { networking: { podSubnet: '10.200.0.0/16', serviceSubnet: '10.96.0.0/16', dnsDomain: 'cluster.local' } },
    ],
    [
      'spec.network.serviceCIDR',
      { networking: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.97.0.0/16', dnsDomain: 'cluster.local' } },
    ],
    [
      'spec.dns.domain',
      { networking: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16', dnsDomain: 'other.local' } },
    ],
  ])('%s', (field, configuration) => expect(changes(running(configuration))).toEqual([field]));

  it.each<readonly [field: string, entry: Partial<ClusterEntry>]>([
    ['spec.network.plugin', { plugin: 'none' }],
    ['node w-1', { nodes: plainEntry.nodes.filter(({ name }) => name !== 'w-1') }],
    [
      'node w-1',
      { nodes: plainEntry.nodes.map((node) => (node.name === 'w-1' ? { ...node, address: '10.0.0.99' } : node)) },
    ],
    [
      'node cp-3',
      { nodes: plainEntry.nodes.map((node) => (node.name === 'cp-3' ? { ...node, role: 'worker' } : node)) },
    ],
    [
      'node w-1',
      { nodes: plainEntry.nodes.map((node) => (node.name === 'w-1' ? { ...node, role: 'control-plane' } : node)) },
    ],
  ])('%s, changed in the file', (field, entry) => expect(new Set(changes(running(), entry))).toEqual(new Set([field])));

  it.each<readonly [what: string, node: string, change: object]>([
    ['another name', 'w-1', { name: 'w-9' }],
    ['another role', 'cp-3', { role: 'worker' }],
    ['another role', 'w-1', { role: 'control-plane' }],
  ])('%s of %s is told once, and nothing of a node of another cluster', (_what, node, change) => {
    const nodes = plainEntry.nodes.map((each) => (each.name === node ? { ...each, ...change } : each));
    expect(changes(running(), { nodes })).toEqual([`node ${node}`]);
  });

  it('but not settings that planners carry out', () => {
    const settings = {
      certSANs: ['k8s.example.com'],
      extraArgs: { 'event-ttl': '2h' },
      scheduler: { extraArgs: { v: '4' } },
      kubeProxy: { portRange: '30000-30010' },
      metricsServer: false,
    };
    const { changes: listed, unsupported } = planDeploy(
      inputFor(clusterOf({ ...plainEntry, ...settings, kubelet: { maxPods: 200 } }), running()),
    );
    expect(unsupported).toEqual([]);
    expect(listed.flatMap((change) => (change.change === 'setting' ? [change.field] : []))).toEqual([
      'spec.controlPlane.certSANs',
      'spec.controlPlane.apiServer.extraArgs',
      'spec.controlPlane.scheduler.extraArgs',
      'spec.kubelet.config.maxPods',
      'spec.kubeProxy.config.portRange',
      'spec.addons.metricsServer.enabled',
    ]);
  });

  it('settings of one node that it joined with and that are changed in the file, or taken out of it', () => {
    const own = {
      controllerManager: { extraArgs: { 'bind-address': '10.0.0.12' } },
      kubelet: { config: { maxPods: 200, resolvConf: '/etc/own' } },
    };
    const withOwn = (settings: object): Partial<ClusterEntry> => ({
      nodes: plainEntry.nodes.map((node) => (node.name === 'cp-2' ? { ...node, ...settings } : node)),
    });
    const given = runningSnapshot(clusterOf({ ...plainEntry, ...withOwn(own) }));
    const whys = (settings: object): readonly string[] =>
      planDeploy(inputFor(clusterOf({ ...plainEntry, ...withOwn(settings) }), given)).changes.flatMap((change) =>
        change.change === 'node-setting' ? [change.what] : [],
      );
    expect(whys(own)).toEqual([]);
    expect(whys({ ...own, kubelet: { config: { maxPods: 100, resolvConf: '/etc/own' } } })).toEqual([
      expect.stringMatching(/maxPods.*100/),
    ]);
    expect(whys({})).toEqual([
      expect.stringContaining('--bind-address=10.0.0.12 for kube-controller-manager'),
      expect.stringMatching(/200 for maxPods.*nothing/),
      expect.stringMatching(/resolvConf/),
    ]);
  });

  it('a node of the cluster that the file does not have, with the reason', () => {
    const [first] = planDeploy(
      inputFor(
        cluster,
        withCluster(running(), ({ nodes, configMaps }) => ({
          nodes: { ...nodes, old: nodeFact('old') },
          configMaps: { ...configMaps, [NODE_LIST]: { ...configMaps[NODE_LIST], own_old: foreign('true') } },
        })),
      ),
    ).unsupported;
    expect(first).toMatchObject({
      about: { node: 'old' },
      why: expect.stringContaining('unreachable'),
      option: '--dead old',
    });
  });

  it('all of them at once', () =>
    expect(changes(running({ clusterName: 'other', kubernetesVersion: 'v1.37.2' }), { plugin: 'none' })).toEqual([
      'spec.kubernetes.version',
      'metadata.name',
      'spec.network.plugin',
    ]));
});

describe('a new node is no change', () => {
  it.each(['control-plane', 'worker'] as const)('%s', (role) =>
    expect(
      changes(running(), {
        nodes: [...plainEntry.nodes, { name: 'new', address: '10.0.0.77', role, labels: {}, taints: [] }],
      }),
    ).not.toContain('node new'),
  );
});

it('a cluster whose kubeadm configuration is gone is refused: nobody can tell what it was made with', () => {
  const without = withCluster(running(), ({ configMaps }) => ({
    configMaps: Object.fromEntries(Object.entries(configMaps).filter(([name]) => name !== KUBEADM_CONFIG)),
  }));
  expect(changes(without)).toEqual([KUBEADM_CONFIG]);
});
