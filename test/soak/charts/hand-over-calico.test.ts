import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { containersOf, imageOf } from '../../../src/addons/run/pod-template.ts';
import { PREVIEW } from '../../../src/app/consents/consents.ts';
import { addressAt, sitesHere } from '../../../src/artifacts/upstream/sites.ts';
import { release } from '../../../src/catalogue/catalogue.ts';
import { VirtualClock } from '../../../src/engine/virtual-clock.ts';
import { below, itemsOf } from '../../../src/model/api-object.ts';
import { NO_FEATURES, withAsked } from '../../../src/model/features.ts';
import { backupOf } from '../../../src/operations/backup/testing/backup-of.ts';
import { waitsFor } from '../../../src/plan/waits-for.ts';
import { copyWorld } from '../../../src/sim/grow-world.ts';
import { verifyWorld } from '../../../src/sim/judge-world.ts';
import { SimWorld } from '../../../src/sim/sim-world.ts';
import { AdoptedBench, runWith } from '../../lab-support/hand-over/adopted-bench.ts';
import { KUBESPRAY, renderKubespray } from '../../lab-support/hand-over/kubespray-templates.ts';
import { canRun } from '../../lab-support/upstream-charts.ts';

const VERSION = 'spec.addons.manifests.calico.version';
const CALICO = /^(calico-(config|cr|crb|node|node-sa)|kubernetes-services-endpoint)\./;
const isSkipped = KUBESPRAY === '' || !canRun('the hand-over of Calico', 'images');

/** Applies client-side, as Kubespray does. */
async function install({ api }: AdoptedBench, version: string, templates: object, variables: object): Promise<void> {
  const crds = addressAt(sitesHere(), `https://github.com/projectcalico/calico/raw/v${version}/manifests/crds.yaml`);
  const all = { 'network_plugin/calico': CALICO, 'kubernetes-apps/policy_controller/calico': /./, ...templates };
  await renderKubespray(api.at('kubespray'), all, { calico_version: version, ...variables });
  api.kubectl('apply', '-f', crds, '-f', api.at('kubespray/rendered.yaml'));
}

const refusal = (words: string): object => ({ code: 'refused', details: [expect.stringContaining(words)] });

describe.skipIf(isSkipped)("Kubespray's default add-ons", () => {
  const bench = new AdoptedBench();
  const kubectl = (line: string): string => bench.api.kubectl('-n', 'kube-system', ...line.split(' '));
  const imagesOf = (kind: string, name: string): readonly string[] => containersOf(bench.get(kind, name)).map(imageOf);
  let before = {};
  beforeAll(async () => {
    await bench.start();
    const templates = {
      'kubernetes-apps/ansible': /^(coredns-(?!pod)|dns-autoscaler|nodelocaldns-(?!second))/,
      'kubernetes-apps/metrics_server': /./,
    };
    await install(bench, '3.31.7', templates, { coredns_version: '1.11.3' });
    kubectl('set env daemonset/calico-node -c calico-node FELIX_XDPENABLED=false');
    kubectl('rollout restart daemonset/calico-node');
    kubectl('scale deployment/coredns --replicas=3');
    kubectl('create deployment own --image=example.com/own:1');
    before = bench.contents();
  });
  afterAll(() => bench.api.remove());

  it('a preview and a refusal write nothing', async () => {
    const text = bench.text();
    const { json, notes } = await bench.beginHandOver(PREVIEW);
    expect(json.addons?.map(({ name }) => name).join()).toBe(
      'calico,coredns,dns-autoscaler,metrics-server,nodelocaldns',
    );
    expect(json.allow, bench.said.join('\n')).toEqual([]);
    expect(notes.filter((note) => note.startsWith('stays'))).toEqual(['stays yours: Deployment kube-system/own']);
    expect(bench.text()).toBe(text);
    bench.edit('spec.kubelet.config.maxPods', 50);
    await expect(bench.beginHandOver()).rejects.toMatchObject(refusal('maxPods'));
    expect(existsSync(bench.api.at('prod/addons'))).toBe(false);

    const other = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'other' } };
    bench.api.write({ 'prod/cluster.yaml': text, 'prod/other.yaml': [other] });
    bench.edit('spec.network.plugin', 'addon');
    bench.edit('spec.addons.manifests.other', { path: 'other.yaml', networkPlugin: true });
    await expect(bench.plan()).rejects.toMatchObject(refusal('keeps its plugin'));
    bench.api.write({ 'prod/cluster.yaml': text });
  });

  it('are handed over despite an interruption, with no change, and the next plans are empty', async () => {
    await bench.runAddons(await bench.beginHandOver(), 'addon-objects');
    const text = bench.text();
    await bench.run(await bench.beginHandOver());
    expect(bench.contents()).toEqual(before);
    const recorded = Object.values(await bench.api.records()).flatMap(({ objects }) => objects.map(({ uid }) => uid));
    const uids = bench.api.kubectl(
      'get',
      '-f',
      bench.api.at('kubespray/rendered.yaml'),
      '-o=jsonpath={..metadata.uid}',
    );
    expect(uids.split(' ').filter((uid) => !recorded.includes(uid))).toEqual([]);
    kubectl('scale deployment/coredns --replicas=4');
    kubectl('rollout restart daemonset/calico-node');
    expect((await bench.plan()).json.steps).toEqual([]);
    expect((await bench.beginHandOver()).json.steps).toEqual([]);
    expect(bench.text()).toBe(text);
    expect(await verifyWorld(bench.world, (await bench.loaded()).cluster)).toEqual([]);
  });

  it('a node joins, and no add-on changes', async () => {
    bench.edit('spec.nodes.4', { name: 'w-2', address: '10.0.0.22', role: 'worker' });
    bench.world = copyWorld(bench.world, (await bench.loaded()).cluster);
    expect((await bench.apply()).json.addons).toBeUndefined();
  });

  it('Calico stays while the next version would ignore a policy', async () => {
    const kind = { apiVersion: 'policy.networking.k8s.io/v1alpha1', kind: 'AdminNetworkPolicy' };
    const policy = { ...kind, metadata: { name: 'all' }, spec: { priority: 1, subject: { namespaces: {} } } };
    bench.api.write({ 'policy.yaml': [policy] });
    kubectl(`apply -f ${bench.api.at('policy.yaml')}`);
    bench.edit(VERSION, '3.32.1');
    await expect(bench.plan()).rejects.toMatchObject(refusal('would ignore your adminnetworkpolicies'));
    kubectl(`delete -f ${bench.api.at('policy.yaml')}`);
  });

  it('Calico gets its next version before Kubernetes does, and CoreDNS the image of the release', async () => {
    const agentOf = (): object => ({ ...containersOf(bench.get('daemonset', 'calico-node')).at(-1), image: '' });
    const [agent, { data }] = [agentOf(), bench.get('configmap', 'calico-config')];
    bench.edit(VERSION, '3.32.1');
    bench.edit('spec.kubernetes.version', '1.37.2');
    const { plan, json, addonPins } = await bench.apply();
    expect(json.allow).toEqual([]);
    expect(json.addons?.map(({ name }) => name)).toEqual(['calico', 'coredns']);
    expect(addonPins).toMatchObject([{ source: 'calico-typha.yaml of Calico 3.31.7 and 3.32.1' }]);
    expect(bench.said).toContainEqual(expect.stringContaining('notice: the makers of Calico 3.32.1'));
    expect(imagesOf('daemonset', 'calico-node')).toEqual(
      ['cni', 'cni', 'node', 'node'].map((name) => `quay.io/calico/${name}:v3.32.1`),
    );
    expect([agentOf(), bench.get('configmap', 'calico-config')['data']]).toEqual([agent, data]);
    expect(imagesOf('deployment', 'calico-kube-controllers')).toEqual(['quay.io/calico/kube-controllers:v3.32.1']);
    kubectl('get clusternetworkpolicies --as=system:serviceaccount:kube-system:calico-node');
    expect(kubectl('get deployments,services -o name')).not.toContain('typha');
    expect(imagesOf('deployment', 'coredns')).toEqual([release('1.37.2').images.coredns]);
    expect(below(bench.get('deployment', 'coredns'), 'spec', 'replicas')).toBe(4);
    const steps = new Map(plan.steps.map((step) => [step.id, step]));
    const drains = plan.steps.filter(({ actions }) => actions.some(({ action }) => action.kind.includes('drain')));
    expect(new Set(drains.map(({ needs }) => waitsFor(needs, 'cluster/addon-calico', steps)))).toEqual(new Set([true]));
  });

  it('a backup is restored on bare machines, and applies no add-on', async () => {
    const [old, loaded] = [bench.world, await bench.loaded()];
    const restoring = backupOf(old, loaded, undefined, withAsked(NO_FEATURES, loaded.cluster.wide.defaults))();
    bench.world = new SimWorld(loaded.cluster, new VirtualClock());
    bench.world.countOnFrom(old);
    bench.world.backup = old.cluster;
    const planned = await bench.plan({ mode: { kind: 'restore', restoring } });
    expect(planned.json.addons).toBeUndefined();
    await bench.run({ ...planned, ownFiles: new Map([[restoring.restoration!.blob.artifact, '/backup']]) });
    expect((await bench.plan()).json.steps).toEqual([]);
  });
});

describe.skipIf(isSkipped)('an older Calico with BGP, Typha and its API server, from a private registry', () => {
  const bench = new AdoptedBench();
  const levels = (): readonly unknown[] =>
    containersOf(bench.get('daemonset', 'calico-node'))
      .flatMap(({ env }) => itemsOf(env))
      .flatMap((variable) => (below(variable, 'name') === 'FELIX_LOGSEVERITYSCREEN' ? below(variable, 'value') : []));
  beforeAll(async () => {
    await bench.start();
    const templates = { 'network_plugin/calico': new RegExp(`${CALICO.source}|^calico-(typha|apiserver)`) };
    await install(bench, '3.29.4', templates, {
      typha_enabled: true,
      calico_network_backend: 'bird',
      quay_image_repo: 'registry.example.com:5000/quay',
      calico_node_extra_envs: { FELIX_LOGSEVERITYSCREEN: 'warning' },
    });
  });
  afterAll(() => bench.api.remove());

  it('needs --allow, because a repeated variable restarts its pods', async () => {
    expect(levels()).toEqual(['info', 'warning']);
    await expect(bench.beginHandOver()).rejects.toMatchObject(refusal('calico-node would restart'));
    await bench.run(await bench.beginHandOver(runWith('calico')));
    expect(levels()).toEqual(['warning']);
  });

  it('is raised by one minor version at a time', async () => {
    bench.edit(VERSION, '3.31.7');
    await expect(bench.plan()).rejects.toMatchObject(refusal('Apply a release of 3.30 first'));
    for (const version of ['3.30.4', '3.31.7']) {
      bench.edit(VERSION, version);
      expect((await bench.apply()).json.allow).toEqual([]);
      const images = bench.api.kubectl('get', 'daemonsets,deployments', '-A', '-o=jsonpath={..image}').split(' ');
      const names = ['apiserver', 'cni', 'cni', 'kube-controllers', 'node', 'node', 'typha'];
      expect(images.toSorted()).toEqual(
        names.map((name) => `registry.example.com:5000/quay/calico/${name}:v${version}`),
      );
    }
    expect(levels()).toEqual(['warning']);
    expect(JSON.stringify(bench.get('daemonset', 'calico-node'))).toMatch(/-bird-ready.*\/sys\/kernel\/security/);
  });
});
