import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { containersOf, imageOf } from '../../../src/addons/run/pod-template.ts';
import { below } from '../../../src/model/api-object.ts';
import { AdoptedBench, runWith } from '../../lab-support/hand-over/adopted-bench.ts';
import { OLD_KUBESPRAY, renderKubespray } from '../../lab-support/hand-over/kubespray-templates.ts';
import { canRun } from '../../lab-support/upstream-charts.ts';

const MANIFESTS = 'spec.addons.manifests.cilium';
const CHART = 'spec.addons.charts.cilium';
/** The manual names these. */
const MAY_CHANGE = ['agent-health-port', 'disable-cnp-status-updates', 'kube-proxy-replacement'];

/** The entry that the manual tells users to write. */
function entryOfManual(): unknown {
  const page = readFileSync(new URL('../../../docs/upgrade-plugin.md', import.meta.url), 'utf8');
  const [, example] = /### Cilium as manifests.*?```yaml\n(.*?)```/s.exec(page)!;
  return below(parse(example!), ...CHART.split('.'));
}

describe.skipIf(OLD_KUBESPRAY === '' || !canRun('Cilium as manifests', 'charts'))('Cilium of Kubespray 2.27', () => {
  const bench = new AdoptedBench();
  const { api } = bench;
  const agents = () => bench.get('daemonset', 'cilium');
  const settings = () => bench.get('configmap', 'cilium-config')['data'] as Record<string, string>;
  beforeAll(async () => {
    await bench.start();
    const templates = { 'network_plugin/cilium': /^cilium(-operator)?\/(config|crb?|sa|ds|deploy)\./ };
    await renderKubespray(api.at('kubespray'), templates, { cilium_identity_allocation_mode: 'crd' }, OLD_KUBESPRAY);
    api.kubectl('apply', '-f', api.at('kubespray/rendered.yaml'));
  });
  afterAll(() => api.remove());

  it('is handed over without a change', async () => {
    const before = bench.contents();
    await bench.run(await bench.beginHandOver());
    expect(bench.contents()).toEqual(before);
  });

  it("becomes upstream's chart as the manual says, in the same DaemonSet and with its settings", async () => {
    const [{ uid }, before] = [agents().metadata, settings()];
    bench.edit(`${MANIFESTS}.bootstrapOnly`, true);
    await bench.run(await bench.plan());
    bench.edit(MANIFESTS, undefined);
    bench.edit(CHART, entryOfManual());
    const { json } = await bench.run(await bench.plan({ purpose: runWith('cilium') }));
    expect(agents().metadata.uid).toBe(uid);
    const after = settings();
    const changed = Object.keys(before).filter((key) => before[key]?.toLowerCase() !== after[key]?.toLowerCase());
    expect(changed.filter((key) => before[key]?.toLowerCase() !== 'false' || key in after)).toEqual(MAY_CHANGE);
    const { fields = [] } = json.addons![0]!.objects.find(({ object }) => object.endsWith('/cilium-config'))!;
    expect(fields.map(({ path }) => path)).toEqual(expect.arrayContaining(changed.map((key) => `data.${key}`)));
    expect((await bench.plan()).json.steps).toEqual([]);
  });

  it('gets the next minor version with one edit', async () => {
    bench.edit(`${CHART}.version`, '1.16.19');
    expect((await bench.apply()).json.allow).toEqual([]);
    for (const container of containersOf(agents())) expect(imageOf(container)).toContain('cilium/cilium:v1.16.19@');
    expect(settings()).toMatchObject({ ipam: 'cluster-pool', 'cluster-pool-ipv4-cidr': '10.233.64.0/18' });
    const manifest = await api.helm('get', 'manifest', 'cilium', '-n=kube-system');
    expect(Object.keys(settings()).filter((key) => !manifest.includes(` ${key}:`))).toEqual([]);
  });
});
