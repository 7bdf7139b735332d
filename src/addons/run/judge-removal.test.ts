import { expect, it } from 'vitest';
import { EXAMPLE_ABOUT } from '../testing/addon-examples.ts';
import { NOTHING_LIVE } from '../facts/live-addons.ts';
import { identityOf } from '../../model/api-object.ts';
import { judgeRemoval } from './judge-removal.ts';

const ref = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' };
const claim = {
  ref,
  uid: 'u1',
  resourceVersion: '1',
  release: 'shop/shop',
  isKept: true,
  pods: { ready: 0, wanted: 0 },
  fields: {},
};
const live = { ...NOTHING_LIVE, objects: new Map([[identityOf(ref), claim]]) };

const problemsWith = (outlasting: readonly string[]) =>
  judgeRemoval(
    'shop',
    { about: { ...EXAMPLE_ABOUT, outlasting }, digest: 'd', objects: [claim], pending: [] },
    { live, isWanted: () => false, needs: [] },
  ).problems;

it('rejects the removal of a chart whose claim is marked to stay only in the cluster', () => {
  expect(problemsWith([])).toEqual([
    expect.stringMatching(/^shop: Helm would delete PersistentVolumeClaim shop\/data/),
  ]);
});

it('accepts it if the chart has set that mark', () => {
  expect(problemsWith([identityOf(ref)])).toEqual([]);
});
