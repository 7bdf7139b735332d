import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { PRESET_GATEWAY } from '../../../src/catalogue/presets.ts';
import { parsePresetProofs, presetProofScript } from '../../../src/addons/facts/preset-proofs.ts';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { canRun, FLANNEL_CHART, upstreamChart, upstreamManifests } from '../../lab-support/upstream-charts.ts';

const PROMETHEUS = 'https://prometheus-community.github.io/helm-charts';
/** No pod starts here, so nothing waits, and no webhook may be needed. */
const QUICK = { wait: false, timeoutSeconds: 60 };

const preset = (name: string, chart: string, entry: object = {}): object => ({
  [name]: { ...upstreamChart(chart), ...QUICK, ...entry },
});
const other =
  (name: string, repository: string, version: string, entry: object = {}) =>
  () => ({
    addons: {
      charts: { [name]: { ...upstreamChart(name, { repository, version }), namespace: name, ...QUICK, ...entry } },
    },
  });

const CASES: Readonly<Record<string, () => object>> = {
  cilium: () => ({
    network: { plugin: 'cilium' },
    kubeProxy: { mode: 'none' },
    addons: { charts: preset('cilium', 'cilium') },
  }),
  calico: () => ({ network: { plugin: 'calico' }, addons: { charts: preset('calico', 'tigera-operator') } }),
  metallb: () => ({
    addons: {
      loadBalancer: { addresses: ['192.0.2.240/28'] },
      charts: preset('metallb', 'metallb', { values: { crds: { validationFailurePolicy: 'Ignore' } } }),
    },
  }),
  traefik: () => ({
    addons: {
      gateway: { address: '192.0.2.240' },
      charts: preset('traefik', 'traefik'),
      manifests: { 'gateway-api': upstreamManifests('gateway-api') },
    },
  }),
  'local-path': () => ({ addons: { storage: {}, charts: preset('local-path', 'local-path-provisioner') } }),
  flannel: other('flannel', FLANNEL_CHART.repository, FLANNEL_CHART.version),
  'argo-rollouts': other('argo-rollouts', 'https://argoproj.github.io/argo-helm', '2.41.0'),
  'kube-state-metrics': other('kube-state-metrics', PROMETHEUS, '8.4.0'),
  'prometheus-node-exporter': other('prometheus-node-exporter', PROMETHEUS, '4.56.1'),
  longhorn: other('longhorn', 'https://charts.longhorn.io', '1.6.0'),
};

/** It needs no lab: a real API server on loopback takes the objects. */
describe.skipIf(!canRun('the test of public charts', 'charts'))('public charts', () => {
  const bench = new AddonBench();
  beforeAll(() => bench.start());
  afterAll(() => bench.remove());

  it.each(Object.entries(CASES))('%s is installed, and later plans show no false change', async (_name, specOf) => {
    const spec = specOf();
    const first = await bench.apply(spec);
    expect(first.consents).toEqual([]);
    expect((await bench.plan(spec)).work).toEqual([]);
    expect(bench.used).toEqual({ roundTrips: 1, programs: 0 });
    // With another digest in the records, the plan renders everything again and asks the API server about each object.
    const records = Object.entries(await bench.records()).filter(([name]) =>
      first.work.some((work) => work.name === name),
    );
    const again = await bench.plan(spec, {
      records: Object.fromEntries(records.map(([name, record]) => [name, { ...record, digest: 'other' }])),
    });
    expect(again.changes.map(({ operation, objects }) => ({ operation, objects }))).toEqual(
      first.work.map(() => ({ operation: 'upgrade', objects: [] })),
    );
    console.log(
      again.changes
        .map(
          ({ name, regenerated }, index) =>
            `${name}: ${first.changes[index]?.objects.length} objects, ${regenerated.length} random fields`,
        )
        .join('; '),
    );
  });

  it.each([
    ['cilium', { mode: 'iptables' }],
    ['calico', { mode: 'none' }],
    ['calico', { mode: 'nftables' }],
  ])('the API server accepts %s with kube-proxy %j', async (name, kubeProxy) => {
    const { changes } = await bench.plan({ ...CASES[name]!(), kubeProxy });
    expect(changes.flatMap(({ objects }) => objects.filter(({ change }) => change === 'update'))).not.toEqual([]);
    expect(changes.flatMap(({ objects }) => objects.flatMap(({ unchecked }) => unchecked ?? []))).toEqual([]);
  });

  it('the proofs of the presets make objects that the API server accepts, and fail without pods', async () => {
    const presets = ['loadBalancer', 'gateway', 'storage'] as const;
    const script = presetProofScript({
      presets,
      image: release(defaultVersion).images.agnhost,
      id: 'test',
      gateway: PRESET_GATEWAY,
      seconds: 1,
    });
    const answer = Buffer.from((await bench.read(script)).trim().split(' ').at(-1)!, 'base64').toString('utf8');
    expect(parsePresetProofs(answer, presets)).toEqual({
      loadBalancer: 'the service of the Gateway has no address',
      gateway: 'a new route of the Gateway did not answer at any address',
      storage: 'no pod could write to a new volume of the default storage class',
    });
  });
});
