import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { validateCluster } from '../../app/deploy/validate-cluster.ts';
import { validationSchema } from '../../contract/validation.ts';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { runOnBench, type CliRun } from '../testing/cli-bench.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-validate-'));
beforeEach(() => void vi.stubEnv('KUBEWRIGHT_CACHE', join(root, 'cache')));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

function validate(spec: string, files: Readonly<Record<string, string>>, ...flags: readonly string[]): Promise<CliRun> {
  const folder = mkdtempSync(join(root, 'case-'));
  for (const [name, text] of Object.entries({ 'cluster.yaml': clusterText({ spec }), ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return runOnBench(['validate', '-f', join(folder, 'cluster.yaml'), ...flags], {
    verbs: { validate: async () => ({ validateCluster }) },
  });
}

const ADDONS = `addons:
  manifests: { base: { path: base } }
  charts:
    far: { chart: "oci://127.0.0.1:0/far", version: 1.0.0, valuesFiles: [far.yaml] }
    near: { chart: ./near, values: { enabled: no } }`;
const FILES = {
  'base/a.yaml': '{ apiVersion: v1, kind: Namespace, metadata: { name: a } }',
  'far.yaml': 'a: 1',
  'near/Chart.yaml': 'name: near',
};

it('passes with warnings, downloads nothing, and says what it has not checked', async () => {
  const { exitCode, stdout, stderr } = await validate(ADDONS, FILES, '-o', 'json');
  expect(exitCode, stdout).toBe(0);
  expect(stderr).toContain('[value-ambiguous]');
  expect(validationSchema.parse(JSON.parse(stdout)).unchecked).toEqual([
    'add-on far: its objects need a download',
    'add-on near: its objects need helm, which is not in the cache yet',
  ]);
  expect(existsSync(join(root, 'cache'))).toBe(false);
});

it('warns of tags and versions that lose digits as numbers', async () => {
  const values = '{ image: { tag: 1.10 }, pgVersion: 16.0, version: 1.2, tag: "1.20", ratio: 0.50 }';
  const { stderr } = await validate(`addons: { charts: { near: { chart: ./near, values: ${values} } } }`, FILES);
  expect(stderr.match(/(?<=fix: ).*/g)).toEqual(['write "1.10"', 'write "16.0"']);
});

it('rejects Chart.yaml in the place of its folder', async () => {
  const ended = await validate('addons: { charts: { near: { chart: ./near/Chart.yaml } } }', FILES);
  expect(ended).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('is not the archive of a chart') });
});

it('names the mistakes of all add-ons and of the lock at once', async () => {
  const { exitCode, stderr } = await validate(ADDONS, {
    'base/a.yaml': 'a:\n\tb: 1',
    'far.yaml': '- 1',
    'near/values.yaml': '',
    'cluster.lock': '<<<<<<< HEAD',
  });
  expect(exitCode).toBe(3);
  for (const words of ['a.yaml is not YAML at line 2', 'far.yaml is not a map', 'no Chart.yaml', 'merge conflict'])
    expect(stderr).toContain(words);
});

it.each([
  ['ssh: { identityFile: none }', 0],
  ['addons: { charts: { near: { chart: ./near, secretValues: { a: { fromFile: none } } } } }', 0],
  ['controlPlane: { files: { auditPolicy: none } }', 3],
  ['addons: { charts: { far: { chart: "oci://127.0.0.1:0/far", version: 1.0.0, caFile: none } } }', 3],
])('%s is an error, and exits with %i for --no-secrets', async (spec, exitCode) => {
  expect(await validate(spec, FILES)).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('none') as string });
  expect(await validate(spec, FILES, '--no-secrets')).toMatchObject({ exitCode });
});
