import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Action } from '../../../src/actions/action.ts';
import { PREVIEW } from '../../../src/app/consents/consents.ts';
import { planCluster } from '../../../src/app/deploy/plan-cluster.ts';
import { readClusterFile } from '../../../src/app/files/cluster-file.ts';
import { openFleet } from '../../../src/app/fleet/open-fleet.ts';
import { applyCluster } from '../../../src/app/run/apply-cluster.ts';
import { toHostId } from '../../../src/plan/plan.ts';
import { DraftBoard } from '../../../src/planners/board/draft-board.ts';
import { goal } from '../../../src/planners/board/step-types.ts';
import { leaveHalfJoined } from '../../lab-support/half-joined.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { offerPackage, TEST_PACKAGE, TEST_UNIT } from '../../lab-support/local-packages.ts';
import { ask } from '../../lab-support/on-machine.ts';
import { EvidenceFolder } from '../../lab-support/predictions/evidence-folder.ts';
import { verdictsOf } from '../../lab-support/predictions/verdicts.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, CONTRACT_LAB, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const MEMBER_STATE = 'cp-1';
const never = new AbortController().signal;
/** Labels and taints of the worker, for the kind that sets them. */
const SETTINGS = { 'w-1': { labels: { disk: 'fast' }, taints: ['example.com/dedicated=tests:PreferNoSchedule'] } };

/** Runs one action on a machine, as the only step of a plan. */
async function applyAction(clusterFile: string, on: string, action: Action): Promise<number> {
  const loaded = await readClusterFile(clusterFile);
  await using open = openFleet(loaded.cluster, { signal: never });
  const context = { fleet: open.fleet, signal: never, onProgress: () => undefined };
  const planned = await planCluster(loaded, { ...context, purpose: PREVIEW });
  const board = new DraftBoard(planned.snapshot);
  board.add({ id: `${on}/${action.kind}`, title: action.kind, on: { hostId: toHostId(on) }, actions: [goal(action)] });
  const plan = board.plan(planned.plan.desired);
  const outcome = await applyCluster(
    { ...planned, plan },
    { ...context, emit: () => undefined, onWarning: () => undefined },
  );
  return outcome.exitCode;
}

function unconfirmed(...kinds: readonly Action['kind'][]): readonly string[] {
  const verdicts = new EvidenceFolder().all().flatMap(verdictsOf);
  const confirmed = verdicts.filter(({ result }) => result === 'confirmed').map(({ kind }) => kind);
  return kinds.filter((kind) => !confirmed.includes(kind));
}

describe('kinds of actions that a plain deployment lacks leave what they predict', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];

  beforeAll(async () => {
    await clearLab(CONTRACT_LAB);
    machines = await raiseLab(CONTRACT_LAB);
    await writeClusterFile(CONTRACT_LAB.name, clusterFile, SETTINGS);
  });

  afterAll(async () => clearLab(CONTRACT_LAB));

  it('in a deployment on bare machines', async () => {
    await mustKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify']);
    expect(unconfirmed('node-settings')).toEqual([]);
  });

  it('in the repair of a join that died, and the join that follows', async () => {
    machines = await raiseLab({ ...CONTRACT_LAB, controlPlanes: CONTRACT_LAB.controlPlanes + 1 });
    const observer = machines.find(({ name }) => name === MEMBER_STATE)!;
    const joining = machines.find(({ name }) => name === 'cp-2')!;
    await writeClusterFile(CONTRACT_LAB.name, clusterFile, SETTINGS);
    await leaveHalfJoined(joining, observer);
    await mustKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify']);
    expect(unconfirmed('kubeadm-reset', 'member-absent', 'node-absent', 'token-create')).toEqual([]);
  });

  it('when a package is missing: installed, its service kept off', async () => {
    const worker = machines.find(({ role }) => role === 'worker')!;
    await offerPackage(worker);
    expect(
      await applyAction(clusterFile, worker.name, {
        kind: 'packages',
        manager: 'apt',
        names: [TEST_PACKAGE],
        keepOff: [{ package: TEST_PACKAGE, unit: TEST_UNIT }],
      }),
    ).toBe(0);
    expect(unconfirmed('packages')).toEqual([]);
    expect(
      (
        await ask(
          worker,
          `systemctl is-active ${TEST_UNIT}; systemctl is-enabled ${TEST_UNIT}; ls /usr/sbin/policy-rc.d`,
        )
      ).stdout,
    ).toBe('inactive\nmasked\n');
  });

  it('verify confirms what was deployed and repaired', async () => {
    const { exitCode, stdout, stderr } = await kubewright(['verify', '-f', clusterFile]);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
  });
});
