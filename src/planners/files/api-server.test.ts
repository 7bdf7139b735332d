import { describe, expect, it } from 'vitest';
import type { ClusterWide } from '../../model/cluster.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import { ADMISSION_CONFIG } from '../../shell/remote-paths.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { flagsWithDefaults } from '../documents/default-flags.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot } from '../testing/running.ts';
import { sharedBytes } from '../testing/plan-bytes.ts';
import { apiServerFiles } from './api-server.ts';

const baseline = clusterOf(plainEntry);
const plain = clusterOf({ ...plainEntry, podSecurity: 'privileged' });

describe('a Pod Security Standard', () => {
  it('is given to the API server of each control plane of a new cluster', () => {
    const { plan } = planDeploy(inputFor(baseline, bareMachines(baseline)));
    const written = plan.steps.filter(({ actions }) =>
      actions.some(({ action }) => action.kind === 'file' && action.path === ADMISSION_CONFIG),
    );
    expect(written.map(({ id }) => id)).toEqual(['cp-1/prepare', 'cp-2/prepare', 'cp-3/prepare']);
    expect(sharedBytes(plan)).toContain(`name: admission-control-config-file\n      value: ${ADMISSION_CONFIG}`);
    expect(planDeploy(inputFor(baseline, runningSnapshot(baseline))).plan.steps).toEqual([]);
  });

  it('is not there if the file says privileged', () =>
    expect(sharedBytes(planDeploy(inputFor(plain, bareMachines(plain))).plan)).not.toContain(
      'admission-control-config-file',
    ));

  it.each([
    { files: [{ key: 'admission', component: 'apiServer', path: '/own.yaml' }] },
    { args: { ...baseline.wide.args, apiServer: [{ name: 'admission-control-config-file', value: '/own.yaml' }] } },
  ])("gives way to the user's admission file: %j", (own) => {
    const wide = { ...baseline.wide, ...own } as unknown as ClusterWide;
    const flags = flagsWithDefaults('apiServer', wide, ALL_FEATURES).filter(({ name }) => name.startsWith('admission'));
    expect(flags.map(({ value }) => value)).toEqual(['/own.yaml']);
    expect(apiServerFiles(wide, ALL_FEATURES).map(({ path }) => path)).not.toContain(ADMISSION_CONFIG);
  });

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
