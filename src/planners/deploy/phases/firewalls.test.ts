import { describe, expect, it } from 'vitest';
import type { FirewallRulesAction } from '../../../actions/kinds/firewall-rules.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { firewalls, type Firewall } from '../../../model/firewall-rules.ts';
import { planDeploy } from '../plan-deploy.ts';
import type { DeployPlan } from '../../board/step-types.ts';
import { clusterOf, plainEntry, type NodeEntry } from '../../testing/any-cluster.ts';
import { departing } from '../../testing/departing.ts';
import { bareMachines, inputFor } from '../../testing/deploy-input.ts';
import { foldPlan, settle } from '../../testing/fold-plan.ts';
import { withCluster, withHost } from '../../testing/running.ts';
import { nodeBytes } from '../../testing/plan-bytes.ts';
import { entryOf, inShop, judge } from '../../../addons/testing/judge-bench.ts';
import { fileWith } from '../../../sim/testing/small-file.ts';
import { DNS_CACHE_AGENT } from '../../../sim/sim-agents.ts';
import { DNS_CACHE_WORKLOAD } from '../../../model/dns-cache.ts';

const node = (name: string, address: string): NodeEntry => ({
  name,
  address,
  role: name.startsWith('cp') ? 'control-plane' : 'worker',
  labels: {},
  taints: [],
});
const fileOf = (nodes: readonly NodeEntry[], machines: object = {}): Cluster =>
  clusterOf({ ...plainEntry, nodes, machines: { firewall: 'open', ...machines } });
const planOf = (cluster: Cluster, snapshot: Snapshot): DeployPlan => planDeploy(inputFor(cluster, snapshot)).plan;
const NETWORK = { nodeNetworks: ['10.0.0.0/24'] };

function stock(cluster: Cluster, firewall: Firewall, others: readonly string[] = []): Snapshot {
  const machine = { firewalls: { [firewall]: { own: [], others } }, selinux: 'disabled', isLabelled: false } as const;
  return cluster.nodes.reduce(
    (snapshot, { name }) => withHost(snapshot, name, () => ({ machine })),
    bareMachines(cluster),
  );
}

/** The cluster after its first run, with the addresses in its Node objects. */
function running(cluster: Cluster, firewall: Firewall): Snapshot {
  const before = stock(cluster, firewall);
  const addresses = new Map<string, string>(cluster.nodes.map(({ name, address }) => [name, address.openFor(name)]));
  return withCluster(settle(foldPlan(planOf(cluster, before), before)), ({ nodes }) => ({
    nodes: Object.fromEntries(
      Object.entries(nodes).map(([name, fact]) => [name, { ...fact, internalIPs: [addresses.get(name) ?? ''] }]),
    ),
  }));
}

const plus = (deployed: Snapshot, cluster: Cluster, firewall: Firewall): Snapshot => ({
  ...deployed,
  hosts: { ...stock(cluster, firewall).hosts, ...deployed.hosts },
});

function changesIn({ steps }: DeployPlan): Readonly<Record<string, FirewallRulesAction>> {
  return Object.fromEntries(
    steps.flatMap(({ id, actions }) =>
      actions.flatMap(({ action }) => (action.kind === 'firewall-rules' ? [[id, action]] : [])),
    ),
  );
}

const needsOf = ({ steps }: DeployPlan, id: string): readonly string[] =>
  steps.find((step) => step.id === id)?.needs.map(({ step }) => step) ?? [];
const CONTROL_PLANES = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];

describe.each(firewalls)('with %s', (firewall) => {
  const cluster = fileOf(plainEntry.nodes);
  const deployed = running(cluster, firewall);

  it('a new cluster admits etcd only from control planes, also within the networks of the nodes', () => {
    const wide = fileOf(plainEntry.nodes, NETWORK);
    const changes = changesIn(planOf(wide, stock(wide, firewall)));
    const forwarded = ['forward from 10.244.0.0/16', 'forward to 10.244.0.0/16', 'forward to 10.96.0.0/16'];
    const kubelet = ['10250/tcp from 10.0.0.0/24', '10250/tcp from 10.244.0.0/16'];
    const rest = ['7444/tcp from 10.0.0.0/24', '8472/udp from 10.0.0.0/24', ...forwarded];
    const etcd = [2379, 2380].flatMap((port) => CONTROL_PLANES.map((address) => `${port}/tcp from ${address}`));
    expect(changes['w-1/prepare']?.add).toEqual([...kubelet, ...rest]);
    expect(changes['cp-2/prepare']?.add).toEqual([...kubelet, ...etcd, '6443/tcp from 0.0.0.0/0', ...rest]);
  });

  it('control planes admit VRRP from each other while the cluster has a virtual address', () => {
    const held = clusterOf({
      ...plainEntry,
      machines: { firewall: 'open' },
      endpoint: { virtualAddress: '10.0.0.100' },
    });
    const vrrp = CONTROL_PLANES.map((address) => `vrrp from ${address}`);
    const changes = changesIn(planOf(held, stock(held, firewall)));
    expect(
      [changes['cp-2/prepare'], changes['w-1/prepare']].map((change) =>
        change?.add.filter((rule) => rule.startsWith('vrrp')),
      ),
    ).toEqual([vrrp, []]);
    expect(changesIn(planOf(cluster, running(held, firewall)))['cp-2/firewall-close']?.remove).toEqual(vrrp);
  });

  it('the second run changes nothing', () => expect(planOf(cluster, deployed).steps).toEqual([]));

  it('a file without the key leaves the rules as they are', () =>
    expect(planOf(clusterOf(plainEntry), deployed).steps).toEqual([]));

  it('all members admit a node before it joins', () => {
    const more = fileOf([...plainEntry.nodes, node('cp-4', '10.0.0.14')]);
    const plan = planOf(more, plus(deployed, more, firewall));
    expect(changesIn(plan)['cp-1/firewall']?.add).toContain('2380/tcp from 10.0.0.14');
    expect(changesIn(plan)['w-1/firewall']?.add).toEqual([
      '10250/tcp from 10.0.0.14',
      '7444/tcp from 10.0.0.14',
      '8472/udp from 10.0.0.14',
    ]);
    expect(needsOf(plan, 'cp-4/join')).toEqual(
      expect.arrayContaining(['cp-1/firewall', 'cp-2/firewall', 'cp-3/firewall', 'w-1/firewall']),
    );
  });

  it('a worker within the networks of the nodes changes no other firewall', () => {
    const more = fileOf([...plainEntry.nodes, node('w-2', '10.0.0.22')], NETWORK);
    const before = plus(running(fileOf(plainEntry.nodes, NETWORK), firewall), more, firewall);
    expect(Object.keys(changesIn(planOf(more, before)))).toEqual(['w-2/prepare']);
  });

  it('a control plane and its replacement admit each other, until the old one has left', () => {
    const replaced = fileOf([...plainEntry.nodes.filter(({ name }) => name !== 'cp-3'), node('cp-4', '10.0.0.14')]);
    const plan = planOf(replaced, plus(departing(deployed, 'cp-3'), replaced, firewall));
    const changes = changesIn(plan);
    expect(changes['cp-3/firewall']?.add).toContain('2380/tcp from 10.0.0.14');
    expect(nodeBytes({ ...plan, steps: plan.steps.filter(({ id }) => id === 'cp-3/firewall') }, 'cp-3')).toEqual([]);
    expect(changes['cp-4/prepare']?.add).toContain('2380/tcp from 10.0.0.13');
    for (const name of ['cp-1', 'cp-2', 'cp-4']) {
      expect(changes[`${name}/firewall-close`]?.remove).toEqual(
        ['10250/tcp', '2379/tcp', '2380/tcp', '7444/tcp', '8472/udp'].map((port) => `${port} from 10.0.0.13`),
      );
      expect(needsOf(plan, `${name}/firewall-close`)).toContain('cp-3/forget');
    }
  });

  it('fewer clients of the API take effect after the nodes have their own rules', () => {
    const plan = planOf(fileOf(plainEntry.nodes, { apiClients: ['192.0.2.0/24'] }), deployed);
    expect(changesIn(plan)['cp-1/firewall']?.add).toEqual(
      expect.arrayContaining(['6443/tcp from 10.0.0.21', '6443/tcp from 10.244.0.0/16', '6443/tcp from 192.0.2.0/24']),
    );
    expect(changesIn(plan)['cp-1/firewall-close']?.remove).toEqual(['6443/tcp from 0.0.0.0/0']);
    expect(needsOf(plan, 'cp-1/firewall-close')).toContain('cp-1/firewall');
  });
});

it("a rule that the user has already stays the user's", () => {
  const cluster = fileOf(plainEntry.nodes);
  const add = changesIn(planOf(cluster, stock(cluster, 'ufw', ['6443/tcp from 0.0.0.0/0'])))['cp-1/prepare']?.add;
  expect(add?.filter((rule) => /^(6443|2380)/.test(rule))).toEqual(
    CONTROL_PLANES.map((address) => `2380/tcp from ${address}`),
  );
});

it('a machine without an active firewall gets no rules', () => {
  const cluster = fileOf(plainEntry.nodes);
  expect(changesIn(planOf(cluster, bareMachines(cluster)))).toEqual({});
});

it.each([
  [
    ['-localip', '169.254.25.10'],
    ['53/tcp', '53/udp'],
  ],
  [['-port', '53'], []],
])('a DaemonSet with %j gets the rules %j in the run that installs it', (args, expected) => {
  const cluster = fileOf([node('cp-1', '10.0.0.11')]);
  const template = { spec: { hostNetwork: true, containers: [{ name: 'any', args }] } };
  const { work } = judge(
    { others: [inShop('apps/v1', 'DaemonSet', 'any', { spec: { template } })] },
    { entry: entryOf('addons: { manifests: { any: { path: any.yaml, namespace: shop } } }') },
  );
  const addonWork = [{ ...work, about: { ...work.about, type: 'manifests' as const } }];
  const { plan } = planDeploy({ ...inputFor(cluster, running(cluster, 'ufw')), addonWork });
  const { add = [] } = changesIn(plan)['cp-1/firewall'] ?? {};
  expect(add.map((rule) => rule.split(' ')[0])).toEqual(expected);
});

it("admits pods to kubewright's DNS cache from its installation to its removal", () => {
  const withCache = (cache: boolean): Cluster =>
    fileWith(`dns: { cache: ${cache} }\nmachines: { firewall: open }`).cluster;
  const [on, off] = [withCache(true), withCache(false)];
  const rules = ['53/tcp from 10.244.0.0/16', '53/udp from 10.244.0.0/16'];
  expect(changesIn(planOf(on, running(off, 'ufw')))['w-1/firewall']?.add).toEqual(rules);

  const cached = withCluster(running(on, 'ufw'), ({ workloads }) => ({
    workloads: {
      ...workloads,
      [DNS_CACHE_WORKLOAD]: { ...workloads[DNS_CACHE_WORKLOAD]!, desired: 3, agent: DNS_CACHE_AGENT },
    },
  }));
  expect(
    changesIn(
      planOf(
        off,
        withHost(cached, 'w-2', () => ({ dnsCacheUsers: ['a/b'] })),
      ),
    ),
  ).toEqual({});
  const removal = planOf(off, cached);
  expect(changesIn(removal)['w-1/firewall-close']?.remove).toEqual(rules);
  expect(needsOf(removal, 'w-1/firewall-close')).toContain('cluster/dns-cache');
});
