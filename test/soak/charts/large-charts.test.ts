import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Values } from '../../../src/model/addon-spec.ts';
import { mergeTrees } from '../../../src/util/merge-trees.ts';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { chart } from '../../artifacts/addon-files.ts';
import { applyAsPlanned } from '../../artifacts/plan-and-result.ts';
import { canRun, upstreamChart } from '../../lab-support/upstream-charts.ts';

interface Case {
  readonly repository: string;
  readonly version: string;
  /** No pod starts here, so these values turn webhooks off. */
  readonly first?: Values;
  readonly second: Values;
}

const [ON, OFF] = [{ enabled: true }, { enabled: false }];
const ARGO = 'https://argoproj.github.io/argo-helm';

const CASES: Readonly<Record<string, Case>> = {
  cilium: { repository: 'https://helm.cilium.io', version: '1.20.0', second: { hubble: { relay: ON }, envoy: OFF } },
  harbor: { repository: 'https://helm.goharbor.io', version: '1.19.1', second: { trivy: OFF, metrics: ON } },
  longhorn: {
    repository: 'https://charts.longhorn.io',
    version: '1.6.0',
    second: { longhornUI: { replicas: 1 }, ingress: ON },
  },
  traefik: {
    repository: 'https://traefik.github.io/charts',
    version: '41.3.0',
    second: { deployment: { replicas: 2 }, ingressRoute: { dashboard: ON }, ingressClass: OFF },
  },
  'argo-rollouts': { repository: ARGO, version: '2.41.0', second: { dashboard: ON, controller: { replicas: 1 } } },
  'argo-cd': { repository: ARGO, version: '10.1.1', second: { dex: OFF, server: { replicas: 2, metrics: ON } } },
  'kube-prometheus-stack': {
    repository: 'https://prometheus-community.github.io/helm-charts',
    version: '88.5.3',
    first: { grafana: OFF, prometheusOperator: { admissionWebhooks: OFF, tls: OFF } },
    second: { alertmanager: OFF, prometheus: { prometheusSpec: { retention: '3d' } } },
  },
  keda: {
    repository: 'https://kedacore.github.io/charts',
    version: '2.20.2',
    first: { webhooks: OFF },
    second: { operator: { replicaCount: 2 }, prometheus: { operator: ON } },
  },
};

/** It needs no lab: a real API server on loopback takes the objects. */
describe.skipIf(!canRun('the test of large charts', 'charts'))('large public charts', () => {
  const bench = new AddonBench();
  beforeAll(() => bench.start());
  afterAll(() => bench.remove());

  it.each(Object.entries(CASES))('%s changes as its plans say', async (name, { first = {}, second, ...published }) => {
    const stage = (values: Values): object => chart(name, { ...upstreamChart(name, published), values });
    await applyAsPlanned(bench, stage(first));
    const changed = stage(mergeTrees(first, second));
    const { changes, work } = await applyAsPlanned(bench, changed);
    const updates = changes.flatMap(({ objects }) => objects.filter(({ change }) => change === 'update'));
    expect(updates).not.toEqual([]);
    expect(updates.filter(({ unchecked }) => unchecked !== undefined)).toEqual([]);
    expect(work[0]?.about.hidden).not.toContain('*');
    expect((await bench.plan(changed)).work).toEqual([]);
    expect(bench.used).toEqual({ roundTrips: 1, programs: 0 });
  });
});
