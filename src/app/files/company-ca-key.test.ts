import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { caSetting, issue, type Issued } from '../../../test/lab-support/company-ca.ts';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { validateCluster } from '../deploy/validate-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'kw-company-'));
afterAll(() => rmSync(folder, { recursive: true }));
const root = issue(folder, 'root');
const own = issue(folder, 'own', { issuer: root });

function validate(ca: Issued, secrets = true) {
  const text = clusterText({ spec: `controlPlane: { ca: ${JSON.stringify(caSetting(ca))} }` });
  return validateCluster({ file: join(folder, 'cluster.yaml'), text, secrets, signal: new AbortController().signal });
}

it('validate checks a key that is there, and says so if it is not', async () => {
  expect(await validate(own)).toMatchObject({ warnings: [], unchecked: [] });
  await expect(validate({ ...own, key: root.key })).rejects.toThrow('does not belong to CN=own');
  expect((await validate({ ...own, key: root.key }, false)).unchecked).toEqual(['secrets and files for ssh']);
  expect((await validate({ ...own, key: join(folder, 'gone') })).unchecked).toEqual([
    expect.stringContaining('gone does not exist'),
  ]);
});

it('validate warns of an intermediate that expires soon', async () =>
  expect((await validate(issue(folder, 'short', { issuer: root, days: 30 }))).warnings).toEqual([
    expect.stringContaining('CN=short is valid only until'),
  ]));
