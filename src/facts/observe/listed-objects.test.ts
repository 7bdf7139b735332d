import { describe, expect, it } from 'vitest';
import { listedObjects } from './listed-objects.ts';

const answer = (...entries: readonly object[]): string => JSON.stringify({ items: entries });

describe('objects of the API', () => {
  it('come from single answers and from lists, whose items get the kind of their list', () => {
    const text = answer(
      { kind: 'Service', metadata: { name: 'a' } },
      { kind: 'DeploymentList', items: [{ metadata: { name: 'b' } }, { metadata: { name: 'c' } }] },
    );
    expect(listedObjects(text)).toEqual([
      { kind: 'Service', metadata: { name: 'a' } },
      { kind: 'Deployment', metadata: { name: 'b' } },
      { kind: 'Deployment', metadata: { name: 'c' } },
    ]);
  });

  it('that are not there are left out', () =>
    expect(listedObjects(answer({ kind: 'Status', code: 404, message: 'not found' }))).toEqual([]));

  it('are not believed to be absent where the API server refuses', () => {
    expect(() => listedObjects(answer({ kind: 'Status', code: 403, message: 'configmaps is forbidden' }))).toThrow(
      'configmaps is forbidden',
    );
  });
});

it('reads what kubectl prints for one name, which is no list, or nothing', () => {
  const object = { kind: 'ConfigMap', metadata: { name: 'cluster-info' } };
  expect(listedObjects(JSON.stringify(object))).toEqual([object]);
  expect(listedObjects('\n')).toEqual([]);
});
