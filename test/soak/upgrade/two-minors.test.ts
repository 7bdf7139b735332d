import { describe, expect, it } from 'vitest';
import { TWO_MINORS_LAB } from '../../lab-support/test-lab.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';
import { applyWatched, failuresAtRest } from '../../lab-support/watched-upgrade.ts';

const [FROM, BETWEEN, TO] = ['1.35.12', '1.36.8', '1.37.3'] as const;

/** Each test continues with the cluster of the test before. */
describe(`a cluster goes from ${FROM} to ${TO} while a client uses it`, () => {
  const cluster = new UpgradedCluster(TWO_MINORS_LAB, { versions: [FROM, BETWEEN, TO] });

  it('and the plan names the version between and the last one', async () => {
    expect(await cluster.complaints(FROM)).toEqual([]);
    await cluster.write(TO);
    const planned = await cluster.run('plan', '--source', 'go');
    expect(planned.exitCode, planned.stderr).toBe(0);
    expect(planned.stdout).toMatch(new RegExp(`this plan upgrades the cluster to 1\\.36\\.\\d+\\. .* ${TO}\\n`));
  });

  it('with one apply, which checks the cluster after each of them', async () => {
    expect(await failuresAtRest(cluster, FROM, 10)).toEqual([]);
    const { events, failed } = await applyWatched(cluster);
    const verified = { result: 'succeeded', verification: { ok: true } };
    expect(events.filter(({ type }) => type === 'run.finished')).toMatchObject([verified, verified]);
    expect(failed).toEqual([]);
  });

  it('and runs the new version everywhere', async () => {
    expect(await cluster.etcds()).toEqual(['3.7.5', '3.7.5', '3.7.5']);
    expect(await cluster.complaints(TO)).toEqual([]);
  });
});
