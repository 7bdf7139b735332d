import type { Taint } from '../../../model/cluster.ts';
import { below, differenceOf, differences, onNode } from '../../changes/changed-key.ts';
import type { NodeSetting } from './node-setting.ts';

/** `planNodeSettings` drafts their step. */
export const labelsAndTaints: NodeSetting = {
  keys: { labels: 'applied', taints: 'applied' },
  effect: 'changes the Node object at once',
  actions: 'elsewhere',
  inAction(action, { nodes }) {
    if (action.kind !== 'node-settings') return [];
    const { node, labels, dropLabels, taints, dropTaints } = action;
    const now = nodes[node];
    if (now === undefined) return [];
    const own = now.taints.filter(
      ({ key, effect }) =>
        dropTaints.includes(`${key}:${effect}`) || taints.some((taint) => taint.key === key && taint.effect === effect),
    );
    const found = Object.entries(now.labels).filter(
      ([name]) => Object.hasOwn(labels, name) || dropLabels.includes(name),
    );
    return onNode(node, [
      ...differences(below('labels', Object.fromEntries(found)), below('labels', labels)),
      ...differenceOf('taints', taintWords(own), taintWords(taints)),
    ]);
  },
  check: 'drift',
};

const taintWords = (taints: readonly Readonly<Partial<Record<keyof Taint, string>>>[]): readonly string[] =>
  taints.map(({ key, value = '', effect }) => `${key}${value === '' ? '' : `=${value}`}:${effect}`).toSorted();
