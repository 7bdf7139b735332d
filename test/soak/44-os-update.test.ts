import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusJson } from '../../src/contract/status.ts';
import { kubewright, mustKubewright, startKubewright } from '../lab-support/kubewright.ts';
import { askEach, read } from '../lab-support/on-machine.ts';
import { MIRRORED_PACKAGE, startMirror } from '../lab-support/package-mirror.ts';
import type { PackageMirror } from '../lab-support/package-mirror.ts';
import { labSsh } from '../lab-support/reboot.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile } from '../lab-support/test-lab.ts';
import type { Machine, TestLab } from '../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwreboot', subnet: '10.88.207.0/24', controlPlanes: 3, workers: 2 };
const HOST_ADDRESS = '10.88.207.1';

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

describe('os update on three control planes and two workers', () => {
  const scratch = scratchDirectory();
  const file = ['-f', join(scratch, 'cluster.yaml')];
  const update = ['os', 'update', '--yes', ...file];
  let machines: readonly Machine[] = [];
  let mirror: PackageMirror;

  const onEach = async (script: string): Promise<readonly string[]> => Promise.all(machines.map(async (machine) => (await labSsh(machine, script)).stdout.trim()));
  const versions = (): Promise<readonly string[]> => onEach(`dpkg-query -W -f '\${Version}' ${MIRRORED_PACKAGE}`);
  const boots = (): Promise<readonly string[]> => onEach('wc -l < /root/boots');
  const everywhere = (value: string): readonly string[] => machines.map(() => value);
  const nodes = async (): Promise<StatusJson['nodes']> => (JSON.parse((await mustKubewright(['status', ...file, '-o', 'json'])).stdout) as StatusJson).nodes;

  async function expectUpdated(version: string, reboots: number): Promise<void> {
    expect(await versions()).toEqual(everywhere(version));
    expect(await boots()).toEqual(everywhere(String(reboots)));
    expect((await nodes()).map(({ ready, schedulable, rebootFor }) => [ready, schedulable, rebootFor])).toEqual(machines.map(() => [true, true, undefined]));
  }

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    mirror = await startMirror(scratch, HOST_ADDRESS);
    mirror.offer('1');
    await askEach(machines, (machine) => read(machine, `${mirror.use}\n${BOOT_UNIT}`));
    await writeClusterFile(LAB.name, file[1]!, {}, { os: { packages: [MIRRORED_PACKAGE], sysctls: { 'net.ipv4.tcp_keepalive_time': 600 } } });
    await mustKubewright(['apply', '--yes', '--source', 'go', ...file]);
  });

  afterAll(async () => {
    mirror.close();
    await clearLab(LAB);
  });

  it('shows the newer package, installs it, and reboots each node once', async () => {
    mirror.offer('2');
    expect((await mustKubewright([...update, '--dry-run'])).stdout).toContain(`install ${MIRRORED_PACKAGE} 1 to 2`);
    expect(await versions()).toEqual(everywhere('1'));
    await mustKubewright(update);
    await expectUpdated('2', 1);
    expect(await onEach('cat /proc/sys/net/ipv4/tcp_keepalive_time')).toEqual(everywhere('600'));
    expect((await mustKubewright(update)).stdout).toContain('0 steps');
  });

  it('continues after a kill during the reboot of a control plane', async () => {
    mirror.offer('3');
    const isRebooting = (line: string): boolean => line.includes('cp-2/await-return') && line.includes('has not come back');
    const { child, ended } = startKubewright([...update, '-o', 'json'], { onLine: (line) => void (isRebooting(line) && child.kill('SIGKILL')) });
    expect((await ended).exitCode).toBeNull();
    await mustKubewright(update);
    await expectUpdated('3', 2);
  });

  it('stops at a node that does not return, and continues when it is back', async () => {
    mirror.offer('4');
    const [first, second] = machines.filter(({ role }) => role === 'worker');
    await labSsh(first!, 'touch /root/stay-off');
    for (const _run of ['the reboot', 'the next run']) {
      const { exitCode, stdout, stderr } = await kubewright([...update, '--timeout', '2']);
      expect(exitCode).not.toBe(0);
      expect(stdout + stderr).toContain(`${first!.name} has not come back from its reboot`);
    }
    expect((await labSsh(second!, 'wc -l < /root/boots')).stdout.trim()).toBe('2');
    await mustKubewright(['lab', 'start', `${LAB.name}/${first!.name}`]);
    await mustKubewright(update);
    expect(await versions()).toEqual(everywhere('4'));
  });

  it('shows a node that waits for a reboot, and reboots only that one', async () => {
    mirror.offer('5');
    await mustKubewright([...update, 'w-2', '--no-reboot']);
    expect((await nodes()).flatMap(({ name, rebootFor }) => (rebootFor === undefined ? [] : [name]))).toEqual(['w-2']);
    const before = await boots();
    await mustKubewright(['node', 'reboot', '--all', '--if-needed', '--yes', ...file]);
    expect((await boots()).map((count, index) => Number(count) - Number(before[index]))).toEqual([0, 0, 0, 0, 1]);
  });
});
