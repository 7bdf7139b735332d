import { isMap, isScalar, isSeq, type Scalar } from 'yaml';
import type { DocumentPath } from './document-path.ts';
import { plainValue } from './kubernetes-yaml/plain-value.ts';
import type { SpecFinding } from './problem.ts';
import { shown } from './shown-value.ts';

/** Below these keys, no schema knows the type that a value must have. */
const UNTYPED =
  /^spec\/(addons\/charts\/[^/]+\/values|((pools|nodes)\/[^/]+\/)?containerd\/runtimes\/[^/]+\/options)\//;

/** Warns of values such as `no` and `0644`, which mean something else in a file for Helm than in the cluster file. */
export function ambiguousValues(node: unknown, path: DocumentPath = []): readonly SpecFinding[] {
  if (isSeq(node)) return node.items.flatMap((item, index) => ambiguousValues(item, [...path, index]));
  if (isMap(node))
    return node.items.flatMap(({ key, value }) =>
      isScalar(key) ? ambiguousValues(value, [...path, String(key.value)]) : [],
    );
  return isScalar(node) && node.type === 'PLAIN' ? judgePlain(node, path) : [];
}

function judgePlain({ source = '', value }: Scalar, path: DocumentPath): readonly SpecFinding[] {
  const other = plainValue(source);
  if (other === value || typeof other === 'string' || !UNTYPED.test(path.join('/'))) return [];
  const here = `the ${typeof value === 'string' ? 'text' : 'number'} ${shown(value)}`;
  return [
    {
      code: 'value-ambiguous',
      path,
      message: `${source} is ${here} in the cluster file, but ${shown(other)} in files of Helm and Kubernetes`,
      fix: `write ${shown(other)} if you mean that, or ${shown(value)} to keep the value`,
    },
  ];
}
