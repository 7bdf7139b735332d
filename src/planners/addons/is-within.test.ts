import { describe, expect, it } from 'vitest';
import { releases } from '../../catalogue/catalogue.ts';
import { ADDON_OBJECTS, objectName } from '../../facts/addon-objects.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { coreDnsObjects } from '../../parts/addons/coredns/coredns-objects.ts';
import { flannelObjects } from '../../parts/network/flannel/flannel-objects.ts';
import { isWithin } from './is-within.ts';
import { kubeProxyChanges } from './kube-proxy-request.ts';
import { METRICS_SERVER_COMPANIONS, metricsServerObjects } from '../../parts/addons/metrics-server/metrics-server-objects.ts';
import { policyObjects } from '../../parts/addons/policies/policy-objects.ts';

const applied = {
  spec: {
    minReadySeconds: 0,
    replicas: 2,
    template: { spec: { containers: [{ name: 'a', args: ['--x'], env: [{ name: 'A', value: '1' }] }], tolerations: [{ operator: 'Exists' }] } },
  },
};
const container = { name: 'a', args: ['--x'], env: [{ name: 'A', value: '1' }], imagePullPolicy: 'Always' };
const found = (change: object, spec: object = {}): object => ({
  metadata: { uid: '1' },
  spec: { replicas: 2, ...spec, template: { spec: { containers: [{ ...container, ...change }], tolerations: [{ operator: 'Exists' }] } } },
});

describe('an object that was applied', () => {
  it.each<readonly [what: string, object: object]>([
    ['defaults of the API server', found({})],
    ['a variable that a controller has added', found({ env: [{ name: 'B', value: '2' }, ...container.env] })],
    ['more replicas', found({}, { replicas: 5 })],
  ])('is as it was with %s', (_what, object) => expect(isWithin(object, applied)).toBe(true));

  it.each<readonly [what: string, object: unknown]>([
    ['it is gone', null],
    ['a field is gone', { spec: { replicas: 2 } }],
    ['another argument', found({ args: ['--x', '--y'] })],
    ['another variable', found({ env: [{ name: 'A', value: '2' }] })],
    ['no replicas', found({}, { replicas: 0 })],
  ])('is changed: %s', (_what, object) => expect(isWithin(object, applied)).toBe(false));
});

it('every object of an add-on is looked at', () => {
  const { wide } = clusterOf(plainEntry);
  const names = releases.flatMap((release) =>
    [
      flannelObjects(wide, release, 4),
      kubeProxyChanges({ wide, defaults: 4 }),
      policyObjects(wide, release),
      metricsServerObjects(release, { isSingleNode: false, defaults: 2 }),
      coreDnsObjects({ isSingleNode: false, defaults: 2 }),
    ].flat(),
  );
  const all = new Set(names.map((document) => objectName(document as unknown as Parameters<typeof objectName>[0])));
  expect([...all].sort()).toEqual(Object.values(ADDON_OBJECTS).flat().toSorted());
  const ofMetrics = metricsServerObjects(releases[0]!, { isSingleNode: false, defaults: 2 }).map((document) => objectName(document as unknown as Parameters<typeof objectName>[0]));
  expect([...METRICS_SERVER_COMPANIONS, 'deployment/metrics-server'].sort()).toEqual(ofMetrics.toSorted());
});
