import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { flags, manifests, objects } from '../../artifacts/addon-files.ts';
import { applyAsPlanned, runAndCompare } from '../../artifacts/plan-and-result.ts';
import { keepsSecrets } from '../../artifacts/secret-property.ts';
import { computed, document, lookup, StagedChart, web, when } from '../../artifacts/staged-chart.ts';
import { chartFiles, configMap, crd, resource } from '../../lab-support/own-charts.ts';
import { mergeTrees } from '../../../src/util/merge-trees.ts';
import { runDetails } from '../../../src/util/testing/run-details.ts';

// It needs no lab: a real API server on loopback takes the objects.
const bench = new AddonBench();
beforeAll(() => bench.start());
afterAll(async () => {
  vi.unstubAllEnvs();
  await bench.remove();
});

const has = (kind: string): string => `(.Capabilities.APIVersions.Has "example.com/v1/${kind}")`;
const withManifests = (spec: object, name: string, entry?: object): object =>
  mergeTrees({ ...spec }, { ...manifests(name, entry) });

describe('cases from public reports', () => {
  it('helm-diff 263 and 460: lookup keeps a password, which an upgrade requires', async () => {
    const old = lookup('Secret', 'login');
    const templates = [
      when(`and .Release.IsUpgrade (not ${old})`, '{{ fail "give the current password" }}'),
      `${computed('Secret', 'login', { pw: `dig "data" "pw" (randAlpha 9 | b64enc) ${old}` })}immutable: true\n`,
    ];
    const plan = await new StagedChart(bench, 'kept', ...templates).bothStages();
    expect(plan).toMatchObject({ consents: [], changes: [{ objects: [], regenerated: [] }] });
  });

  it('helm-diff 202: a random checksum restarts the pods', async () => {
    const plan = await new StagedChart(bench, 'rolls', web('randAlpha 9 | sha256sum')).bothStages();
    expect(plan.changes[0]?.objects).toEqual([{ object: 'Deployment rolls/web', change: 'update', restarts: true }]);
  });

  it('helm 3442, 11608 and 13506: objects leave with an upgrade, or become hooks', async () => {
    const hooks = {
      early: { 'helm.sh/hook': 'pre-install' },
      late: { 'helm.sh/hook': 'post-upgrade' },
      saved: { 'helm.sh/hook': 'pre-upgrade', 'helm.sh/resource-policy': 'keep' },
    };
    const before = ['once', ...Object.keys(hooks)].map((name) => document(configMap(name)));
    const after = Object.entries(hooks).map(([name, annotations]) => document(configMap(name, {}, { annotations })));
    const templates = [when('.Release.IsInstall', before.join('')), when('.Release.IsUpgrade', after.join(''))];
    expect(objects(await new StagedChart(bench, 'moves', ...templates).bothStages()).toSorted()).toEqual([
      'delete ConfigMap moves/early',
      'delete ConfigMap moves/once',
      'replace ConfigMap moves/late',
      'replace ConfigMap moves/saved',
    ]);
  });

  it('helm 6680: templates see the kinds of crds/, but not of a subchart that is off', async () => {
    const templates = ['Own', 'Unused'].map((kind) => when(has(kind), document(resource(kind))));
    const staged = new StagedChart(bench, 'defines');
    bench.write({
      ...chartFiles('defines', templates.join(''), 'dependencies: [{ name: sub, version: 1.0.0, condition: withSub }]'),
      'defines/values.yaml': 'withSub: false',
      'defines/crds/own.yaml': [crd('Own')],
      'defines/charts/sub/Chart.yaml': 'apiVersion: v2\nname: sub\nversion: 1.0.0',
      'defines/charts/sub/crds/unused.yaml': [crd('Unused')],
    });
    expect(objects(await staged.apply(1))).toEqual([
      'create CustomResourceDefinition owns.example.com',
      'create Own defines/one',
    ]);
    expect(objects(await staged.apply(2))).toEqual([]);
  });

  it('mesosphere/charts 156: a chart has a CRD only while the cluster lacks it', async () => {
    const staged = new StagedChart(bench, 'unless', when(`not ${has('Shy')}`, document(crd('Shy'))));
    await staged.apply(1);
    expect((await bench.plan(staged.spec(1))).work).toEqual([]);
    expect(flags(await staged.apply(2))).toEqual(['delete-crds=unless']);
  });

  it('helm 8938: a resource depends on the CRD of another new add-on, without needs', async () => {
    const staged = new StagedChart(bench, 'asks', when(has('Probe'), document(resource('Probe'))));
    bench.write({ 'probes/crd.yaml': [crd('Probe')] });
    const spec = withManifests(staged.spec(1), 'probes');
    expect(objects(await applyAsPlanned(bench, spec))).toContain('create Probe asks/one');
    expect([(await bench.plan(spec)).work, bench.used.programs]).toEqual([[], 0]);
  });
});

it('lookup finds what an earlier add-on of the same run applies', async () => {
  const copy = { mode: `${lookup('ConfigMap', 'given')}.data.mode`, pw: `${lookup('Secret', 'given')}.data.pw` };
  const staged = new StagedChart(bench, 'reads', computed('ConfigMap', 'copy', copy));
  const apply = (stage: number) => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'given' }, stringData: { pw: `zq${stage}` } };
    bench.write({ 'gives/all.yaml': [configMap('given', { mode: `m${stage}` }), secret] });
    return applyAsPlanned(
      bench,
      withManifests(staged.spec(stage, { needs: ['gives'] }), 'gives', { namespace: 'reads' }),
    );
  };
  await apply(1);
  expect((await apply(2)).changes[1]?.objects[0]?.fields).toEqual([
    { path: 'data.mode', from: '"m1"', to: '"m2"' },
    { path: 'data.pw', from: '(hidden)', to: '(hidden)' },
  ]);
});

it('lookup lists a kind that nobody has listed before', async () => {
  bench.write({ 'fresh/crd.yaml': [crd('Fresh')] });
  await bench.apply(manifests('fresh'));
  const staged = new StagedChart(bench, 'lists', web('len (lookup `example.com/v1` `Fresh` `` ``).items'));
  expect(objects(await bench.plan(staged.spec(1)))).toContain('create Deployment lists/web');
});

it('a new CRD does not run Helm for a chart that prints the time', async () => {
  const staged = new StagedChart(bench, 'clock', web('now | unixEpoch'), when(has('Never'), ''));
  await bench.apply(staged.spec(1));
  bench.write({ 'tick/crd.yaml': [crd('Tick')] });
  expect((await bench.plan(withManifests(staged.spec(1), 'tick'))).work).toMatchObject([{ name: 'tick' }]);
});

it('a record of 0.2.0 stays unchanged, without a rendering', async () => {
  const staged = new StagedChart(bench, 'older', web('len .Capabilities.APIVersions'));
  await staged.apply(1);
  const { apis, ...about } = (await bench.records())['older']!.about;
  expect(apis).toContain('batch/v1 CronJob Job');
  const data = { about: JSON.stringify(about) };
  await bench.api('/api/v1/namespaces/kube-system/configmaps/kubewright-addon-older', { data });
  expect([(await bench.plan(staged.spec(1))).work, bench.used]).toEqual([[], { roundTrips: 1, programs: 0 }]);
});

it('the comparison notices a plan that is wrong', async () => {
  const staged = new StagedChart(bench, 'wrong', web('.Values.stage'));
  await staged.apply(1);
  const plan = await bench.plan(staged.spec(2));
  const changes = [{ ...plan.changes[0]!, objects: [{ object: 'ConfigMap wrong/base', change: 'delete' as const }] }];
  expect(await runAndCompare(bench, { ...plan, changes })).toEqual([
    'ConfigMap wrong/base: the plan says delete, but the result is stay',
    'Deployment wrong/web: spec.template.metadata.annotations.mark changed without being named',
    'Deployment wrong/web: restarted without being named',
  ]);
});

describe('secrets', () => {
  const runs = { seed: 2, numRuns: 24, endOnFailure: true };

  it('show in no output', async () => {
    await expect(fc.assert(await keepsSecrets(bench), runs)).resolves.toBeUndefined();
  });

  it('would show if the run did not know them', async () => {
    const { errorInstance } = await runDetails(await keepsSecrets(bench, { name: 'mutant', redacts: false }), runs);
    expect(String(errorInstance)).toContain('a secret shows');
  });
});
