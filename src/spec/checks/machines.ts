import { isWithinRange } from '../../model/ranges.ts';
import type { Check } from './check.ts';

/** ufw adds one rule at a time, and each node needs three for every other one. */
const MOST_SINGLE_NODES = 50;

export const checkNodeNetworks: Check = ({ spec }) => {
  if (spec?.machines?.firewall !== 'open') return [];
  const networks = spec.machines.nodeNetworks ?? [];
  const outside = (spec.nodes ?? []).filter(
    (node) => !networks.some((network) => isWithinRange(node?.address ?? '', network ?? '')),
  ).length;
  if (outside <= MOST_SINGLE_NODES) return [];
  return [
    {
      code: 'node-networks-missing',
      path: ['spec', 'machines', 'firewall'],
      message: `every firewall would list ${outside} single nodes`,
    },
  ];
};
