import { Document, isMap, isScalar, isSeq, stringify } from 'yaml';
import type { Role } from '../model/cluster.ts';

/** The values in a new cluster file. All other settings have their defaults. */
export interface ClusterFileChoices {
  readonly name: string;
  readonly kubernetesVersion: string;
  readonly podCIDR: string;
  readonly serviceCIDR: string;
  readonly user: string;
  readonly identityFile?: string | undefined;
  readonly jump?: string | undefined;
  readonly jumpHostKeys?: Readonly<Record<string, string>> | undefined;
  readonly nodes: readonly NodeChoice[];
  /** The nodes are not the user's. */
  readonly isExample?: boolean;
}

interface NodeChoice {
  readonly name: string;
  readonly address: string;
  readonly role: Role;
  /** For SSH. */
  readonly host?: string;
  readonly hostKey?: string | undefined;
}

const COLUMNS = 100;

const ABOUT = `kubewright plan shows the steps for this cluster, and kubewright apply runs them.
kubewright explain lists further keys, and kubewright explain KEY describes one.`;

const ABOVE = {
  name: 'The name cannot change later.',
  example: 'These nodes are examples. Replace them with your own machines.',
  nodes: 'Nodes reach each other at these addresses. If SSH needs another one, add ssh.host.',
  kubernetes: 'To upgrade the cluster, raise this version.',
  network: 'The CIDRs must not overlap the node network, and cannot change later.',
  ssh: 'Your ssh configuration applies too, except its User. For a bastion, add jump.',
  controlPlane: 'There are no workers, so the control planes run your applications.',
};

/** Settings that most clusters need before production. */
const OPTIONAL = `
  # A load balancer for the API. For a virtual IP, set virtualAddress instead.
  # endpoint: { external: k8s.example.com:6443 }

  # Upstream DNS servers. By default, those of the nodes.
  # dns: { upstreams: [10.0.0.53] }

  # Snapshots of etcd on each control plane. By default, one a day.
  # backup: { everyHours: 6 }
`;

/** The text of a cluster file with comments. It is not checked here, so the given values may be wrong. */
export function clusterFileTemplate({
  name,
  kubernetesVersion,
  podCIDR,
  serviceCIDR,
  user,
  identityFile,
  jump,
  jumpHostKeys = {},
  nodes,
  isExample = false,
}: ClusterFileChoices): string {
  const ssh = { user, identityFile, jump, ...(Object.keys(jumpHostKeys).length > 0 && { jumpHostKeys }) };
  const hasWorkers = nodes.some(({ role }) => role === 'worker');
  const network = { plugin: 'flannel', podCIDR, serviceCIDR };
  const spec = {
    nodes: nodes.map(({ host, hostKey, ...node }) => (host === undefined ? node : { ...node, ssh: { host, hostKey } })),
    kubernetes: { version: kubernetesVersion },
    network,
    ssh,
    ...(!hasWorkers && { controlPlane: { schedulable: true } }),
  };
  // yaml-1.1: other YAML readers may not take `on` or `12:30` for text.
  const document = new Document(
    { apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name }, spec },
    { compat: 'yaml-1.1' },
  );
  document.commentBefore = comment(ABOUT);
  above(document, ['metadata', 'name'], ABOVE.name);
  for (const key of ['nodes', 'kubernetes', 'network', 'ssh'] as const) above(document, ['spec', key], ABOVE[key]);
  if (isExample) above(document, ['spec', 'nodes'], `${ABOVE.example}\n${ABOVE.nodes}`);
  if (!hasWorkers) above(document, ['spec', 'controlPlane'], ABOVE.controlPlane);
  flowNodes(document);
  return `${document.toString({ lineWidth: 0, flowCollectionPadding: true })}${OPTIONAL}`;
}

function comment(text: string): string {
  return text.replaceAll(/^(?=.)/gm, ' ');
}

/** Adds a comment above a key. Within a group, it also adds an empty line above the comment. */
function above(document: Document, path: readonly string[], text: string): void {
  const map = document.getIn(path.slice(0, -1));
  const key = isMap(map)
    ? map.items.map((pair) => pair.key).find((scalar) => isScalar(scalar) && scalar.value === path.at(-1))
    : undefined;
  if (!isScalar(key)) throw new Error(`the template has no key ${path.join('.')}`);
  key.commentBefore = comment(text);
  key.spaceBefore = isMap(map) && map.items[0]?.key !== key;
}

/** Writes each node on one line, if it fits. */
function flowNodes(document: Document): void {
  const nodes = document.getIn(['spec', 'nodes']);
  for (const node of isSeq(nodes) ? nodes.items : []) {
    if (!isMap(node)) continue;
    const line = stringify(node.toJSON(), { compat: 'yaml-1.1', collectionStyle: 'flow', lineWidth: 0 });
    node.flow = `    - ${line.trimEnd()}`.length <= COLUMNS;
  }
}
