import { LEAST_CONTROL_PLANES_FOR_MOVE } from '../../../../model/quorum.ts';
import { formatPath } from '../../../../spec/document-path.ts';
import { isDictionary, isList, isUnknown, placeWords, type Value, type Variable } from '../ansible/variable.ts';
import { BLOCKERS, DOUBTS, type Blocker } from './blockers.ts';
import { isControlPlane, isEtcdMember, isNode, movesEtcd } from './draft-nodes.ts';
import type { Draft } from './draft.ts';
import { isDefault } from './is-default.ts';
import type { Machine } from './machine.ts';

/** A line of the inventory that stands against an adoption. It contains no value. */
export interface Obstacle {
  /** A variable or a group. */
  readonly name: string;
  /** `FILE:LINE` of each definition. */
  readonly places: readonly string[];
  readonly why: string;
  readonly isCertain: boolean;
}

type Seen = Omit<Obstacle, 'places'> & Pick<Variable, 'place'>;

/** What `adopt` will reject, as far as the inventory shows it. Certain obstacles come first. */
export function obstaclesOf(machines: readonly Machine[], draft: Draft): readonly Obstacle[] {
  const nodes = machines.filter(isNode);
  const all = [
    ...ofEtcdLayout(machines),
    ...ofTable(BLOCKERS, nodes, true),
    ...ofTable(DOUBTS, nodes, false),
    ...ofLoader(draft),
  ].toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain));
  const byName = new Map<string, { readonly first: Seen; readonly places: Set<string> }>();
  for (const seen of all) {
    const entry = byName.get(seen.name) ?? { first: seen, places: new Set<string>() };
    entry.places.add(placeWords(seen.place));
    byName.set(seen.name, entry);
  }
  return [...byName].map(([name, { first, places }]) => ({
    name,
    places: [...places],
    why: first.why,
    isCertain: first.isCertain,
  }));
}

function hasUnknown(value: Value): boolean {
  if (isDictionary(value)) return [...value.values()].some((entry) => hasUnknown(entry.value));
  return isList(value) ? value.some(hasUnknown) : isUnknown(value);
}

function ofTable(
  table: Readonly<Record<string, Blocker>>,
  nodes: readonly Machine[],
  isCertain: boolean,
): readonly Seen[] {
  return Object.entries(table).flatMap(([name, { what, on, when }]) =>
    nodes.flatMap((node) => {
      const place = node.definition(name)?.place;
      if (place === undefined || !node.isChanged(name) || on?.(node) === false) return [];
      const value = node.peek(name) ?? null;
      const why = `adopt rejects ${what}`;
      if (hasUnknown(value))
        return [{ name, place, why: `only Ansible knows the value, and ${why}`, isCertain: false }];
      return when?.(value, node) === false ? [] : [{ name, place, why, isCertain }];
    }),
  );
}

function ofEtcdLayout(machines: readonly Machine[]): readonly Seen[] {
  const odd = machines.find((machine) => isEtcdMember(machine) !== isControlPlane(machine));
  if (odd === undefined || !movesEtcd(machines)) return [];
  const group = { name: 'the group etcd', place: odd.place };
  const { length } = machines.filter(isControlPlane);
  if (length < LEAST_CONTROL_PLANES_FOR_MOVE) {
    const why =
      `adopt moves etcd only to ${LEAST_CONTROL_PLANES_FOR_MOVE} or more control planes, ` +
      `and the inventory has ${length}. Add control planes with Kubespray first`;
    return [{ ...group, why, isCertain: true }];
  }
  const why = 'copy /etc/ssl/etcd/ssl/ca-key.pem from a host of etcd to the same path on one control plane';
  return machines.filter(isEtcdMember).some(isNode) ? [] : [{ ...group, why, isCertain: false }];
}

/** `adopt` reads these settings from the cluster, and gives them to the same loader. It converts a few before. */
const READ_BY_ADOPT = /\.(extraArgs|(kubelet|kubeProxy)\.config|controlPlane\.files)\b/;

function ofLoader({ rejected }: Draft): readonly Seen[] {
  return rejected.flatMap(({ setting: { path, found }, code }): readonly Seen[] => {
    if (found.variable === undefined || isDefault(found.variable)) return [];
    const { name, place } = found.variable;
    if (code === 'version-unknown')
      return [{ name, place, why: 'adopt rejects this release of Kubernetes', isCertain: true }];
    const why = `the cluster file does not accept one of its settings [${code}]`;
    return READ_BY_ADOPT.test(formatPath(path)) ? [{ name, place, why, isCertain: false }] : [];
  });
}
