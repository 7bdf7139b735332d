import { afterAll, beforeAll, expect, it } from 'vitest';
import { deployWithClient, reportOfClient } from '../../lab-support/cluster-client.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { DNS_LAB, clearLab } from '../../lab-support/test-lab.ts';

const RESTARTS = 12;
/** The client asks ten times a second. On a busy host it skips some turns. */
const LEAST_QUESTIONS_PER_SECOND = 5;

let operator: OperatorKubectl;
let fromMs = 0;

beforeAll(async () => {
  ({ operator, fromMs } = await deployWithClient(DNS_LAB, scratchDirectory()));
});

afterAll(() => clearLab(DNS_LAB));

it('no question for a name is lost while the replicas of CoreDNS are replaced again and again', async () => {
  const first = await reportOfClient(operator);
  for (let restart = 0; restart < RESTARTS; restart += 1) {
    const before = await reportOfClient(operator);
    await kubectl(operator, '-n', 'kube-system', 'rollout', 'restart', 'deployment/coredns');
    await kubectl(operator, '-n', 'kube-system', 'rollout', 'status', 'deployment/coredns', '--timeout=120s');
    expect((await reportOfClient(operator)).counts.dns, `questions during restart ${restart + 1}`).toBeGreaterThan(
      before.counts.dns,
    );
  }
  const { counts, failures } = await reportOfClient(operator);
  const seconds = (Date.now() - fromMs) / 1000;
  console.log(`${Math.round(seconds)} s, ${JSON.stringify(counts)}`);
  expect(counts.dns - first.counts.dns).toBeGreaterThan(seconds * LEAST_QUESTIONS_PER_SECOND);
  expect(failures.filter(({ atMs, kind }) => atMs >= fromMs && kind !== 'api')).toEqual([]);
});
