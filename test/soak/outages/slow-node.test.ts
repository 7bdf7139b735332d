import { beforeAll, describe, expect, it } from 'vitest';
import type { StatusJson } from '../../../src/contract/status.ts';
import { EditedCluster } from '../../lab-support/edited-cluster.ts';
import { hostPace } from '../../lab-support/host-pace.ts';
import { kubewright, type Ended } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { LOOKED_WITHIN_SECONDS } from '../../lab-support/outage-looks.ts';
import { isControlPlane } from '../../lab-support/shared-cluster.ts';

/** sshd runs this file before every command. */
const SSHRC = '/etc/ssh/sshrc';
const LOGIN_SECONDS = 10;
const PATIENT = ['apply --check', 'plan --exit-code', 'verify'];

const cluster = new EditedCluster();

describe('a worker whose logins take 10 s', () => {
  const ended = new Map<string, Ended>();
  let name = '';

  beforeAll(async () => {
    const { machines, file: clusterFile } = cluster;
    const worker = machines.find((machine) => !isControlPlane(machine))!;
    name = worker.name;
    const run = async (line: string): Promise<unknown> =>
      ended.set(line, await kubewright([...line.split(' '), '-f', clusterFile]));
    await read(worker, `set -C; echo 'sleep ${LOGIN_SECONDS}' > ${SSHRC}`);
    try {
      await run('status -o json');
      await Promise.all(PATIENT.filter((line) => line !== 'verify').map(run));
      // On two cores, other commands would make the API servers slow too.
      await run('verify');
    } finally {
      await read(worker, `rm ${SSHRC}`);
    }
    console.log([...ended].map(([line, { seconds }]) => `${line}: ${seconds.toFixed(1)} s`).join('; '));
  });

  it.each(PATIENT)('passes %s, which says for whom it waits', (line) => {
    const { exitCode, seconds, stdout, stderr } = ended.get(line)!;
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    expect(seconds).toBeGreaterThan(LOGIN_SECONDS);
    expect(stderr).toMatch(new RegExp(`waiting for .*${name}`));
  });

  it('is slow for status, which keeps its ten seconds', () => {
    const { seconds, stdout } = ended.get('status -o json')!;
    expect((JSON.parse(stdout) as StatusJson).nodes.filter(({ slow }) => slow)).toMatchObject([
      { name, ready: true, reached: false },
    ]);
    expect(seconds).toBeLessThan(LOOKED_WITHIN_SECONDS * hostPace());
  });
});
