import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { labSsh, reboot } from '../../lab-support/reboot.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwvm', subnet: '10.88.200.0/24', controlPlanes: 1, workers: 0 };
const WORKER = { lab: LAB.name, name: 'w-1' };
/** An emulated machine is about ten times slower than its host. */
const env = { KUBEWRIGHT_TIMEOUT_FACTOR: '5' };
const SWAP = 'swapon --noheadings --show=NAME';
const MODULES = 'cd /sys/module && ls -d br_netfilter overlay 2> /dev/null || :';
const READY_MS = 10 * 60_000;
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system';
const WORKLOADS_READY =
  `for each in $(${KUBECTL} get deployments,daemonsets --output name); do ` +
  `${KUBECTL} rollout status "$each" --timeout=${READY_MS}ms || exit 1; done`;

async function onWorker(script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await labSsh(WORKER, script);
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

describe('a worker with its own kernel', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');

  async function succeeds(...words: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr, seconds } = await kubewright([...words, '-f', clusterFile], { env });
    console.log(`${words.join(' ')}: ${Math.round(seconds)} s`);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  beforeAll(async () => {
    await clearLab(LAB);
    await raiseLab(LAB);
    const { seconds } = await mustKubewright([
      'lab',
      'up',
      '--name',
      LAB.name,
      '--control-planes',
      '1',
      '--workers',
      '1',
      '--vm',
    ]);
    console.log(`lab up --vm: ${Math.round(seconds)} s`);
    await writeClusterFile(LAB.name, clusterFile);
  });

  afterAll(() => clearLab(LAB));

  it('has swap, and has not loaded the modules', async () => {
    expect(await onWorker(`systemctl start swap.target && ${SWAP} && ${MODULES}`)).toBe('/dev/vdb');
  });

  it('joins with one apply, which turns swap off and loads the modules', async () => {
    await succeeds('apply', '--yes', '--no-verify');
    expect(await onWorker(`${SWAP} && ${MODULES}`)).toBe('br_netfilter\noverlay');
  });

  it('comes back from a reboot without swap, and passes verify', async () => {
    await reboot(WORKER);
    // The Node object may still show the state from before the reboot,
    // so the machine itself must show that its pods run again.
    const podsRun = 'test -e /run/flannel/subnet.env && curl -fsS http://127.0.0.1:10256/healthz';
    await pollUntil(async () => (await labSsh(WORKER, podsRun)).exitCode === 0 || undefined, {
      what: 'the pods of the worker',
      deadlineMs: READY_MS,
      everyMs: 10_000,
    });
    // verify judges one moment, and the other pods start later than these two.
    const ready = await labSsh(
      { lab: LAB.name, name: 'cp-1' },
      `(${WORKLOADS_READY}) || { ${KUBECTL} get pods --output wide; exit 1; }`,
    );
    expect(ready.exitCode, `${ready.stdout}\n${ready.stderr}`).toBe(0);
    expect.soft(await onWorker('systemctl is-system-running --wait || systemctl --failed')).toBe('running');
    expect(await onWorker(`${SWAP} && ${MODULES}`)).toBe('br_netfilter\noverlay');
    await succeeds('verify');
  });

  it('runs its pods under AppArmor, on cgroup v2', async () => {
    expect(await onWorker('stat -fc %T /sys/fs/cgroup; cat /proc/[0-9]*/attr/current 2> /dev/null | sort -u')).toMatch(
      /^cgroup2fs$[^]*^cri-containerd\.apparmor\.d \(enforce\)$/m,
    );
  });

  it('has nothing left to do', async () => {
    expect(JSON.parse(await succeeds('plan', '-o', 'json'))).toMatchObject({ steps: [] });
  });

  it('gets its swap back from reset', async () => {
    await succeeds('reset', '--yes', '--allow', `reset=${LAB.name}`);
    expect(await onWorker(SWAP)).toBe('/dev/vdb');
  });
});
