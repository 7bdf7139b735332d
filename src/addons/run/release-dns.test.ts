import { expect, it } from 'vitest';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { containersOf, imageOf } from './pod-template.ts';
import { releaseDnsImage, withDnsImage } from './release-dns.ts';

const NEW = 'registry.k8s.io/coredns/coredns:v1.14.2';

it.each([
  ['1.36.8', 'example.com:5000/coredns:v1.9.3', true],
  ['1.36.3', 'example.com/coredns:v1.9.3', false],
  ['1.37.0', 'example.com/coredns:v1.15.0', false],
  ['1.37.0', 'example.com/coredns:v1.9.3-own', false],
  ['1.37.0', 'example.com/sidecar:v1.0.0', false],
])('Kubernetes %s replaces %s: %s', (kubernetes, image, isReplaced) => {
  const entry = { type: 'manifests', upgradesCoreDnsAfter: '1.36.3' } as AddonSpec;
  const spec = { template: { spec: { containers: [{ image }] } } };
  const wanted = releaseDnsImage(entry, { kubernetes, ownImages: ['registry.k8s.io/pause:3.10', NEW] });
  const objects = withDnsImage(
    [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'dns' }, spec }],
    wanted,
  );
  expect(objects.flatMap(containersOf).map(imageOf)).toEqual([isReplaced ? NEW : image]);
});
