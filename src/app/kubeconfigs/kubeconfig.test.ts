import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp, readFile, readdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import type { Host } from '../../hosts/host.ts';
import { toHostId } from '../../plan/plan.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import { findApi } from './find-api.ts';
import { checkKubeconfigPath, writeKubeconfig } from './kubeconfig.ts';
import { demoCluster } from '../testing/demo-cluster.ts';
import { readingHost } from '../testing/reading-host.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { mergedKubeconfig } from './merged-kubeconfig.ts';
import { makeCompany } from '../../../test/lab-support/company-ca.ts';

const KEY = 'c2VjcmV0LWtleQ==';
const ADMIN_CONF = `apiVersion: v1
clusters:
- cluster: { certificate-authority-data: Y2E=, server: "https://api.demo.kubewright.internal:7443" }
  name: demo
users:
- name: kubernetes-admin
  user: { client-certificate-data: Y2VydA==, client-key-data: ${KEY} }
`;

/** A host for each control plane with the given answers. Those without an answer are not ready. */
function ask(answers: Readonly<Record<string, (script: string) => string>>) {
  const hosts = demoCluster.nodes.map(({ name }): readonly [ReturnType<typeof toHostId>, Host] => [
    toHostId(name),
    readingHost(name, answers[name] ?? (() => '')),
  ]);
  return findApi({ cluster: demoCluster, fleet: new Map(hosts), signal: new AbortController().signal });
}

const unreachable = (): never => {
  throw new AppError('host-unreachable', 'no route');
};

describe('findApi', () => {
  it('adds the issuers of an intermediate, and nothing else that a control plane sends', async () => {
    const { folder, first, sibling } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const encoded = (...paths: string[]) => btoa(paths.map((path) => readFileSync(path, 'utf8')).join(''));
    const conf = ADMIN_CONF.replace('Y2E=', encoded(first.certificate));
    const { entries } = await ask({ 'cp-1': () => `${conf}\n# chain ${encoded(sibling.certificate, first.chain)}\n` });
    expect(entries.cluster['certificate-authority-data']).toBe(encoded(first.chain));
  });

  it('names a healthy control plane by its address and the endpoint by its name', async () => {
    expect(await ask({ 'cp-1': unreachable, 'cp-2': () => ADMIN_CONF })).toEqual({
      node: 'cp-2',
      through: 'cp-2',
      entries: {
        name: 'demo',
        cluster: {
          server: 'https://10.0.0.12:6443',
          'tls-server-name': 'api.demo.kubewright.internal',
          'certificate-authority-data': 'Y2E=',
        },
      },
    });
  });

  it('names the address for people once the certificate has it, or a control plane on request', async () => {
    const cluster = clusterOf({
      ...plainEntry,
      endpoint: { virtualAddress: '10.0.0.100', external: 'k8s.example.com:443' },
    });
    const from = (answer: string, isDirect = false) =>
      findApi({
        cluster,
        fleet: new Map([[toHostId('cp-1'), readingHost('cp-1', () => answer)]]),
        signal: new AbortController().signal,
        isDirect,
      });
    const [shared, direct] = [
      (await from(`${ADMIN_CONF}\n# certified\n`)).entries,
      (await from(ADMIN_CONF, true)).entries,
    ];
    expect([shared, direct].map((entries) => entries.cluster.server)).toEqual([
      'https://k8s.example.com:443',
      'https://10.0.0.11:6443',
    ]);
    await expect(from(ADMIN_CONF)).rejects.toMatchObject({ code: 'refused' });
    const user = { 'client-certificate-data': 'Y2VydA==', 'client-key-data': KEY };
    const merge = (text: string, entries: typeof shared): string =>
      mergedKubeconfig(text, { ...entries, user }, { path: 'config', context: 'demo' }).text;
    const merged = merge(merge('', direct), shared);
    expect(parse(merged)).toHaveProperty('clusters', [{ name: 'demo', cluster: shared.cluster }]);
    expect(merge(merged, shared)).toBe(merged);
  });

  it('asks each control plane by its own address, and no worker', async () => {
    const scripts: string[] = [];
    const note = (script: string): string => {
      scripts.push(script);
      return ADMIN_CONF;
    };
    await ask({ 'cp-1': note, 'cp-2': note, 'cp-3': note, 'w-1': note });
    expect(scripts.map((script) => /--server (\S+)/.exec(script)?.[1] ?? '').sort(compareStrings)).toEqual([
      'https://10.0.0.11:6443',
      'https://10.0.0.12:6443',
      'https://10.0.0.13:6443',
    ]);
  });

  it('takes the CA of most control planes, and none where one stands against one', async () => {
    const evil = (): string => ADMIN_CONF.replace('Y2E=', 'ZXZpbA==');
    expect((await ask({ 'cp-1': evil, 'cp-2': () => ADMIN_CONF, 'cp-3': () => ADMIN_CONF })).node).not.toBe('cp-1');
    await expect(ask({ 'cp-1': evil, 'cp-2': () => ADMIN_CONF })).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('cp-1 against cp-2') as string,
    });
  });

  it('says why none serves', () =>
    expect(ask({ 'cp-1': unreachable })).rejects.toMatchObject({
      code: 'cluster-unreachable',
      details: [
        'no route',
        expect.stringContaining('  next: '),
        'the API server of cp-2 is not ready at https://10.0.0.12:6443',
        'the API server of cp-3 is not ready at https://10.0.0.13:6443',
      ],
    }));

  it('never shows what it could not read', async () => {
    const error: unknown = await ask({ 'cp-1': () => `users: [${KEY}` }).catch((cause: unknown) => cause);
    expect(error).toMatchObject({ code: 'cluster-unreachable' });
    expect(JSON.stringify([error, (error as AppError).details, (error as Error).cause])).not.toContain(KEY);
  });
});

describe('checkKubeconfigPath', () => {
  it('takes a new file and one that is there', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
    await expect(checkKubeconfigPath(join(directory, 'new'))).resolves.toBeUndefined();
    await writeKubeconfig(join(directory, 'old'), 'x');
    await expect(checkKubeconfigPath(join(directory, 'old'))).resolves.toBeUndefined();
  });

  it.each(['/nowhere/at/all/config', '/dev/null/config', tmpdir()])('refuses %s', (path) =>
    expect(checkKubeconfigPath(path)).rejects.toMatchObject({
      code: 'local-file',
      message: expect.stringContaining(path) as string,
    }),
  );
});

describe('writeKubeconfig', () => {
  it('writes what its owner alone can read, over what was there', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
    const path = join(directory, 'config');
    await writeKubeconfig(path, 'old');
    await writeKubeconfig(path, 'new');
    expect(await readFile(path, 'utf8')).toBe('new');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readdir(directory)).toEqual(['config']);
  });

  it('tells where it could not write', () =>
    expect(writeKubeconfig('/nowhere/at/all/config', 'x')).rejects.toMatchObject({
      code: 'local-file',
      message:
        'the kubeconfig cannot be written to /nowhere/at/all/config: the directory /nowhere/at/all does not exist',
    }));
});
