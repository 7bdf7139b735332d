import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import { parseTaint } from '../value-forms.ts';
import { nodeWords, placedNodes, type Check } from './check.ts';

const RESERVED_PREFIXES = ['kubewright.dev', 'kubeadm.kubernetes.io'];
/** Current and former labels that kubeadm sets. Other roles are free text, which `kubectl get nodes` shows. */
const RESERVED_ROLES = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];
/** The kubelet sets these, or the API server does not allow it to set them (NodeRestriction). */
const RESERVED_LABELS = [
  ...RESERVED_ROLES,
  'kubernetes.io/hostname',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
];
/** Taints with these prefixes change with the state of the node. */
const RESERVED_TAINT_PREFIXES = [...RESERVED_PREFIXES, 'node.kubernetes.io', 'node.cloudprovider.kubernetes.io'];

/** Labels and taints at their place in the file: under a node or under a pool. */
interface Marked {
  readonly words: string;
  readonly path: DocumentPath;
  readonly labels: Readonly<Record<string, unknown>>;
  readonly taints: readonly (string | undefined)[];
}

/** Rejects keys that Kubernetes or kubewright use, and duplicate taints. */
export const checkLabelsAndTaints: Check = (_, { written }) =>
  markedIn(written).flatMap((marked) => [...labels(marked), ...taints(marked)]);

function markedIn(file: PartlyClusterFile): readonly Marked[] {
  return [
    ...placedNodes(file).map((placed) => ({
      words: nodeWords(placed),
      path: ['spec', 'nodes', placed.index],
      labels: placed.node.labels ?? {},
      taints: placed.node.taints ?? [],
    })),
    ...Object.entries(file.spec?.pools ?? {}).map(([name, pool]) => ({
      words: `pool ${name}`,
      path: ['spec', 'pools', name],
      labels: pool?.labels ?? {},
      taints: pool?.taints ?? [],
    })),
  ];
}

function labels({ labels: own, path, words }: Marked): readonly SpecFinding[] {
  return Object.keys(own)
    .filter((key) => RESERVED_LABELS.includes(key) || hasPrefix(key, RESERVED_PREFIXES))
    .map((key) => ({
      code: 'label-reserved',
      path: [...path, 'labels', key],
      at: 'key',
      message: `label ${key} of ${words} is reserved`,
    }));
}

function taints({ taints: list, path: under, words }: Marked): readonly SpecFinding[] {
  const seen = new Set<string>();
  return list.flatMap((text, index): readonly SpecFinding[] => {
    const taint = parseTaint(text ?? '');
    if (taint === undefined) return [];
    const path = [...under, 'taints', index];
    const id = `${taint.key}:${taint.effect}`;
    const again = seen.has(id);
    seen.add(id);
    if (RESERVED_ROLES.includes(taint.key) || hasPrefix(taint.key, RESERVED_TAINT_PREFIXES))
      return [{ code: 'taint-reserved', path, message: `taint ${taint.key} of ${words} is reserved` }];
    return again ? [{ code: 'taint-duplicate', path, message: `${words} has the taint ${id} twice` }] : [];
  });
}

/** Whether the key's prefix is one of these or a subdomain of one. */
function hasPrefix(key: string, prefixes: readonly string[]): boolean {
  const prefix = key.includes('/') ? key.slice(0, key.indexOf('/')) : '';
  return prefixes.some((reserved) => prefix === reserved || prefix.endsWith(`.${reserved}`));
}
