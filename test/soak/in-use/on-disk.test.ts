import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { StatusJson } from '../../../src/contract/status.ts';
import { command } from '../../../src/shell/quote.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwondisk', subnet: '10.88.137.0/24', controlPlanes: 1, workers: 1 };
const REFUSED = 5;

const DROP_IN = '/etc/containerd/conf.d/99-gpu.toml';
const TABLE = 'plugins."io.containerd.cri.v1.runtime".containerd';
const RUNTIME = `[${TABLE}.runtimes.gpu]
runtime_type = "io.containerd.runc.v2"
[${TABLE}.runtimes.gpu.options]
BinaryName = "/opt/gpu/runtime"`;
const AS_DEFAULT = `version = 3\n[${TABLE}]\ndefault_runtime_name = "gpu"\n${RUNTIME}`;

const write = (path: string, text: string): string =>
  `mkdir -p "$(dirname ${path})"; ${command('printf', '%s\\n', text)} > ${path}`;
const mount = (line: string): string => `echo '${line}' >> /etc/fstab`;
const CLEAN = `rm -f ${DROP_IN} /etc/default/kubelet; touch /etc/fstab; sed -i /nosuchfs/d /etc/fstab
systemctl enable -q kubelet`;

describe('files on a node that are not yet in effect', () => {
  const path = join(scratchDirectory(), 'cluster.yaml');
  const reboot = ['node', 'reboot', 'w-1', '--yes', '--no-verify', '-f', path];
  const apply = ['apply', '--yes', '--no-verify', '--source', 'go', '-f', path];
  let worker: Machine;

  const processes = (): Promise<string> => read(worker, 'systemctl show -p InvocationID containerd kubelet');
  async function leave(script: string): Promise<void> {
    onTestFinished(async () => void (await read(worker, CLEAN)));
    await read(worker, script);
  }
  /** Returns the output of a command that must be refused, and must change nothing. */
  async function refusalOf(words: readonly string[]): Promise<string> {
    const before = await processes();
    const { exitCode, stdout, stderr } = await kubewright(words);
    expect(exitCode, stdout + stderr).toBe(REFUSED);
    expect(await processes()).toBe(before);
    const { nodes } = JSON.parse((await kubewright(['status', '-f', path, '-o', 'json'])).stdout) as StatusJson;
    expect(nodes.map(({ schedulable }) => schedulable)).toEqual([true, true]);
    return stdout + stderr;
  }

  beforeAll(async () => {
    await clearLab(LAB);
    worker = (await raiseLab(LAB)).find(({ role }) => role === 'worker')!;
    await writeClusterFile(LAB.name, path);
    await mustKubewright(apply);
  });

  afterAll(() => clearLab(LAB));

  it.each([
    ['a default runtime without its program', write(DROP_IN, AS_DEFAULT), DROP_IN],
    [
      'a removed flag',
      write('/etc/default/kubelet', 'KUBELET_EXTRA_ARGS=--container-runtime=remote'),
      '/etc/default/kubelet',
    ],
    [
      'a disabled kubelet',
      'systemctl disable -q kubelet',
      '/etc/systemd/system/multi-user.target.wants/kubelet.service',
    ],
    // In a container, systemd skips entries with a device.
    ['a mount that fails', mount('none /mnt/data nosuchfs defaults 0 0'), '/etc/fstab'],
  ])('refuse a reboot with %s', async (_name, script, file) => {
    await leave(script);
    expect(await refusalOf(reboot)).toContain(`w-1: ${file}`);
  });

  it('refuse a restart of containerd, unless the plan corrects the file', async () => {
    await leave(write(DROP_IN, AS_DEFAULT));
    onTestFinished(() => writeClusterFile(LAB.name, path));
    const writing = (file: string): Promise<void> =>
      writeClusterFile(LAB.name, path, { 'w-1': { os: { files: { [file]: { content: 'version = 3\n' } } } } });
    await writing('/etc/containerd/conf.d/50-other.toml');
    expect(await refusalOf(apply)).toContain(`w-1: ${DROP_IN}`);
    await writing(DROP_IN);
    await mustKubewright(apply);
  });

  it('let a node with harmless files reboot', async () => {
    await leave(`${write(DROP_IN, `version = 3\n${RUNTIME}`)}\n${mount('none /mnt/data nosuchfs nofail 0 0')}`);
    const before = await processes();
    const { stdout, stderr } = await mustKubewright(reboot);
    expect(stdout + stderr).not.toContain('not checked before the restart');
    expect(await processes()).not.toBe(before);
  });

  // The last test, because the node stays broken.
  it('end the wait at --timeout if the machine is back, but not its kubelet', async () => {
    await read(
      worker,
      write('/etc/systemd/system/kubelet.service.d/99-own.conf', '[Service]\nExecStartPre=/bin/false'),
    );
    const { exitCode, stdout } = await kubewright([...reboot, '--timeout', '2', '-o', 'json']);
    const events = stdout
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as { type: string; step?: string; time: string });
    const timeOf = (step: string, type: string): number =>
      Date.parse(events.find((event) => event.step === step && event.type === type)?.time ?? '');
    const waitedMs = timeOf('w-1/await-return', 'step.failed') - timeOf('w-1/reboot', 'step.finished');
    expect(exitCode).not.toBe(0);
    expect(timeOf('w-1/await-return', 'step.started'), 'the machine is back').not.toBeNaN();
    // The search for the cause takes up to 15 s more.
    expect(waitedMs, stdout.slice(-3000)).toBeGreaterThanOrEqual(119_000);
    expect(waitedMs).toBeLessThan(150_000);
  });
});
