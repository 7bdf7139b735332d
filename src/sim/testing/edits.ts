import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { ClusterEntry, NodeEntry } from '../../planners/testing/any-cluster.ts';
import type { SimWorld } from '../sim-world.ts';

/** One change of a running cluster: an edit of its file, something that happens to its machines, or both. */
export interface Edit {
  readonly file?: (entry: ClusterEntry) => ClusterEntry;
  readonly world?: (world: SimWorld) => void;
}

const DAY_MS = 86_400_000;

const adding =
  (name: string, address: string, role: NodeEntry['role']) =>
  (entry: ClusterEntry): ClusterEntry => ({
    ...entry,
    nodes: [...entry.nodes, { name, address, role, labels: {}, taints: [] }],
  });

const removing =
  (gone: string) =>
  (entry: ClusterEntry): ClusterEntry => ({ ...entry, nodes: entry.nodes.filter(({ name }) => name !== gone) });

const moving = (name: string, address: string): Edit => ({
  file: (entry) => ({ ...entry, nodes: entry.nodes.map((node) => (node.name === name ? { ...node, address } : node)) }),
  world: (world) => world.machine(name).setAddresses(world.machine(name).address, address),
});

/** The certificates of all API servers expire in ten days. */
function expireSoon({ machines }: SimWorld): void {
  const path = `${PKI_DIR}/apiserver.crt`;
  const notAfter = new Date(Date.now() + 10 * DAY_MS).toISOString();
  for (const machine of machines.values()) {
    const { certificates } = machine.facts;
    if (certificates[path] !== undefined)
      machine.facts = {
        ...machine.facts,
        certificates: { ...certificates, [path]: { ...certificates[path], notAfter } },
      };
  }
}

/** Changes of a cluster with `cp-1` to `cp-3` and `w-1`. */
export const edits = {
  'a flag of etcd': { file: (entry) => ({ ...entry, etcd: { extraArgs: { 'quota-backend-bytes': '4294967296' } } }) },
  'a flag of the API server': { file: (entry) => ({ ...entry, extraArgs: { 'event-ttl': '2h' } }) },
  'a kubelet setting': { file: (entry) => ({ ...entry, kubelet: { maxPods: 200 } }) },
  'an HTTP proxy': { file: (entry) => ({ ...entry, proxy: { httpsProxy: 'http://proxy.example.com:3128' } }) },
  'a control plane joins': { file: adding('cp-8', '10.0.0.18', 'control-plane') },
  'a worker joins': { file: adding('w-8', '10.0.0.28', 'worker') },
  'a control plane leaves': { file: removing('cp-1') },
  'a worker leaves': { file: removing('w-1') },
  'a control plane moves': moving('cp-2', '10.0.0.82'),
  'certificates expire soon': { world: expireSoon },
  'a patch release': { file: (entry) => ({ ...entry, version: '1.36.8' }) },
  'a minor release': { file: (entry) => ({ ...entry, version: '1.37.3' }) },
} as const satisfies Readonly<Record<string, Edit>>;

export type EditName = keyof typeof edits;
