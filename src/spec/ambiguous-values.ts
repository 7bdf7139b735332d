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
  if (!isScalar(node) || node.type !== 'PLAIN' || !UNTYPED.test(path.join('/'))) return [];
  return [...judgePlain(node, path), ...judgeVersion(node, path)];
}

/** `tag: 1.10` would install the image 1.1. */
function judgeVersion({ source = '', value }: Scalar, path: DocumentPath): readonly SpecFinding[] {
  const isVersion = /(tag|version)$/i.test(String(path.at(-1)));
  const losesZeros = typeof value === 'number' && /^\d+\.\d*0$/.test(source);
  if (!isVersion || !losesZeros) return [];
  return [
    {
      code: 'value-ambiguous',
      path,
      message: `${source} becomes the number ${shown(value)}`,
      why: 'a number loses its trailing zeros, and may then name another version',
      fix: `write ${shown(source)}`,
    },
  ];
}

function judgePlain({ source = '', value }: Scalar, path: DocumentPath): readonly SpecFinding[] {
  const other = plainValue(source);
  if (other === value || typeof other === 'string') return [];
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
