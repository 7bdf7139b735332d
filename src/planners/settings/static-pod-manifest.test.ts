import { parse, stringify } from 'yaml';
import { expect, it } from 'vitest';
import { changedManifest } from './static-pod-manifest.ts';

const WILDCARD = ['kube-scheduler', '--bind-address=0.0.0.0'];
/** As kubeadm writes it for a wildcard in the shared flags. */
const manifest = stringify({
  spec: { containers: [{ command: WILDCARD, livenessProbe: { httpGet: { path: '/livez', port: 'probe-port' } } }] },
});
const withCommand = (command: readonly string[]): string | undefined =>
  changedManifest(manifest, { component: 'scheduler', command, volumes: [] });

it('leaves a probe without a host alone while the component serves everywhere', () =>
  expect(withCommand(WILDCARD)).toBeUndefined());

it('points that probe to loopback when the wildcard goes', () => {
  expect(parse(withCommand(['kube-scheduler', '--bind-address=127.0.0.1']) ?? '')).toMatchObject({
    spec: { containers: [{ livenessProbe: { httpGet: { host: '127.0.0.1' } } }] },
  });
});
