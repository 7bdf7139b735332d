import { expect, it } from 'vitest';
import { presumedRelease } from '../catalogue/catalogue.ts';
import { kubernetesModule } from './go-module.ts';

it.each([
  ['1.36.3', 'v0.36.3'],
  ['1.37.0-rc.1', 'v0.37.0-rc.1'],
])('builds Kubernetes %s with its staging modules %s', (version, staging) => {
  expect(kubernetesModule(presumedRelease(version)!).stagingVersion).toBe(staging);
});
