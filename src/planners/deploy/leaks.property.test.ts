import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { HostFacts, PlatformFacts } from '../../facts/host-facts.ts';
import { hostOf, type Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { runDetails } from '../../util/testing/run-details.ts';
import { planDeploy } from './plan-deploy.ts';
import type { DeployPlan } from '../board/step-types.ts';
import { cases } from '../testing/cases.ts';
import { anyClusterEntry, clusterOf, type ClusterEntry, type NodeEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { nodeBytes, sharedBytes } from '../testing/plan-bytes.ts';

vi.setConfig({ testTimeout: 120_000 });

/** The file that may contain all control planes. */
const UPSTREAMS = '/etc/kubewright/api-proxy.cfg';
const RUNS = cases(8);

/** Makes a plan from machines: the real planner, or one with a leak. */
type Planner = (cluster: Cluster, snapshot: Snapshot) => DeployPlan;
const planner: Planner = (cluster, snapshot) => planDeploy(inputFor(cluster, snapshot)).plan;

interface Situation {
  readonly entry: ClusterEntry;
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

const anySituation: fc.Arbitrary<Situation> = anyClusterEntry().map((entry) => {
  const cluster = clusterOf(entry);
  return { entry, cluster, snapshot: bareMachines(cluster) };
});

function withHost(snapshot: Snapshot, name: string, change: (facts: HostFacts) => Partial<HostFacts>): Snapshot {
  const fact = hostOf(snapshot, toHostId(name));
  if (fact.state !== 'known') throw new Error(`${name} is not known`);
  return { ...snapshot, hosts: { ...snapshot.hosts, [name]: known({ ...fact.value, ...change(fact.value) }) } };
}

/**
 * Values that belong to one node: its name, address, labels, taints and kubelet settings.
 * Flags of its components contain its address.
 */
function marksOf({ name, address, labels, taints, kubelet }: NodeEntry): readonly string[] {
  return [
    name,
    address,
    ...Object.entries(labels).flat(),
    ...taints.map((taint) => taint.split('=')[0] ?? ''),
    ...[kubelet?.config['providerID'] ?? []].flat().map(String),
  ];
}

/** Facts of a host that affect its settings, without those from which all nodes decide together (facts/decisions). */
const anyTraits: fc.Arbitrary<Partial<PlatformFacts>> = fc.record({
  cgroup: fc.constantFrom('v1', 'v2'),
  hasCapSysResource: fc.boolean(),
  openFilesHardLimit: fc.constantFrom(20_000, 1_048_576),
  cpus: fc.constantFrom(2, 64),
  memoryBytes: fc.constantFrom(2e9, 256e9),
  isSwapOn: fc.boolean(),
  isResolvedActive: fc.boolean(),
});

const spreads = ({ nodes }: Cluster): boolean =>
  nodes.filter(({ name, taints }) => takesSystemPods(taints.openFor(name))).length > 1;

/** The rules, as properties of a planner. Each is true if it holds for every generated cluster. */
const rules = {
  'no value of a node in shared state': (plan: Planner) =>
    fc.property(anySituation, ({ entry, cluster, snapshot }) => {
      const shared = sharedBytes(plan(cluster, snapshot));
      return entry.nodes.flatMap(marksOf).every((mark) => !shared.includes(mark));
    }),
  'shared state is the same bytes whichever founder writes it': (plan: Planner) =>
    fc.property(anySituation, ({ cluster, snapshot }) => {
      const { steps, texts } = plan(cluster, snapshot);
      const inits = steps.filter(({ id }) => id.endsWith('/init'));
      return new Set(inits.map((init) => sharedBytes({ steps: [init], texts }))).size === 1;
    }),
  'shared state is the same bytes whatever one host is': (plan: Planner) =>
    fc.property(anySituation, fc.nat(), anyTraits, ({ entry, cluster, snapshot }, index, traits) => {
      const { name } = entry.nodes[index % entry.nodes.length] ?? { name: '' };
      const other = withHost(snapshot, name, ({ platform }) => ({ platform: { ...platform, ...traits } }));
      return sharedBytes(plan(cluster, other)) === sharedBytes(plan(cluster, snapshot));
    }),
  'shared state is the same bytes however many machines and whatever their addresses, as long as they decide alike': (
    plan: Planner,
  ) =>
    fc.property(anySituation, fc.nat({ max: 3 }), ({ entry, cluster, snapshot }, kept) => {
      const controlPlanes = entry.nodes.filter(({ role }) => role === 'control-plane');
      const workers = entry.nodes.filter(({ role }) => role === 'worker');
      const fewer = {
        ...entry,
        nodes: [
          ...controlPlanes.map(({ role, labels, taints }, index) => ({
            role,
            labels,
            taints,
            name: `other-${index}`,
            address: `172.16.0.${index + 1}`,
          })),
          ...workers.slice(0, kept),
        ],
      };
      const other = clusterOf(fewer);
      // Replicas of add-ons spread over two nodes as soon as two nodes accept them.
      fc.pre(spreads(other) === spreads(cluster));
      return sharedBytes(plan(other, bareMachines(other))) === sharedBytes(plan(cluster, snapshot));
    }),
  'no value of a node in files of another, but for the upstreams of the proxy': (plan: Planner) =>
    fc.property(anySituation, ({ entry, cluster, snapshot }) => {
      const made = plan(cluster, snapshot);
      return entry.nodes.every((node) =>
        nodeBytes(made, node.name).every(({ path, text }) => {
          const others = entry.nodes.filter(({ name }) => name !== node.name);
          const foreign = others.flatMap((other) =>
            marksOf(other).filter(
              (mark) => path !== UPSTREAMS || other.role === 'worker' || ![other.name, other.address].includes(mark),
            ),
          );
          return foreign.every((mark) => !text.includes(mark));
        }),
      );
    }),
  "a node's files are the same bytes whatever another host is": (plan: Planner) =>
    fc.property(anySituation, anyTraits, ({ entry, cluster, snapshot }, traits) => {
      const [first, second] = entry.nodes;
      if (first === undefined || second === undefined) return true;
      const other = withHost(snapshot, second.name, ({ platform }) => ({ platform: { ...platform, ...traits } }));
      return (
        JSON.stringify(nodeBytes(plan(cluster, other), first.name)) ===
        JSON.stringify(nodeBytes(plan(cluster, snapshot), first.name))
      );
    }),
};

describe.each(Object.entries(rules))('%s', (_rule, property) => {
  it('holds', async () => {
    const { failed, counterexample, seed } = await runDetails(property(planner) as fc.Property<unknown>, RUNS);
    const [situation] = (counterexample ?? []) as readonly Situation[];
    expect(failed ? { seed, entry: situation?.entry } : undefined).toBeUndefined();
  });
});

/**
 * A planner with a leak. `change` gets each text of the plan, the first founder, and the facts of its host.
 */
function leaking(change: (text: string, init: NodeEntry, host: HostFacts) => string): Planner {
  return (cluster, snapshot) => {
    const plan = planner(cluster, snapshot);
    const name = plan.steps.find(({ id }) => id.endsWith('/init'))?.id.replace('/init', '') ?? '';
    const node = cluster.nodes.find((candidate) => candidate.name === name);
    const fact = hostOf(snapshot, toHostId(name));
    if (node === undefined || fact.state !== 'known') return plan;
    const init: NodeEntry = {
      name,
      address: node.address.openFor(node.name),
      role: 'control-plane',
      labels: {},
      taints: [],
    };
    return {
      ...plan,
      texts: Object.fromEntries(
        Object.entries(plan.texts).map(([digest, text]) => [digest, change(text, init, fact.value)]),
      ),
    };
  };
}

/** Known leaks, each added to the texts of the real planner, with the rules that must notice it. */
const mutants: readonly (readonly [leak: string, planner: Planner, rule: keyof typeof rules])[] = [
  [
    "advertise-address of the init node in all API servers' flags",
    leaking((text, { address }) => text.replace(/^apiServer:$/m, `apiServer:\n  # advertise-address ${address}`)),
    'no value of a node in shared state',
  ],
  [
    'controlPlaneEndpoint is each founder itself',
    (cluster, snapshot) => {
      const plan = planner(cluster, snapshot);
      const own = (text: string): string => `${/advertiseAddress: (.*)/.exec(text)?.[1]}:6443`;
      const texts: Record<string, string> = { ...plan.texts };
      const steps = plan.steps.map((step) => ({
        ...step,
        actions: step.actions.map(({ role, action }) => {
          if (action.kind !== 'kubeadm-init' || 'slot' in action.config) return { role, action };
          const text = action.config.map((part) => ('text' in part ? plan.texts[part.text] : '')).join('');
          texts[step.id] = text.replace(/(?<=^controlPlaneEndpoint: ).*$/m, own(text));
          return { role, action: { ...action, config: [{ text: step.id }] } };
        }),
      }));
      return { ...plan, steps, texts };
    },
    'shared state is the same bytes whichever founder writes it',
  ],
  [
    'controlPlaneEndpoint is the init node, by its mark',
    leaking((text, { address }) =>
      text.replace(/^controlPlaneEndpoint: .*$/m, `controlPlaneEndpoint: ${address}:6443`),
    ),
    'no value of a node in shared state',
  ],
  [
    "a node's name in the add-ons' labels",
    leaking((text, { name }) =>
      text
        .replaceAll('k8s-app: metrics-server', `k8s-app: metrics-server\n  made-by: ${name}`)
        .replaceAll('app: flannel', `app: flannel\n  made-by: ${name}`),
    ),
    'no value of a node in shared state',
  ],
  [
    "the init host's resolver for all kubelets",
    leaking((text, _init, { platform }) =>
      platform.isResolvedActive
        ? text.replace('resolvConf: /etc/resolv.conf', 'resolvConf: /run/systemd/resolve/resolv.conf')
        : text,
    ),
    'shared state is the same bytes whatever one host is',
  ],
  [
    "the init host's swap for all kubelets",
    leaking((text, _init, { platform }) =>
      text.replace(
        /^kind: KubeletConfiguration$/m,
        `kind: KubeletConfiguration\nfailSwapOn: ${String(!platform.isSwapOn)}`,
      ),
    ),
    'shared state is the same bytes whatever one host is',
  ],
  [
    "the init node's kubelet setting in the configuration of all kubelets",
    leaking((text, { address }) =>
      text.replace(/^kind: KubeletConfiguration$/m, `kind: KubeletConfiguration\naddress: ${address}`),
    ),
    'no value of a node in shared state',
  ],
  [
    "the init node's flag in the patches of all control planes",
    leaking((text, { address }) => text.replaceAll(/--bind-address=[\d.]+/g, `--bind-address=${address}`)),
    'no value of a node in files of another, but for the upstreams of the proxy',
  ],
  [
    'the number of machines in a shared document',
    (cluster, snapshot) => {
      const plan = planner(cluster, snapshot);
      return {
        ...plan,
        texts: Object.fromEntries(
          Object.entries(plan.texts).map(([digest, text]) => [
            digest,
            text.replace(
              /^kind: ClusterConfiguration$/m,
              `kind: ClusterConfiguration\n# ${cluster.nodes.length} machines`,
            ),
          ]),
        ),
      };
    },
    'shared state is the same bytes however many machines and whatever their addresses, as long as they decide alike',
  ],
  [
    "the init node's bind-address in every node's patch",
    leaking((text, { address }) => text.replace(/^# resolvConf: .*$/m, `# bind-address: ${address}`)),
    'no value of a node in files of another, but for the upstreams of the proxy',
  ],
  [
    "the init host's cgroups in every node's patch",
    leaking((text, _init, { platform }) => text.replace(/^# resolvConf: .*$/m, `# ${platform.cgroup}`)),
    "a node's files are the same bytes whatever another host is",
  ],
];

describe('a leak is noticed', () => {
  it.each(mutants)('%s', async (_leak, mutant, rule) => {
    const { failed } = await runDetails(rules[rule](mutant) as fc.Property<unknown>, {
      numRuns: 100,
      endOnFailure: true,
    });
    expect(failed).toBe(true);
  });
});
