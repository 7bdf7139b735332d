import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { BackupJson } from '../../../src/contract/backup.ts';
import {
  expectGatekeeperInForce,
  GATEKEEPER,
  giveGatekeeper,
  installGatekeeper,
} from '../../lab-support/gatekeeper.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import {
  admissionOf,
  applyOn,
  configurationOf,
  expectSidecar,
  installTestWebhook,
  KUBECTL,
  namespaceOf,
  serviceOf,
  workloadOf,
} from '../../lab-support/test-webhook.ts';

const LAB = { name: 'kwhooks', subnet: '10.88.123.0/24', controlPlanes: 1, workers: 1 };
const { agnhost, pause } = release(defaultVersion).images;

if (GATEKEEPER === '') console.warn('the restores with Gatekeeper need its folder in KUBEWRIGHT_TEST_GATEKEEPER');

describe('a restore', () => {
  const folder = scratchDirectory();
  const [file, identity] = [join(folder, 'cluster.yaml'), join(folder, 'backup.key')];
  const COMMON = ['-f', file, '--yes', '--source', 'go'];
  const REPLACE = ['--allow', `replace=${LAB.name}`];
  let machines: readonly Machine[];
  let first: Machine;
  /** The last test has left a cluster that the next one can use. */
  let isReusable = false;

  async function newMachines(names: Readonly<Record<string, object>> = {}): Promise<void> {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    first = machines[0]!;
    await writeClusterFile(LAB.name, file, names);
    if (GATEKEEPER !== '') await giveGatekeeper(machines);
  }

  /** Makes a backup, and returns the command that restores it. */
  async function backUp(): Promise<readonly string[]> {
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const recipient = await identityToRecipient(key);
    const made = await mustKubewright([
      'backup',
      '--out',
      folder,
      '--recipient',
      recipient,
      '-f',
      file,
      '--output',
      'json',
    ]);
    const { path } = JSON.parse(made.stdout) as BackupJson;
    return ['restore', path, '--identity', identity, '--allow', `restore=${LAB.name}`, ...COMMON];
  }

  const verified = async (): Promise<string> => (await kubewright(['verify', '-f', file, '-o', 'json'])).stdout;

  beforeEach(async () => {
    if (!isReusable) {
      await newMachines();
      await mustKubewright(['apply', ...COMMON, '--no-verify']);
    }
    isReusable = false;
  });
  afterAll(() => clearLab(LAB));

  it('names a webhook without a backend, and goes on without it if that is allowed', async () => {
    await installTestWebhook(first, folder);
    await read(first, `${KUBECTL} -n meshed rollout status deployment/web --timeout=100s`);
    const dead = {
      clientConfig: { service: { namespace: 'webhook', name: 'dead' } },
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'meshed' } },
    };
    await applyOn(first, serviceOf('dead'), configurationOf('Validating', 'dead.example.com', dead));
    const [before, restore] = [await admissionOf(first), await backUp()];

    const stopped = await kubewright([...restore, ...REPLACE]);
    expect(stopped.exitCode).not.toBe(0);
    expect(stopped.stdout + stopped.stderr).toContain('--allow webhook=dead.example.com');
    expect(stopped.stdout + stopped.stderr).not.toContain('--allow webhook=check.example.com');
    expect(await read(first, `${KUBECTL} -n meshed get pods -o name`)).toBe('');
    expect(await verified()).toContain('a restore has not put the webhooks back in force');

    // The controller now waits for minutes after each rejection. The command does not.
    await mustKubewright([...restore, '--allow', 'webhook=dead.example.com']);
    await expectSidecar(first);
    expect(await admissionOf(first)).toBe(before);
  });

  describe.skipIf(GATEKEEPER === '')('with Gatekeeper', () => {
    /** Returns the command that restores the cluster, and a check of its result. */
    async function backUpWith(failurePolicy: 'Fail' | 'Ignore') {
      await installGatekeeper(first, ['shop'], { image: agnhost, failurePolicy });
      const pod = { containers: [{ name: 'web', image: pause }] };
      const kinds = ['Deployment', 'StatefulSet', 'DaemonSet'];
      await applyOn(
        first,
        namespaceOf('shop'),
        ...kinds.map((kind) => workloadOf(kind, 'shop', kind.toLowerCase(), pod)),
      );
      await read(first, `${KUBECTL} -n shop rollout status ${kinds.join()} --timeout=100s`);
      const before = await admissionOf(first);
      const check = async (): Promise<void> => {
        expect(await expectGatekeeperInForce(first, 'shop')).toBe(kinds.length);
        expect(await admissionOf(first)).toBe(before);
        await mustKubewright(['plan', '--exit-code', '-f', file, '--source', 'go']);
        isReusable = true;
      };
      return { restore: await backUp(), check };
    }

    it('that fails closed continues on the same machines after a kill', async () => {
      const { restore, check } = await backUpWith('Fail');
      const { child, ended } = startKubewright([...restore, ...REPLACE, '--output', 'json'], {
        onLine: (line) => void (/"step.started".*"w-1\/join"/.test(line) && child.kill('SIGKILL')),
      });
      expect(await ended).toMatchObject({ exitCode: null });
      // The lock of the killed run must expire first.
      await expect.poll(verified, { timeout: 300_000, interval: 5000 }).toContain('restore-unfinished');
      await mustKubewright([...restore, ...REPLACE]);
      await check();
    });

    it('that fails closed ends on new machines with other names', async () => {
      const { restore, check } = await backUpWith('Fail');
      await newMachines({ 'cp-1': { name: 'new-cp' }, 'w-1': { name: 'new-worker' } });
      await mustKubewright(restore);
      expect(await read(first, `${KUBECTL} get nodes -o name`)).toBe('node/new-cp\nnode/new-worker\n');
      await check();
    });

    it('that fails open starts no pod without the mutation', async () => {
      const { restore, check } = await backUpWith('Ignore');
      expect((await mustKubewright([...restore, ...REPLACE])).stderr).toContain('waits for mutation.gatekeeper.sh');
      await check();
    });
  });
});
