import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { labListSchema, type LabMachineJson } from '../../../src/contract/lab-list.ts';
import { sshAnswers } from '../../../src/lab/ssh-banner.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { labSsh, reboot } from '../../lab-support/reboot.ts';
import { clearLab, raiseLab, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwkinds', subnet: '10.88.201.0/24', controlPlanes: 1, workers: 0 };

const lab = (...words: readonly string[]): Promise<unknown> => mustKubewright(['lab', ...words, '--name', LAB.name]);

async function listed(name: string): Promise<LabMachineJson> {
  const { stdout } = await mustKubewright(['lab', 'list', '--name', LAB.name, '-o', 'json']);
  return labListSchema.parse(JSON.parse(stdout)).machines.find((machine) => machine.name === name)!;
}

async function on(name: string, script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await labSsh({ lab: LAB.name, name }, script);
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

beforeAll(async () => {
  await clearLab(LAB);
  await raiseLab(LAB);
  await lab('up', '--control-planes', '1', '--workers', '1', '--vm');
});

afterAll(() => clearLab(LAB));

it('a container comes back from two reboots, and stays off after its shutdown', async () => {
  for (const _ of [1, 2]) await reboot({ lab: LAB.name, name: 'cp-1' });
  await lab('stop', 'cp-1');
  expect(await listed('cp-1')).toMatchObject({ state: 'stopped', pid: null });
  await lab('start', 'cp-1');
});

it("a container applies no setting to the host's kernel at boot", async () => {
  const settings = await on('cp-1', '/usr/lib/systemd/systemd-sysctl --cat-config');
  expect(settings.split('\n').filter((line) => /^-?[a-z]/.test(line) && !/^-?net\./.test(line))).toEqual([]);
});

describe('a virtual machine', () => {
  it('has its own kernel with cgroup v2, modules, AppArmor and swap, and reaches the container', async () => {
    const { address } = await listed('cp-1');
    const questions = [
      'stat -fc %T /sys/fs/cgroup',
      'cat /sys/module/apparmor/parameters/enabled',
      'swapon --noheadings --show=TYPE',
      'modprobe dummy && ls -d /sys/module/dummy',
    ];
    expect((await on('w-1', `${questions.join(' && ')} && ping -qc 1 ${address} > /dev/null`)).split('\n')).toEqual([
      'cgroup2fs',
      'Y',
      'partition',
      '/sys/module/dummy',
    ]);
  });

  it('is off the network until it is healed', async () => {
    const { address } = await listed('w-1');
    await lab('partition', 'w-1');
    expect(await sshAnswers(address)).toBe(false);
    await lab('heal', 'w-1');
    expect(await on('w-1', 'hostname')).toBe('w-1');
  });

  it('returns to its saved state after a power cut', async () => {
    await on('w-1', 'echo saved > /root/state && sync');
    await lab('save');
    await on('w-1', 'echo later > /root/state && sync');
    await lab('cut', 'w-1');
    expect(await listed('w-1')).toMatchObject({ state: 'stopped', pid: null });
    await lab('restore');
    expect(await on('w-1', 'cat /root/state')).toBe('saved');
  });

  it('writes its files when it shuts down', async () => {
    await on('w-1', 'echo unsynced > /root/state');
    await lab('stop', 'w-1');
    expect(await listed('w-1')).toMatchObject({ state: 'stopped' });
    await lab('start', 'w-1');
    expect(await on('w-1', 'cat /root/state')).toBe('unsynced');
  });

  it('ends with its lab', async () => {
    const { pid } = await listed('w-1');
    expect(existsSync(`/proc/${pid}/fd/0`)).toBe(true);
    await lab('down');
    expect(existsSync(`/proc/${pid}/fd/0`)).toBe(false);
  });
});
