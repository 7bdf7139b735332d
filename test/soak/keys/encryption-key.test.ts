import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdctl } from '../../../src/shell/kubectl.ts';
import { kubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const SECRETS = 40;
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const KEYS =
  `${etcdctl('--write-out=fields', 'get', '--prefix', '/registry/secrets/')} | ` +
  `sed -n 's/^"Value" : "k8s:enc:secretbox:v1:\\([^:]*\\):.*/\\1/p; t; s/^"Value" : .*/plain/p' | sort -u`;

/**
 * API servers read Secrets all the time while the key is replaced; then etcd holds none that the old key has encrypted.
 */
describe('the key that encrypts Secrets', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];

  beforeAll(async () => {
    machines = (await startSavedCluster(clusterFile)).filter(({ role }) => role === 'control-plane');
    await read(
      machines[0]!,
      `for i in $(seq 1 ${SECRETS}); do ${KUBECTL} create secret generic s-$i --from-literal=word=word-$i; done`,
    );
  });

  afterAll(stopSavedCluster);

  const keys = new Set<string>();
  const keysInEtcd = async (): Promise<string> => (await read(machines[0]!, KEYS)).trim();

  it.each(['is replaced', 'is replaced again by the next run'])(
    '%s, while every API server can read every Secret',
    async () => {
      keys.add(await keysInEtcd());
      let isDone = false;
      const rotation = kubewright(['rotate', 'encryption-key', '--yes', '-f', clusterFile]).finally(
        () => (isDone = true),
      );
      const counts: string[] = [];
      while (!isDone) {
        const seen = await askEach(machines, (machine) =>
          read(
            machine,
            `${KUBECTL} --server https://${machine.address}:6443 get secrets -n default ` +
              `-o 'jsonpath={range .items[*]}{.data.word}{"\\n"}{end}' | grep -c .`,
          ),
        );
        counts.push(...seen.values());
      }
      const { exitCode, stdout, stderr } = await rotation;
      expect(exitCode, `${stdout.slice(-3000)}\n${stderr}`).toBe(0);
      expect(new Set(counts.map((count) => count.trim()))).toEqual(new Set([String(SECRETS)]));
      const now = await keysInEtcd();
      expect(now).toMatch(/^key-[0-9a-f]{8}$/);
      expect([...keys]).not.toContain(now);
    },
  );
});
