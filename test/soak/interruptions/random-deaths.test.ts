import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { authorityOf, killApplyAt } from '../../lab-support/kill-tool.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { ask, askEach } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { isControlPlane } from '../../lab-support/shared-cluster.ts';
import { KILL_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const KILLS = 5;
const CUTS = 2;
/** A deployment on such machines takes at least 80 s. */
const EARLIEST_MS = 2000;
const LATEST_MS = 65_000;
/** A run that has lost a machine ends by itself, and soon. */
const ENDS_WITHIN_MS = 300_000;
/**
 * If it was the only API server, `kubeadm join` waits five minutes for its return,
 * and the step that revokes the tokens one more.
 */
const ENDS_WITHOUT_API_MS = 420_000;

/** The expected end: everything applied and verified, one CA, and nothing left to do. */
const THE_END = { exitCode: 0, verify: 0, unverified: '', planned: 0, authorities: 1 };

const momentOf = (): number => randomInt(EARLIEST_MS, LATEST_MS);
const after = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Runs die at random moments, each in a deployment of its own from bare machines. The moments are printed. */
describe('a deployment that dies', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];

  beforeEach(async () => {
    await clearLab(KILL_LAB);
    machines = await raiseLab(KILL_LAB);
    await writeClusterFile(KILL_LAB.name, clusterFile);
  });

  afterAll(async () => clearLab(KILL_LAB));

  /**
   * Applies again. Returns the result of the run and of verify, the CAs of the cluster,
   * and whether anything is left to do.
   */
  const applyAgain = async () => {
    const { exitCode, stdout, stderr, seconds } = await kubewright([
      'apply',
      '-f',
      clusterFile,
      '--yes',
      '--no-verify',
    ]);
    if (exitCode !== 0) throw new Error(`the next apply ended with ${exitCode}:\n${stdout.slice(-3000)}\n${stderr}`);
    const verified = await kubewright(['verify', '-f', clusterFile]);
    const planned = await kubewright(['plan', '-f', clusterFile, '--exit-code']);
    const authorities = new Set((await askEach(machines.filter(isControlPlane), authorityOf)).values());
    console.log(`the next apply took ${seconds.toFixed(1)} s`);
    return {
      exitCode,
      stderr,
      verify: verified.exitCode,
      unverified: verified.exitCode === 0 ? '' : verified.stdout,
      planned: planned.exitCode,
      authorities: authorities.size,
    };
  };

  it.each(Array.from({ length: KILLS }, (_, index) => [index + 1, momentOf()] as const))(
    'killed, %i: after %i ms',
    async (_, ms) => {
      const began = performance.now();
      await killApplyAt(clusterFile, { look: async () => performance.now() - began >= ms });
      console.log(`apply was killed after ${after(ms)}`);
      expect(await applyAgain()).toMatchObject(THE_END);
    },
  );

  it.each(Array.from({ length: CUTS }, (_, index) => [index + 1, momentOf()] as const))(
    "one machine's power is cut, %i: after %i ms",
    async (_, ms) => {
      const victim = machines[randomInt(machines.length)]!;
      const running = startKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify']);
      const began = performance.now();
      const isTime = async (): Promise<true | undefined> => (performance.now() - began >= ms ? true : undefined);
      await pollUntil(isTime, { what: 'the moment', deadlineMs: 2 * LATEST_MS, everyMs: 100 });
      await mustKubewright(['lab', 'cut', '--name', victim.lab, victim.name]);
      const cutAt = performance.now();
      const { exitCode, stdout, stderr } = await running.ended;
      const endedMs = performance.now() - cutAt;
      console.log(
        `${victim.name} cut after ${after(ms)}: apply ended with ${exitCode} ${after(endedMs)} later:\n` +
          `${stdout.slice(-3000)}\n${stderr.slice(-1000)}`,
      );
      expect(exitCode).not.toBe(0);
      expect(`${stdout}\n${stderr}`).toContain(victim.name);
      expect(endedMs).toBeLessThan(ENDS_WITHIN_MS);
      await mustKubewright(['lab', 'start', '--name', victim.lab, victim.name]);
      expect(await applyAgain()).toMatchObject(THE_END);
    },
  );

  it("the power of etcd's second voter is cut, and apply follows its boot at once", async () => {
    const [first, second] = machines.filter(isControlPlane) as [Machine, Machine];
    const running = startKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify']);
    const isPromoted = async (): Promise<true | undefined> =>
      (await ask(first, "grep -qs 'promote member' /var/log/pods/kube-system_etcd-*/etcd/*.log")).exitCode === 0 ||
      undefined;
    await pollUntil(isPromoted, { what: `${second.name} to vote`, deadlineMs: ENDS_WITHIN_MS });
    await mustKubewright(['lab', 'cut', '--name', second.lab, second.name]);
    expect((await running.ended).exitCode).not.toBe(0);
    await mustKubewright(['lab', 'start', '--name', second.lab, second.name]);
    expect(await applyAgain()).toMatchObject(THE_END);
  });

  it('the power of the only API server is cut when the others begin to join', async () => {
    const first = machines.find(isControlPlane)!;
    let isJoining = false;
    const onLine = (line: string): void => void (isJoining ||= /^started \S+ +join as a /.test(line));
    const running = startKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify'], { onLine });
    await pollUntil(async () => isJoining || undefined, {
      what: 'a join to start',
      deadlineMs: ENDS_WITHIN_MS,
      everyMs: 20,
    });
    await mustKubewright(['lab', 'cut', '--name', first.lab, first.name]);
    const cutAt = performance.now();
    const { exitCode, stdout } = await running.ended;
    console.log(stdout.slice(-3000));
    expect(exitCode).toBe(4);
    expect(performance.now() - cutAt).toBeLessThan(ENDS_WITHOUT_API_MS);
    await mustKubewright(['lab', 'start', '--name', first.lab, first.name]);
    expect(await applyAgain()).toMatchObject(THE_END);
  });

  it(
    'a run that lives is refused its machines once another has taken them over, ' +
      'and the other goes on from what it did',
    async () => {
      let isAtWork = false;
      const onLine = (line: string): void => void (isAtWork ||= line.includes('"type":"step.finished"'));
      const first = startKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', '-o', 'json'], { onLine });
      await pollUntil(async () => isAtWork || undefined, { what: 'the first step to be done', deadlineMs: LATEST_MS });
      const refused = await kubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', '-o', 'json']);
      const [, run = ''] = /--end-run ([0-9a-f-]+)/.exec(`${refused.stdout}\n${refused.stderr}`) ?? [];
      expect({ exitCode: refused.exitCode, run }).toEqual({
        exitCode: 8,
        run: expect.stringMatching(/^[0-9a-f-]{36}$/),
      });
      const [ended, second] = await Promise.all([
        first.ended,
        kubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', '--end-run', run]),
      ]);
      console.log(
        `the first run ended with ${ended.exitCode} after ${ended.seconds.toFixed(1)} s, ` +
          `the second took ${second.seconds.toFixed(1)} s`,
      );
      expect({ first: ended.exitCode, second: second.exitCode }, second.stderr).toEqual({ first: 8, second: 0 });
      expect(second.stderr).toContain(`taking over the lock of run ${run}`);
      expect(await applyAgain()).toMatchObject(THE_END);
    },
  );
});
