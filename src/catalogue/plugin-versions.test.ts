import { expect, it } from 'vitest';
import { pluginVersionIn, whyPluginTooOld } from './plugin-versions.ts';

it.each([
  ['quay.io/calico/node:v3.29.4', '1.32.9', undefined],
  ['quay.io/calico/node:v3.29.4', '1.33', 'after 1.32. For 1.33, use Calico 3.30 or newer'],
  ['registry.example.com:5000/calico-node:v3.9.0', 'v1.36.3', 'after 1.29. For 1.36, use Calico 3.32 or newer'],
  [
    `quay.io/cilium/cilium:v1.15.9@sha256:${'0'.repeat(64)}`,
    '1.35.0',
    'after 1.33. For 1.35, use Cilium 1.20 or newer',
  ],
  ['quay.io/cilium/cilium:v1.20.0', '1.99.0', 'after 1.36. For 1.99, look for a newer Cilium'],
  ['quay.io/cilium/cilium:v1.99.0', '1.99.0', undefined],
])('judges %s for Kubernetes %s', (image, kubernetes, end) => {
  const found = pluginVersionIn(['quay.io/cilium/cilium-envoy:v1.1.1', image]);
  expect(whyPluginTooOld(found!, kubernetes)?.replace(/.* no Kubernetes /, '')).toBe(end);
});
