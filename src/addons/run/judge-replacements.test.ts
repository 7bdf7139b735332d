import { describe, expect, it } from 'vitest';
import type { DryRun } from '../facts/dry-run.ts';
import { parseListing } from '../facts/object-listing.ts';
import { refOf, type ApiObject } from '../../model/api-object.ts';
import { addonActions } from '../plan/addon-actions.ts';
import { withPlainData } from './object-fields.ts';
import {
  OWN,
  inShop,
  ofRelease,
  byIdentity,
  rejected,
  CANNOT_CHANGE,
  settings,
  claim,
  judge,
  type Situation,
} from '../testing/judge-bench.ts';

describe('a replacement', () => {
  const situation = (live: ApiObject, result: DryRun['result']): Situation => ({
    live: { releases: new Map([['shop/shop', OWN]]) },
    runs: [[ofRelease(live), result]],
  });

  it.each<[string, DryRun['result']]>([
    ['an immutable field', rejected(CANNOT_CHANGE)],
    ['the value of a PriorityClass', rejected('Forbidden: may not be changed in an update.')],
    [
      'a smaller claim of another class',
      rejected('Forbidden: spec is immutable after creation', 'Forbidden: field can not be less than status.capacity'),
    ],
    [
      "a webhook's word",
      { code: 400, message: 'admission webhook "a" denied the request: size is immutable', causes: [] },
    ],
  ])('is planned for %s', (_name, result) =>
    expect(judge({}, situation(settings, result))).toMatchObject({ flags: ['replace'], problems: [] }),
  );

  it.each<[string, DryRun['result']]>([
    [
      'is wrong in another way too',
      rejected('Invalid value: {"app":"a"}: `selector` does not match template `labels`', CANNOT_CHANGE),
    ],
    ['only has the word in a value', rejected('Unsupported value: "immutable": supported values: "Always"')],
    [
      'only has the word in its name',
      { code: 403, message: 'configmaps "immutable-settings" is forbidden: exceeded quota', causes: [] },
    ],
  ])('is not planned for an object that %s', (_name, result) => {
    expect(judge({}, situation(settings, result))).toMatchObject({
      flags: [],
      problems: [expect.stringContaining('the API server rejects')],
    });
  });

  it('is planned for an immutable Secret with a random key', () => {
    const secret = (key: string): ApiObject => inShop('v1', 'Secret', 'login', { immutable: true, data: { key } });
    const rendering = { others: [secret('bmV3')], random: [{ object: refOf(secret('')), path: 'data.key' }] };
    const answer = rejected('Forbidden: field is immutable when `immutable` is set');
    expect(judge(rendering, situation(secret('b2xk'), answer)).flags).toEqual(['replace']);
  });

  it('hides a Secret that has a key without a value', () => {
    const secret = inShop('v1', 'Secret', 'login', { stringData: { password: 'hunter2', token: null } });
    const { objects } = judge(
      { others: [secret] },
      situation(inShop('v1', 'Secret', 'login'), rejected(CANNOT_CHANGE)),
    );
    expect(objects[0]?.fields).toContainEqual({ path: 'data.password', to: '(hidden)' });
    expect(JSON.stringify(objects)).not.toContain('hunter2');
    expect(withPlainData(secret)['data']).toEqual({ password: 'aHVudGVyMg==', token: '' });
  });

  it.each([
    ['Delete', 'new', ['replace', 'delete-claims']],
    ['Retain', 'new', ['replace']],
    ['Delete', 'old', ['replace']],
  ])('of a StatefulSet with the policy %s for its claims and the %s service needs %j', (policy, serviceName, flags) => {
    const set = inShop('apps/v1', 'StatefulSet', 'db', { spec: { serviceName } });
    const usual = situation({ ...set, spec: { serviceName: 'old' } }, rejected(CANNOT_CHANGE));
    const objects = byIdentity(
      ...parseListing(`apps/v1\tStatefulSet\tshop\tdb\tu1\t1\tshop/shop\t\t1\t1\t${policy}\thelm={}\t\n`),
    );
    expect(judge({ others: [set] }, { ...usual, live: { ...usual.live, objects } }).flags).toEqual(flags);
  });

  it('hides random values', () => {
    const withKey = (key: string): ApiObject => ({ ...settings, data: { key } });
    const { objects } = judge(
      { others: [withKey('new')], random: [{ object: refOf(settings), path: 'data.key' }] },
      situation(withKey('hunter2'), rejected(CANNOT_CHANGE)),
    );
    expect(objects[0]?.fields).toEqual([{ path: 'data.key', from: '(hidden)', to: '(hidden)' }]);
  });
});

describe('a claim and its volume', () => {
  const bound = { spec: { claimRef: { namespace: 'shop', name: 'data' } }, status: { phase: 'Bound' } };
  const volume: ApiObject = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'share' }, ...bound };
  const changing = (changed: ApiObject, others: readonly ApiObject[]) => {
    const runs = others.map(
      (object) =>
        [ofRelease(object), object === changed ? rejected(CANNOT_CHANGE) : { object: ofRelease(object) }] as const,
    );
    return judge({ others }, { live: { releases: new Map([['shop/shop', OWN]]) }, runs });
  };

  it.each([claim, volume])('are replaced together if the $kind changes, and the pods restart', (changed) => {
    const { work, objects, flags } = changing(changed, [volume, claim]);
    expect(addonActions(work).slice(1, 3)).toMatchObject([
      { action: { object: refOf(claim), ownPods: [] } },
      { action: { object: refOf(volume) } },
    ]);
    expect([objects, flags]).toMatchObject([
      [{ change: 'replace' }, { change: 'replace', restarts: true }],
      ['replace', 'delete-claims'],
    ]);
  });

  it('are not replaced if the claim belongs to somebody else', () => {
    expect(changing(volume, [volume]).problems).toEqual([
      expect.stringContaining('PersistentVolumeClaim shop/data is bound to it'),
    ]);
  });
});
