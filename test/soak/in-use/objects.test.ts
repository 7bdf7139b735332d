import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { startKubewright } from '../../lab-support/kubewright.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwobjects', subnet: '10.88.117.0/24', controlPlanes: 1, workers: 1 };
const FINALIZER = 'example.com/storage';

const labels = { app: 'agent' };
const containers = [{ name: 'pause', image: release(defaultVersion).images.pause }];
const AGENT = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'agent', namespace: 'agents' },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { hostNetwork: true, containers } },
  },
};

describe('objects that users have added', () => {
  const cluster: UpgradedCluster = new UpgradedCluster(LAB, {
    versions: [defaultVersion],
    prepare: async () => cluster.set('podSecurity', 'privileged'),
  });
  const ask = (words: string): Promise<string> => kubectl(cluster.operator, ...words.split(' '));

  it('a Pod Security level names the workload that it would break, until its namespace has a label', async () => {
    writeFileSync(`${cluster.file}.json`, JSON.stringify(AGENT));
    await ask('create namespace agents');
    await ask(`create -f ${cluster.file}.json`);
    await ask('-n agents rollout status daemonset/agent --timeout=180s');
    cluster.set('podSecurity', 'baseline');
    const { exitCode, stderr } = await cluster.run('apply', '--yes', '--source', 'go');
    expect([exitCode, stderr]).toEqual([5, expect.stringContaining('DaemonSet agent: host namespaces')]);
    expect(stderr).toContain('pod-security=agents');

    await ask('label namespace agents pod-security.kubernetes.io/enforce=privileged');
    await cluster.apply(defaultVersion);
    await ask('-n agents rollout restart daemonset/agent');
    await ask('-n agents rollout status daemonset/agent --timeout=120s');
  });

  it('a removal names the finalizer of its Node in the plan and in the wait', async () => {
    await ask(`patch node w-1 --type=merge -p {"metadata":{"finalizers":["${FINALIZER}"]}}`);
    let released: Promise<string> | undefined;
    const onLine = (line: string): void => {
      if (line.includes(`waiting for the finalizer ${FINALIZER} of Node w-1`))
        released ??= ask('patch node w-1 --type=merge -p {"metadata":{"finalizers":null}}');
    };
    const words = ['node', 'remove', 'w-1', '-f', cluster.file, '--yes', '--no-verify', '-o', 'json'];
    const { exitCode, stdout, stderr } = await startKubewright(words, { onLine }).ended;
    expect([exitCode, await released], stderr).toEqual([0, 'node/w-1 patched\n']);
    expect(`${stdout}${stderr}`).toContain(`and wait for the finalizer ${FINALIZER}`);
    expect(readFileSync(cluster.file, 'utf8')).not.toContain('w-1');
  });
});
