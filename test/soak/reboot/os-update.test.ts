import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusJson } from '../../../src/contract/status.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { MIRRORED_PACKAGE, startMirror, type PackageMirror } from '../../lab-support/package-mirror.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwreboot', subnet: '10.88.207.0/24', controlPlanes: 3, workers: 2 };
const HOST_ADDRESS = '10.88.207.1';
const VERSION = `dpkg-query -W -f '\${Version}' ${MIRRORED_PACKAGE}`;

/** Adds a line to a file at each boot. With a second file, the machine turns itself off instead, once. */
const BOOT_UNIT = `cat > /etc/systemd/system/test-boot.service <<'END'
[Unit]
Before=ssh.service containerd.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo >> /root/boots; if rm /root/stay-off; then systemctl poweroff --force; fi'
[Install]
WantedBy=multi-user.target
END
: > /root/boots; systemctl enable -q test-boot.service`;

/** All tests but the last are parts of one rollout, because each reboot of five nodes takes many minutes. */
describe('os update on three control planes and two workers', () => {
  const scratch = scratchDirectory();
  const file = ['-f', join(scratch, 'cluster.yaml')];
  const update = ['os', 'update', '--yes', ...file];
  let machines: readonly Machine[] = [];
  let mirror: PackageMirror;

  const onEach = async (script: string): Promise<readonly string[]> =>
    Promise.all(machines.map(async (machine) => (await read(machine, script)).trim()));
  const versions = (): Promise<readonly string[]> => onEach(VERSION);
  const boots = (): Promise<readonly string[]> => onEach('wc -l < /root/boots');
  const everywhere = (value: string): readonly string[] => machines.map(() => value);
  const nodes = async (): Promise<StatusJson['nodes']> =>
    (JSON.parse((await mustKubewright(['status', ...file, '-o', 'json'])).stdout) as StatusJson).nodes;

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    mirror = await startMirror(scratch, HOST_ADDRESS);
    mirror.offer('1');
    await askEach(machines, (machine) => read(machine, `${mirror.use}\n${BOOT_UNIT}`));
    await writeClusterFile(
      LAB.name,
      file[1]!,
      {},
      { os: { packages: [MIRRORED_PACKAGE], sysctls: { 'net.ipv4.tcp_keepalive_time': 600 } } },
    );
    await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', ...file]);
  });

  afterAll(async () => {
    mirror.close();
    await clearLab(LAB);
  });

  it('shows the newer package, and installs nothing with --dry-run', async () => {
    mirror.offer('2');
    expect((await mustKubewright([...update, '--dry-run'])).stdout).toContain(`install ${MIRRORED_PACKAGE} 1 to 2`);
    expect(await versions()).toEqual(everywhere('1'));
  });

  it('is killed during the reboot of the second control plane', async () => {
    // The first wait is certain. A container may be back before any look has missed it.
    const isRebooting = (line: string): boolean =>
      line.includes('"cp-2/await-return"') && line.includes('"step.waiting"');
    const { child, ended } = startKubewright([...update, '-o', 'json'], {
      onLine: (line) => void (isRebooting(line) && child.kill('SIGKILL')),
    });
    const { exitCode, stdout, stderr } = await ended;
    expect(exitCode, `${stdout.slice(-5000)}\n${stderr}`).toBeNull();
  });

  it('continues, and stops at a worker that does not return, also in the next run', async () => {
    const [first, second] = machines.filter(({ role }) => role === 'worker');
    await read(first!, 'touch /root/stay-off');
    // The first limit must also be enough for the control planes. systemd may wait 90 s for their containers, and again
    // for other processes.
    for (const minutes of ['5', '1']) {
      const { exitCode, stdout, stderr } = await kubewright([...update, '--timeout', minutes]);
      expect(stdout + stderr).toMatch(/w-1 has not come back from its reboot(; nothing was changed| \(waited)/);
      expect(exitCode).not.toBe(0);
    }
    expect(await read(second!, `wc -l < /root/boots; ${VERSION}`)).toBe('0\n1');
  });

  it('ends when that worker is back, with one reboot of each node', async () => {
    await mustKubewright(['lab', 'start', `${LAB.name}/w-1`]);
    await mustKubewright(update);
    expect(await versions()).toEqual(everywhere('2'));
    // w-1 also counts the boot in which it turned itself off.
    expect(await boots()).toEqual(['1', '1', '1', '2', '1']);
    expect(await onEach('cat /proc/sys/net/ipv4/tcp_keepalive_time')).toEqual(everywhere('600'));
    expect((await nodes()).map(({ ready, schedulable, rebootFor }) => [ready, schedulable, rebootFor])).toEqual(
      machines.map(() => [true, true, undefined]),
    );
    expect((await mustKubewright(update)).stdout).toContain('nothing to do');
  });

  it('shows a node that waits for a reboot, and reboots only that one', async () => {
    mirror.offer('3');
    await mustKubewright([...update, 'w-2', '--no-reboot', '--no-verify']);
    expect((await nodes()).flatMap(({ name, rebootFor }) => (rebootFor === undefined ? [] : [name]))).toEqual(['w-2']);
    const before = await boots();
    await mustKubewright(['node', 'reboot', '--all', '--if-needed', '--yes', ...file]);
    expect((await boots()).map((count, index) => Number(count) - Number(before[index]))).toEqual([0, 0, 0, 0, 1]);
  });
});
