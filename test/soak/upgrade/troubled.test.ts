import { randomInt } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { release } from '../../../src/catalogue/catalogue.ts';
import type { EventJson } from '../../../src/contract/event.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { podsOf } from '../../lab-support/cluster-objects.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { mustKubewright, startKubewright, type Running } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { startAndAwait } from '../../lab-support/power-cut.ts';
import type { TestLab } from '../../lab-support/test-lab.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB: TestLab = { name: 'kwkillup', subnet: '10.88.229.0/24', controlPlanes: 6, workers: 2 };
const [FROM, TO] = ['1.36.3', '1.37.3'] as const;
const REPLACED = ['cp-4', 'cp-5', 'cp-6'];
const KILLS = 10;
/**
 * The machine loses its power when the step prints this: with all manifests new but kubeadm unfinished, and with a new
 * kubelet that has not run yet.
 */
const CUTS: Readonly<Record<string, RegExp>> = {
  'cp-2/upgrade': /Moving new manifest to \S+kube-scheduler/,
  'w-1/upgrade-kubelet': /install \S+kubelet/,
};
const CUT_IN = Object.keys(CUTS);

/** Each test continues with the cluster of the test before. Random moments are printed. */
describe(`an upgrade from ${FROM} to ${TO} in which much goes wrong`, () => {
  const cluster = new UpgradedCluster(LAB, {
    versions: [FROM, TO],
    nodes: [...REPLACED, 'w-1', 'w-2'],
  });
  const memberLists = () => Promise.all(cluster.controlPlanes.map(etcdMembers));

  /**
   * Starts apply. Returns some time after the first of these steps has started,
   * at the latest when it ends or prints `words`.
   */
  function applyUntil(steps: readonly string[], delayMs: number, words?: RegExp): Promise<Running> {
    return new Promise((resolve, reject) => {
      const onLine = (line: string): void => {
        const event = JSON.parse(line) as EventJson;
        if (!('step' in event) || !steps.includes(event.step)) return;
        if (event.type === 'step.started')
          AbortSignal.timeout(delayMs).addEventListener('abort', () => resolve(running));
        if (event.type === 'step.finished' || words?.test(line) === true) resolve(running);
      };
      const running = startKubewright(
        ['apply', '-f', cluster.file, '--yes', '--no-verify', '--source', 'go', '-o', 'json'],
        { onLine },
      );
      running.ended.then(
        ({ exitCode, stdout, stderr }) =>
          reject(
            new Error(
              `apply ended with ${exitCode} before ${steps[0]}\n` +
                `${/.*"step.failed".*/.exec(stdout)?.[0] ?? stdout.slice(-6000)}\n${stderr}`,
            ),
          ),
        reject,
      );
    });
  }

  it('begins with a cluster whose control planes were all replaced', async () => {
    // kubewright finds the cluster through a control plane of the file, so one of them stays in each run.
    for (const [last, ...leaving] of [
      ['cp-6', 'cp-4', 'cp-5'],
      ['cp-3', 'cp-6'],
    ] as const) {
      await cluster.write(FROM, ['cp-1', 'cp-2', last, 'w-1', 'w-2']);
      const { exitCode, stdout, stderr } = await cluster.run(
        'apply',
        '--yes',
        '--no-verify',
        ...leaving.flatMap((name) => ['--allow', `remove=${name}`]),
      );
      expect(exitCode, `${stdout.slice(-4000)}\n${stderr}`).toBe(0);
    }
    for (const members of await memberLists())
      expect(members.map(({ name }) => name)).toEqual(['cp-1', 'cp-2', 'cp-3']);
  });

  it('stops at a broken image of the API server, and the old one serves again', async () => {
    const manifests = () =>
      Promise.all(
        cluster.controlPlanes.map((machine) => read(machine, 'sha256sum /etc/kubernetes/manifests/kube-*.yaml')),
      );
    const others = () =>
      Promise.all(cluster.controlPlanes.slice(1).map((machine) => read(machine, 'pidof etcd kube-apiserver kubelet')));
    const [before, members] = [await manifests(), await memberLists()];
    await cluster.write(TO);
    const { ended } = await applyUntil(['cp-1/upgrade-etcd'], 0);
    const pids = await others();
    // This image has no API server. The change of etcd takes longer than this.
    await read(
      cluster.machine('cp-1'),
      `ctr -n k8s.io images tag --local --force ${release(FROM).images.agnhost} registry.k8s.io/kube-apiserver:v${TO}`,
    );
    const { exitCode, stdout } = await ended;
    const failed = stdout.split('\n').find((line) => line.includes('"step.failed"'));
    console.log(failed);
    expect([exitCode, failed]).toEqual([
      6,
      expect.stringMatching(/"message":"kube-apiserver does not work on cp-1.*executable file not found/),
    ]);
    expect([await cluster.apiServers(), await manifests(), await others(), await memberLists()]).toEqual([
      [FROM, FROM, FROM],
      before,
      pids,
      members,
    ]);
    const bridge = release(FROM).versions['etcd-bridge'];
    expect(await cluster.etcds()).toEqual(['3.7.5', bridge, bridge]);
  });

  it('ends well after ten kills of kubewright and two power cuts, with the same members of etcd', async () => {
    // A controller that ended while its API server was down may still be in back-off. plan would then only repair it.
    const unready = async () => (await podsOf(cluster.operator)).filter(({ isReady }) => !isReady);
    await expect.poll(unready, { timeout: 180_000, interval: 2000 }).toEqual([]);
    const [members] = await memberLists();
    const plan = JSON.parse((await cluster.run('plan', '--source', 'go', '-o', 'json')).stdout) as PlanJson;
    const steps = plan.steps.map(({ id }) => id).filter((id) => !id.includes('/prove'));
    // After a kill in the last steps, nothing may be left for the next one.
    const free = steps.slice(0, -2).filter((id) => !CUT_IN.includes(id));
    const killedIn = Array.from({ length: KILLS }, () => free.splice(randomInt(free.length), 1)[0]);
    const troubled = steps.filter((id) => killedIn.includes(id) || CUT_IN.includes(id));
    expect(troubled).toHaveLength(KILLS + CUT_IN.length);
    for (const step of troubled) {
      const words = CUTS[step];
      const delayMs = words === undefined ? randomInt(step.endsWith('/upgrade') ? 60_000 : 2000) : 600_000;
      const { child, ended } = await applyUntil(steps.slice(steps.indexOf(step)), delayMs, words);
      const victim = CUT_IN.includes(step) ? cluster.machine(step.split('/')[0]!) : undefined;
      if (victim === undefined) child.kill('SIGKILL');
      else await mustKubewright(['lab', 'cut', '--name', victim.lab, victim.name]);
      const { exitCode } = await ended;
      console.log(
        `${victim === undefined ? `kill after at most ${delayMs} ms` : 'power cut'} in ${step}: exit code ${exitCode}`,
      );
      expect(exitCode).toBeOneOf(victim === undefined ? [null] : [4, 6]);
      if (victim !== undefined) await startAndAwait(victim, cluster.operator);
    }
    const { exitCode, stdout, stderr } = await cluster.run('apply', '--yes', '--no-verify', '--source', 'go');
    expect(exitCode, `${stdout.slice(-5000)}\n${stderr}`).toBe(0);
    expect(await memberLists()).toEqual([members, members, members]);
    expect(await cluster.etcds()).toEqual(['3.7.5', '3.7.5', '3.7.5']);
    expect(await cluster.complaints(TO)).toEqual([]);
  });
});
