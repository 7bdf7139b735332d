import { isDictionary, isTrue, isUnknown, textOf } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

/** A component's own list replaces the common one, unless it is empty. After 2.32, Kubespray has maps instead. */
export function gateListOf(node: Machine, prefix: string): Found | undefined {
  const found = node.take(`${prefix}_feature_gates`, 'kube_feature_gates');
  if (!isDictionary(found?.value)) return found;
  const gates = [...found.value].map(([gate, { value }]) =>
    isUnknown(value) ? value : `${gate}=${textOf(value)?.toLowerCase() ?? ''}`,
  );
  return { ...found, value: gates };
}

export function gatesOf(
  draft: Draft,
  node: Machine,
  prefix: string,
): readonly (readonly [gate: string, found: Found])[] {
  return draft.itemsOf(gateListOf(node, prefix)).flatMap((item) => {
    const [, gate, state] = /^(\w+)=(true|false)$/i.exec(textOf(item.value) ?? '') ?? [];
    if (gate === undefined)
      draft.leave(item, isUnknown(item.value) ? item.value.unknown : 'it is not NAME=true or NAME=false');
    return gate === undefined ? [] : [[gate, { ...item, value: isTrue(state) }] as const];
  });
}
