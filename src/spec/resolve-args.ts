import type { ComponentArg } from '../model/cluster.ts';
import type { ControlPlaneComponent } from '../model/control-plane-components.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { DocumentPath } from './document-path.ts';
import type { PodLevel } from './pod-settings.ts';
import type { ExtraArgs, ClusterFile } from './schema.ts';
import { sourceAt, type LocatedDocument } from './yaml-document.ts';

/**
 * Flags by name, with each value exactly as in the file. So `1.10` does not become a number.
 * Several values of one flag keep their order.
 */
export function componentArgs(
  args: ExtraArgs,
  located: LocatedDocument,
  under: DocumentPath,
): readonly ComponentArg<string>[] {
  return Object.keys(args)
    .sort(compareStrings)
    .flatMap((name) => argValues(args[name], located, [...under, name]).map((value) => ({ name, value })));
}

function argValues(
  value: ExtraArgs[string] | undefined,
  located: LocatedDocument,
  path: DocumentPath,
): readonly string[] {
  if (value === undefined) return [];
  if (!Array.isArray(value)) return [sourceAt(located, path) ?? String(value)];
  return value.map((item, index) => sourceAt(located, [...path, index]) ?? String(item));
}

/** The flags of a node's kubelet. For each name, the node precedes its pool, and that the cluster. */
export function kubeletArgsOf(
  spec: ClusterFile['spec'],
  index: number,
  located: LocatedDocument,
): readonly ComponentArg<string>[] {
  const node = spec.nodes[index];
  const pool = node?.pool ?? '';
  const levels = [
    [spec, []],
    [spec.pools[pool], ['pools', pool]],
    [node, ['nodes', index]],
  ] as const;
  let args: readonly ComponentArg<string>[] = [];
  for (const [level, place] of levels) {
    const written = level?.kubelet?.extraArgs ?? {};
    const inherited = args.filter(({ name }) => !Object.hasOwn(written, name));
    args = [...inherited, ...componentArgs(written, located, ['spec', ...place, 'kubelet', 'extraArgs'])];
  }
  return args.toSorted((a, b) => compareStrings(a.name, b.name));
}

/** The places with settings for the static pods of a control plane. The node precedes the cluster. */
export function podLevelsOf(
  spec: ClusterFile['spec'],
  index: number,
  located: LocatedDocument,
): (component: ControlPlaneComponent) => readonly PodLevel[] {
  const levels = [
    [spec.controlPlane, ['controlPlane']],
    [spec.nodes[index], ['nodes', index]],
  ] as const;
  return (component) =>
    levels.map(([level, place]) => ({
      written: level?.[component],
      sourceOf: (name) => sourceAt(located, ['spec', ...place, component, 'env', name]),
    }));
}
