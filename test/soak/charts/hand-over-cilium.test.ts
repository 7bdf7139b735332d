import { readFileSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { containersOf, imageOf } from '../../../src/addons/run/pod-template.ts';
import { presetCharts } from '../../../src/catalogue/presets.ts';
import { below } from '../../../src/model/api-object.ts';
import { AdoptedBench, runWith } from '../../lab-support/hand-over/adopted-bench.ts';
import { KUBESPRAY, renderKubespray } from '../../lab-support/hand-over/kubespray-templates.ts';
import { canRun, hasInternet, upstreamChart } from '../../lab-support/upstream-charts.ts';

const VERSION = 'spec.addons.charts.cilium.version';
const VALUES = 'addons/cilium/values.yaml';
const FIRST = '1.18.6';

const chartWords = (): readonly string[] =>
  hasInternet
    ? ['cilium', `--repo=${presetCharts.cilium.repository}`, `--version=${FIRST}`]
    : Object.values(upstreamChart(`cilium-${FIRST}.tgz`) as { chart: string });

describe.skipIf(KUBESPRAY === '' || !canRun('the hand-over of Cilium', 'charts'))("Kubespray's Cilium", () => {
  const bench = new AdoptedBench();
  const { api } = bench;
  const agent = () => containersOf(bench.get('daemonset', 'cilium')).find(({ name }) => name === 'cilium-agent')!;
  const publish = (server: string): void => {
    const data = { kubeconfig: JSON.stringify({ clusters: [{ cluster: { server } }] }) };
    api.write({ 'info.yaml': [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cluster-info' }, data }] });
    api.kubectl('-n', 'kube-public', 'apply', '-f', api.at('info.yaml'));
  };
  const pki = (name: string): string => readFileSync(api.at('etc/kubernetes/pki', name)).toString('base64');
  beforeAll(async () => {
    await bench.start();
    vi.stubEnv('XDG_CONFIG_HOME', api.at('config'));
    const variables = { cilium_version: FIRST, cilium_enable_hubble: true, cilium_mtu: 1400 };
    await renderKubespray(api.at('kubespray'), { 'network_plugin/cilium': /^values/ }, variables);
    // Kubespray 2.28 and 2.29 set `auto`.
    const extra = {
      k8sServiceHost: 'auto',
      k8sServicePort: 'auto',
      tls: { ca: { cert: pki('ca.crt'), key: pki('ca.key') } },
    };
    api.write({ 'extra.yaml': [extra], 'shop/Chart.yaml': [{ apiVersion: 'v2', name: 'shop', version: '1.0.0' }] });
    publish('https://10.0.0.11:6443');
    // Cilium's own program installs with the library of Helm 3.
    const flags = ['-n=kube-system', '--server-side=false', '-f=kubespray/rendered.yaml', '-f=extra.yaml'];
    await api.helm('install', 'cilium', ...chartWords(), ...flags);
    for (const kind of ['daemonset/cilium', 'deployment/cilium-operator', 'configmap/cilium-config']) {
      const patch = [{ op: 'replace', path: '/metadata/managedFields/0/manager', value: 'cilium' }];
      api.kubectl('-n=kube-system', 'patch', kind, '--type=json', '-p', JSON.stringify(patch));
    }
    await api.helm('install', 'shop', './shop');
    publish('https://api.example.com:7443');
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await api.remove();
  });

  it('is handed over with its secrets in private files, and no workload changes', async () => {
    const lasting = (): object => Object.entries(bench.contents()).filter(([name]) => !/^Secret .*hubble/.test(name));
    const before = lasting();
    const preview = await bench.beginHandOver({ kind: 'preview' });
    expect(preview.json.allow, bench.said.join('\n')).toEqual([]);
    expect(preview.notes.filter((note) => note.startsWith('stays'))).toEqual(['stays yours: the release default/shop']);
    expect((await bench.beginHandOver(runWith(), true)).json.steps).toEqual([]);
    await bench.run(await bench.beginHandOver());
    expect(lasting()).toEqual(before);
    expect((await bench.plan()).json.steps).toEqual([]);
    const key = api.at('config/kubewright/secrets', (await bench.loaded()).cluster.wide.name, 'cilium/tls.ca.key');
    expect([readFileSync(key, 'utf8'), statSync(key).mode & 0o777]).toEqual([pki('ca.key'), 0o600]);
    expect(JSON.stringify([bench.text(), bench.text(VALUES), preview.json, bench.said])).not.toContain(pki('ca.key'));
  });

  it('no longer needs the first control plane after an edit of its values', async () => {
    expect(agent()['env']).toContainEqual({ name: 'KUBERNETES_SERVICE_HOST', value: '10.0.0.11' });
    const { host, port } = (await bench.loaded()).cluster.wide.endpoint;
    bench.edit('k8sServiceHost', host, VALUES);
    bench.edit('k8sServicePort', port, VALUES);
    await bench.apply();
    expect(agent()['env']).toContainEqual({ name: 'KUBERNETES_SERVICE_HOST', value: host });
    expect(JSON.stringify(bench.contents())).not.toContain('10.0.0.11');
  });

  it('is raised by one minor version at a time, and keeps its settings', async () => {
    bench.edit(VERSION, '1.20.0');
    await expect(bench.plan()).rejects.toMatchObject({ details: [expect.stringContaining('release of 1.19 first')] });
    for (const version of ['1.19.6', '1.20.0']) {
      bench.edit(VERSION, version);
      expect((await bench.apply()).json.allow).toEqual([]);
      expect(imageOf(agent())).toContain(`quay.io/cilium/cilium:v${version}@`);
      const data = bench.get('configmap', 'cilium-config')['data'] as object;
      expect(data).toMatchObject({ mtu: '1400', 'cluster-pool-ipv4-cidr': '10.233.64.0/18' });
      expect(below(bench.get('secret', 'cilium-ca'), 'data', 'ca.key')).toBe(pki('ca.key'));
      // The new agent may reject settings that its chart has dropped.
      const manifest = await api.helm('get', 'manifest', 'cilium', '-n=kube-system');
      expect(Object.keys(data).filter((key) => !manifest.includes(` ${key}:`))).toEqual([]);
    }
  });
});
