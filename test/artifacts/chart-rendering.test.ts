import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { DRIFTED_EXIT } from '../../src/actions/kind.ts';
import { mergeTrees } from '../../src/util/merge-trees.ts';
import { configMap, crd, resource } from '../lab-support/own-charts.ts';
import { AddonBench } from './addon-bench.ts';
import { flags, manifests, objects } from './addon-files.ts';
import { applyAsPlanned } from './plan-and-result.ts';
import { keepsSecrets } from './secret-property.ts';
import { claim, computed, document, job, lookup, StagedChart, web, when } from './staged-chart.ts';

const bench = new AddonBench();
beforeAll(() => bench.start());
afterAll(async () => {
  vi.unstubAllEnvs();
  await bench.remove();
});

describe('the plan of a chart names', () => {
  it('a claim that lookup drops, and the restart by the next revision', async () => {
    const once = when(`not ${lookup('PersistentVolumeClaim', 'data')}`, claim('data'));
    const plan = await new StagedChart(bench, 'once', once, web('.Release.Revision')).bothStages();
    expect(flags(plan)).toEqual(['delete-claims=once']);
    expect(plan.changes[0]?.objects).toMatchObject([
      { object: 'Deployment once/web', restarts: true, fields: [{ from: '"1"', to: '"2"' }] },
      { object: 'PersistentVolumeClaim once/data', change: 'delete' },
    ]);
  });

  it('the hooks that Helm makes again, and an object that is lost as a hook', async () => {
    const annotations = { 'helm.sh/hook': 'pre-install,pre-upgrade' };
    const templates = [
      when('.Release.IsInstall', document(configMap('settings'))),
      when('.Release.IsUpgrade', document(configMap('settings', {}, { annotations }))),
      claim('data', annotations),
      job({ name: 'migrate', annotations }),
    ];
    const plan = await new StagedChart(bench, 'hooks', ...templates).bothStages();
    expect(objects(plan)).toEqual([
      'delete ConfigMap hooks/settings',
      'replace PersistentVolumeClaim hooks/data',
      'replace Job hooks/migrate',
    ]);
    expect(flags(plan)).toEqual(['delete-claims=hooks']);
    expect(plan.changes[0]?.notes).toEqual([expect.stringContaining('ConfigMap hooks/settings becomes a hook')]);
  });

  it('the template of a hook without a name', async () => {
    const hook = job({ generateName: 'migrate-', annotations: { 'helm.sh/hook': 'pre-install' } });
    const planned = bench.plan(new StagedChart(bench, 'nameless', hook).spec(1));
    await expect(planned).rejects.toThrow('a hook in nameless/templates/all.yaml has no metadata.name');
  });
});

it("a chart sees the cluster's objects, and exactly its API versions", async () => {
  const seen = {
    cluster: '(lookup "v1" "Namespace" "" "kube-system").metadata.uid',
    own: '(lookup "v1" "Namespace" "" .Release.Namespace).metadata.name',
    namespaces: 'len (lookup "v1" "Namespace" "" "").items',
    apis: '.Capabilities.APIVersions | sortAlpha | join " "',
  };
  const removed = document({ apiVersion: 'policy/v1beta1', kind: 'PodSecurityPolicy', metadata: { name: 'old' } });
  const templates = [
    computed('ConfigMap', 'seen', seen),
    when('.Capabilities.APIVersions.Has "policy/v1beta1"', removed),
  ];
  const staged = new StagedChart(bench, 'sees', ...templates);
  const withoutCluster = await bench.plan(staged.spec(1), { host: undefined });
  expect(objects(await staged.apply(1))).toEqual(objects(withoutCluster));
  // One for the state, one for each lookup, one for the dry run, and one for that outside the missing namespace.
  expect(bench.used.roundTrips).toBe(6);
  expect(objects(await staged.apply(2))).toEqual([]);
});

it('a new CRD runs Helm only for a chart that it changes, and is checked once', async () => {
  const monitor = when('.Capabilities.APIVersions.Has "example.com/v1/Monitor"', document(resource('Monitor')));
  const changing = { random: 'randAlpha 9', revision: '.Release.Revision' };
  const staged = new StagedChart(bench, 'late', monitor, computed('ConfigMap', 'changing', changing));
  const request = { comparisons: bench.at('compared') };
  const costOf = async (spec: object): Promise<object> => ({
    work: (await bench.plan(spec, request)).work,
    ...bench.used,
  });
  const free = { work: [], roundTrips: 1, programs: 0 };
  await staged.apply(1);
  expect(await costOf(staged.spec(1))).toEqual(free);

  bench.write({ 'other/crd.yaml': [crd('Other')], 'monitors/crd.yaml': [crd('Monitor')] });
  await bench.apply(manifests('other'));
  expect(await costOf(staged.spec(1))).toEqual({ ...free, programs: 1 });
  expect(await costOf(staged.spec(1))).toEqual(free);

  const both = mergeTrees({ ...staged.spec(1) }, { ...manifests('monitors') });
  const plan = await applyAsPlanned(bench, both, request);
  expect(plan.work).toMatchObject([{ name: 'monitors' }, { name: 'late', needs: ['monitors'] }]);
  expect(objects(plan)).toContain('create Monitor late/one');
  expect(await costOf(both)).toEqual(free);
});

it('a step stops if Helm would delete more than the plan has named', async () => {
  const hook = document(configMap('switch', {}, { annotations: { 'helm.sh/hook': 'pre-upgrade' } }));
  const optional = when(`not ${lookup('ConfigMap', 'switch')}`, claim('data') + job({ name: 'seed' }));
  const staged = new StagedChart(bench, 'race', hook, optional);
  await staged.apply(1);
  const plan = await bench.plan(staged.spec(2));
  bench.kubectl('-n', 'race', 'create', 'configmap', 'switch');
  const { exitCode, output } = await bench.run(plan);
  expect(output).toMatch(/name: ConfigMap race.switch \(a hook\), PersistentVolumeClaim race.data, Job race.seed\n$/);
  expect(exitCode).toBe(DRIFTED_EXIT);
  expect(flags(await staged.apply(2))).toEqual(['delete-claims=race']);

  const removal = await bench.plan({}, { leaving: ['race'] });
  new StagedChart(bench, 'race', claim('more'));
  await bench.helm('upgrade', 'race', './race', '-n', 'race');
  expect((await bench.run(removal)).output).toContain('did not name: PersistentVolumeClaim race/more');
  expect(flags(await applyAsPlanned(bench, {}, { leaving: ['race'] }))).toContain('delete-claims=race');
});

it('no output has a part of a secret', async () => {
  const runs = { seed: 1, numRuns: 4, endOnFailure: true };
  await expect(fc.assert(await keepsSecrets(bench), runs)).resolves.toBeUndefined();
});
