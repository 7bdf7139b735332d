import { expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import { toHostId } from '../../plan/plan.ts';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import { explainFailures } from './explain-failure.ts';

const { cluster } = await readClusterFile('/site/cluster.yaml', undefined, {
  text: clusterText({
    spec:
      'controlPlane: { files: { authentication: sso.yaml }, apiServer: { extraArgs: { goaway-chance: 1 } } }\n' +
      'os: { packages: [jq, nfs-comon] }',
  }),
  readFile: () => ({
    text: 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration',
    isSecret: false,
  }),
});
const FAILED = 'E0131 12:00:00.000000 1 run.go:72] "command failed" err=';

it.each([
  [
    `${FAILED}"invalid authentication configuration: [jwt[0].issuer.url: Required value]"`,
    'correct /site/sso.yaml of spec.controlPlane.files.authentication,',
  ],
  [
    `${FAILED}"--goaway-chance can not be less than 0 or greater than 0.02"`,
    'correct spec.controlPlane.apiServer.extraArgs.goaway-chance,',
  ],
  [`${FAILED}"context deadline exceeded"`, 'fix the cause on cp-1'],
  ['+    - --goaway-chance=1', 'fix the cause on cp-1'],
  ['E: Unable to locate package nfs-comon', 'correct nfs-comon in os.packages,'],
  ["E: Package 'nfs-comon' has no installation candidate", 'correct nfs-comon in os.packages,'],
  ['Error: Unable to find a match: jq nfs-comon', 'correct jq, nfs-comon in os.packages,'],
  ['E: Unable to locate package haproxy', 'fix the cause on cp-1'],
  ['W: Failed to fetch http://mirror.invalid/InRelease\nE: Unable to locate package jq', 'fix the cause on cp-1'],
])('after %s, the hint is: %s', async (line, hint) => {
  const error = new AppError('step-failed', 'exit code 1', { details: [line], hint: 'fix the cause on cp-1' });
  const { look } = explainFailures({ fleet: new Map(), controlPlanes: () => [], cluster });
  expect((await look(toHostId('cp-1'), error, new AbortController().signal))?.hint).toContain(hint);
});
