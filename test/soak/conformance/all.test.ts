// Upstream's whole conformance suite, on a cluster with a past. See docs/design/conformance.md.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { describe, expect, it } from 'vitest';
import { NEEDS_ALPINE } from '../../../scripts/conformance/cases.ts';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { ROOT } from '../../lab-support/kubewright.ts';
import { LivingCluster } from '../../lab-support/lives/living-cluster.ts';
import { nodeNames, power } from '../../lab-support/lives/operations/nodes.ts';
import { stagedLab } from '../../lab-support/staged-lab.ts';
import type { TestLab } from '../../lab-support/test-lab.ts';
import { runUpstreamCases, SUITE_MS } from '../../lab-support/upstream-cases.ts';

const LAB: TestLab = { name: 'kwpast', subnet: '10.88.177.0/24', controlPlanes: 2, workers: 2 };
const VERSION = '1.36.8';
/** Its suite has three more cases than that of `VERSION`. The support matrix states the release and the count. */
const [CASES_OF, PASSES] = ['1.36.3', 445];
const RESULTS = join(ROOT, '.test-results');

describe('a cluster with a past', () => {
  const { directory } = stagedLab(LAB, { saveEveryMs: Infinity });
  const open = (): Promise<LivingCluster> => {
    mkdirSync(RESULTS, { recursive: true });
    return LivingCluster.open(LAB, directory, join(RESULTS, 'conformance.log'));
  };

  it('is created and upgraded', async () => {
    const cluster = await open();
    await cluster.begin(['cp-1', 'w-1', 'w-2']);
    await cluster.must('apply', '--yes', '--no-verify');
    expect(cluster.version).not.toBe(VERSION);
    cluster.set({ kubernetes: { version: VERSION } });
    await cluster.must('apply', '--yes', '--no-verify');
    const versions = await cluster.kubectl(`get nodes -o 'jsonpath={..kubeletVersion}'`);
    expect(versions.split(' ')).toEqual(cluster.nodes.map(() => `v${VERSION}`));
  });

  it('loses its first control plane', async () => {
    const cluster = await open();
    const successor = `cp-2=${cluster.machine('cp-2').address}`;
    await cluster.must('node', 'add', successor, '--role', 'control-plane', '--yes', '--no-verify');
    await cluster.must('node', 'remove', 'cp-1', '--yes', '--no-verify');
    await power('cut', cluster.machine('cp-1'));
    expect(await nodeNames(cluster)).toEqual(['cp-2', 'w-1', 'w-2']);
  });

  it('gets new CAs', async () => {
    const cluster = await open();
    const ca = (): Promise<string> => cluster.onControlPlane('cat /etc/kubernetes/pki/ca.crt');
    const old = await ca();
    await cluster.must('rotate', 'ca', '--allow', `rotate-ca=${cluster.name}`, '--yes', '--no-verify');
    expect(await ca()).not.toContain(old);
  });

  it('is restored', async () => {
    const cluster = await open();
    const [key, identity] = [await generateX25519Identity(), join(directory, 'backup.key')];
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const recipient = await identityToRecipient(key);
    const { path } = await cluster.json<BackupJson>('backup', 'create', '--out', directory, '--recipient', recipient);
    await cluster.kubectl('create namespace later');
    const allowed = [`restore=${cluster.name}`, `replace=${cluster.name}`].flatMap((name) => ['--allow', name]);
    await cluster.must('restore', path, '--identity', identity, ...allowed, '--yes');
    expect(await cluster.kubectl('get namespace later --ignore-not-found')).toBe('');
  });

  it('passes every case that needs no Alpine', { timeout: SUITE_MS }, async () => {
    const cluster = await open();
    const flags = ['--suite=all', `--cases=${CASES_OF}`, `--cluster=${cluster.file}`, `--lab=${LAB.name}`];
    const { passed = [], ...others } = await runUpstreamCases(flags, '[Conformance]', (line) => cluster.log(line));
    expect({ passed: passed.length, ...others }).toEqual({
      passed: PASSES,
      skipped: [expect.stringContaining(NEEDS_ALPINE)],
    });
    await cluster.must('verify');
  });
});
