import { expect, it } from 'vitest';
import { defaultVersion, presumedRelease } from '../../../catalogue/catalogue.ts';
import { ALL_FEATURES, featuresOfVersion, type Features } from '../../../model/features.ts';
import { metricsServerObjects } from './metrics-server-objects.ts';

const deploymentOf = (defaults: Features): unknown =>
  metricsServerObjects(presumedRelease(defaultVersion)!, { isSingleNode: false, defaults }).at(-1);

it('gives metrics-server five minutes to start, and two to answer', () =>
  expect(deploymentOf(ALL_FEATURES)).toMatchObject({
    spec: {
      template: {
        spec: {
          containers: [
            {
              startupProbe: { httpGet: { path: '/livez' }, periodSeconds: 5, failureThreshold: 60 },
              livenessProbe: { periodSeconds: 5, failureThreshold: 24 },
            },
          ],
        },
      },
    },
  }));

it('keeps the probes of a running cluster', () =>
  expect(JSON.stringify(deploymentOf(featuresOfVersion(4)))).not.toMatch(/startupProbe|timeoutSeconds/));
