import { expect, it } from 'vitest';
import { NodesByLabel } from './nodes-by-label.ts';
import { selectsNode } from './selectors.ts';

const nodes = ['a', 'b', 'c'].map((name, index) => ({
  name,
  labels: { host: name, ...(index > 0 && { zone: 'north' }) },
  taints: [],
  isCordoned: false,
  isMarked: false,
  capacity: {},
  allocatable: undefined,
}));
const label = (key: string, operator: string, ...values: string[]) => ({ key, operator, values });

it.each([
  ['one node', [{ matchExpressions: [label('host', 'In', 'b', 'gone')] }], ['b']],
  ['a zone but one node', [{ matchExpressions: [label('host', 'NotIn', 'b'), label('zone', 'In', 'north')] }], ['c']],
  ['a label with any value', [{ matchExpressions: [label('zone', 'Exists')] }], ['b', 'c']],
  [
    'a name or a label',
    [{ matchFields: [label('metadata.name', 'In', 'a')] }, { matchExpressions: [label('host', 'In', 'c')] }],
    ['a', 'c'],
  ],
  ['an empty term', [{}], []],
])('finds the same nodes as a search of all, for %s', (_, terms, expected) => {
  const byLabel = new NodesByLabel(nodes);
  const found = nodes.filter((node) => byLabel.selectsAny(terms, (each) => each === node));
  expect(found.map(({ name }) => name)).toEqual(expected);
  expect(found).toEqual(nodes.filter((node) => selectsNode(terms, node)));
});
