import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { reportOfClient, watchWithClient } from '../../lab-support/cluster-client.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const KEYS = '/etc/kubernetes/pki';

/**
 * A client in a pod asks for a name, an HTTP service and the API ten times a second, while the key for service account
 * tokens is replaced and the tool is killed.
 */
describe('certs rotate-sa-key', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  let machines: readonly Machine[] = [];
  let operator: OperatorKubectl;
  let fromMs = 0;
  /** Made before, and valid for longer than the test takes. */
  let before = '';

  const rotate = (...words: readonly string[]): readonly string[] => [
    'certs',
    'rotate-sa-key',
    '-f',
    clusterFile,
    '--yes',
    '--allow',
    `rotate-sa-key=${SAVED_LAB.name}`,
    ...words,
  ];
  const newToken = async (): Promise<string> =>
    (await kubectl(operator, '-n', 'default', 'create', 'token', 'default', '--duration=2h')).trim();
  const controlPlanes = (): readonly Machine[] => machines.filter(({ role }) => role === 'control-plane');
  /** The status with which each API server answers a request with this token. */
  const statuses = async (token: string): Promise<readonly string[]> => {
    const curl = `curl -sk --noproxy '*' -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${token}'`;
    const asked = await askEach(controlPlanes(), (machine) =>
      read(machine, `${curl} https://${machine.address}:6443/version`, { isSecret: true }),
    );
    return [...asked.values()].map((status) => status.trim());
  };

  beforeAll(async () => {
    machines = await startSavedCluster(join(directory, 'cluster.yaml'));
    ({ operator, fromMs } = await watchWithClient(machines, directory));
    before = await newToken();
  });

  afterAll(stopSavedCluster);

  it('accepts old and new tokens after the tool was killed while some API servers sign with the new key', async () => {
    const { child, ended } = startKubewright(rotate('-o', 'json'), {
      onLine: (line) => {
        if (line.includes('"type":"step.finished"') && line.includes('"step":"cp-2/sign-with-new-key"'))
          child.kill('SIGKILL');
      },
    });
    const { exitCode, stdout, stderr, seconds } = await ended;
    console.log(`killed after ${Math.round(seconds)} s`);
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr.slice(-3000)}`).toBeNull();
    expect(await statuses(before)).toEqual(['200', '200', '200']);
    expect(await statuses(await newToken())).toEqual(['200', '200', '200']);
  });

  it('is finished by the next run, and then rejects the old token', async () => {
    const { exitCode, stdout, stderr, seconds } = await kubewright(rotate());
    console.log(`certs rotate-sa-key: ${Math.round(seconds)} s\n${stdout.slice(-2500)}`);
    expect(exitCode, `${stdout.slice(-6000)}\n${stderr.slice(-3000)}`).toBe(0);
    expect(await statuses(before)).toEqual(['401', '401', '401']);
    expect(await statuses(await newToken())).toEqual(['200', '200', '200']);
    const files = await askEach(controlPlanes(), (machine) =>
      read(machine, `grep -c BEGIN ${KEYS}/sa.pub; cat ${KEYS}/sa.pub ${KEYS}/sa.key | sha256sum; ls ${KEYS}`),
    );
    expect([...new Set(files.values())]).toEqual([expect.stringMatching(/^1\n(?![^]*sa-key-rotation)/)]);
  });

  it('lets no request for a name or an HTTP service fail, and none to the API because of its token', async () => {
    const { counts, failures: all } = await reportOfClient(operator);
    const failures = all.filter(({ atMs }) => atMs >= fromMs);
    const words = failures.map(
      ({ kind, atMs, tookMs, error }) => `${kind} at ${new Date(atMs).toISOString()}, ${tookMs} ms: ${error}`,
    );
    console.log(`${JSON.stringify(counts)}, ${failures.length} failures\n${words.slice(0, 40).join('\n')}`);
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(1000);
    expect(words.filter((line) => !line.startsWith('api ') || line.includes('status 40'))).toEqual([]);
    // A connection to an API server that restarts may end with it. Each of three restarts three times.
    expect(failures.length).toBeLessThanOrEqual(30);
  });

  it('leaves a cluster that is as the file says', async () => {
    const { steps } = JSON.parse(
      (await mustKubewright(['plan', '--source', 'go', '-f', clusterFile, '-o', 'json'])).stdout,
    ) as PlanJson;
    // Right after the last restart of an API server, a node or a pod may not be ready.
    if (steps.length > 0) console.log(await kubectl(operator, 'get', 'nodes,pods', '-A', '-o', 'wide'));
    expect(steps.map(({ id, why }) => `${id}: ${why}`)).toEqual([]);
    for (const command of ['verify', 'audit']) {
      const { exitCode, stdout, stderr } = await kubewright([command, '-f', clusterFile]);
      expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    }
  });
});
