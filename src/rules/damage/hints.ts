import { rankOfItem, type Inventory } from '../../facts/surroundings/inventory.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';

const MOST_HINTS = 5;
const MOST_CHANGES = 3;
/** Nodes with other roles or pods differ in these. */
const OF_ROLE = /kubewright|\/manifests\/|keepalived|^link cni0$|^firewall chain .* KUBE/;

export type Inventories = ReadonlyMap<string, Inventory>;

function ago(seconds: number): string {
  if (seconds < 7200) return `${count(Math.ceil(seconds / 60), 'minute')} ago`;
  return `${count(Math.round(seconds / 3600), 'hour')} ago`;
}

/** Only if all healthy nodes agree. With one of them, another content may just be the node's name or address. */
function differenceOf(item: string, inventory: Inventory, healthy: Inventories): string | undefined {
  const isUnread = [inventory, ...healthy.values()].some(({ whyChainsUnread }) => whyChainsUnread !== undefined);
  if (isUnread && item.startsWith('firewall chain ')) return undefined;
  const [own, others] = [inventory.values.get(item), [...healthy.values()].map((each) => each.values.get(item))];
  const [[usual], names] = [others, nameRanges([...healthy.keys()])];
  if (new Set(others).size !== 1 || own === usual || OF_ROLE.test(item)) return undefined;
  const isFile = item.startsWith('file ');
  if (own === undefined) return `${item.startsWith('service ') ? 'does not run' : 'is missing'}, unlike on ${names}`;
  if (usual === undefined) return `${own === '' || isFile ? '' : `(${own}) `}is not on ${names}`;
  if (isFile) return others.length > 1 ? `differs from that on ${names}` : undefined;
  return `is "${own}", and "${usual}" on ${names}`;
}

/** What differs between the failing nodes and the healthy ones, and what has changed on them. What is both comes first. */
export function hintsOf(failing: Inventories, healthy: Inventories): readonly string[] {
  const all = [...failing].flatMap(([node, own]) => {
    const items = new Set(
      [own.changes, own.values, ...[...healthy.values()].map(({ values }) => values)].flatMap((each) => [
        ...each.keys(),
      ]),
    );
    return [...items]
      .map((item) => ({ node, item, difference: differenceOf(item, own, healthy), seconds: own.changes.get(item) }))
      .filter(({ difference, seconds }) => difference !== undefined || seconds !== undefined);
  });
  const unique = [...new Map(all.toReversed().map((each) => [each.item, each])).values()];
  const changed = unique
    .filter(({ seconds }) => seconds !== undefined)
    .toSorted((a, b) => Number(!a.difference) - Number(!b.difference) || (a.seconds ?? 0) - (b.seconds ?? 0));
  const differing = unique
    .filter(({ seconds }) => seconds === undefined)
    .toSorted((a, b) => rankOfItem(a.item) - rankOfItem(b.item));
  const hints = [...changed.slice(0, MOST_CHANGES), ...differing, ...changed.slice(MOST_CHANGES)]
    .slice(0, MOST_HINTS)
    .map(({ item, difference, seconds }) => {
      const nodes = nameRanges(all.filter((each) => each.item === item).map(({ node }) => node));
      const words = [difference ?? [], seconds === undefined ? [] : `changed ${ago(seconds)}`].flat();
      return `on ${nodes}, the ${item} ${words.join(', and ')}`;
    });
  const unread = [...failing].flatMap(([node, { whyChainsUnread: why }]) =>
    why === undefined ? [] : `on ${node}, the packet filter is not checked: ${why}`,
  );
  return [...unread, ...hints];
}
