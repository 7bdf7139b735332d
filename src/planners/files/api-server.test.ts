import { describe, expect, it } from 'vitest';
import { ADMISSION_CONFIG } from '../../shell/remote-paths.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot } from '../testing/running.ts';
import { sharedBytes } from '../testing/plan-bytes.ts';

const plain = clusterOf(plainEntry);
const baseline = clusterOf({ ...plainEntry, podSecurity: 'baseline' });

describe('a Pod Security Standard', () => {
  it('is given to the API server of each control plane', () => {
    const { plan } = planDeploy(inputFor(baseline, bareMachines(baseline)));
    const written = plan.steps.filter(({ actions }) =>
      actions.some(({ action }) => action.kind === 'file' && action.path === ADMISSION_CONFIG),
    );
    expect(written.map(({ id }) => id)).toEqual(['cp-1/prepare', 'cp-2/prepare', 'cp-3/prepare']);
    expect(sharedBytes(plan)).toContain(`name: admission-control-config-file\n      value: ${ADMISSION_CONFIG}`);
    expect(planDeploy(inputFor(baseline, runningSnapshot(baseline))).plan.steps).toEqual([]);
  });

  it('is not there unless the file asks for it', () =>
    expect(sharedBytes(planDeploy(inputFor(plain, bareMachines(plain))).plan)).not.toContain(
      'admission-control-config-file',
    ));

  it.each([
    ['comes to', baseline, plain],
    ['is taken from', plain, baseline],
  ])('%s a running cluster', (_what, wanted, made) => {
    const { unsupported, changes } = planDeploy(inputFor(wanted, runningSnapshot(made)));
    expect(unsupported).toEqual([]);
    expect(changes).toContainEqual(
      expect.objectContaining({ change: 'setting', field: 'spec.controlPlane.apiServer.extraArgs' }),
    );
  });
});
