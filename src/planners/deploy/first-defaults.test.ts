import { parse, stringify } from 'yaml';
import { expect, it } from 'vitest';
import { APPLIED_ANNOTATION } from '../../actions/kinds/objects.ts';
import { ETCD_DATA, KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { NO_FEATURES, featuresOfVersion } from '../../model/features.ts';
import { foreign } from '../../model/foreign.ts';
import { API_SERVER_DIR } from '../../shell/remote-paths.ts';
import { COREDNS_WORKLOAD, coreDnsObjects } from '../../parts/addons/coredns/coredns-objects.ts';
import { FLANNEL_WORKLOAD, flannelObjects } from '../../parts/network/flannel/flannel-objects.ts';
import {
  METRICS_SERVER_WORKLOAD,
  metricsServerObjects,
} from '../../parts/addons/metrics-server/metrics-server-objects.ts';
import { POLICY_WORKLOAD } from '../../parts/addons/policies/policy-objects.ts';
import { digestOf } from '../built-ins/objects-action.ts';
import { defaultsOfCluster } from '../changes/cluster-record.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { planDeploy } from './plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined, withCluster, withHost } from '../testing/running.ts';
import { KUBELET_PATCH } from '../documents/patches.ts';
import { withoutReservation } from '../testing/without-reservation.ts';
import { sha256 } from '../../util/sha256.ts';

const cluster = clusterOf(plainEntry);

const KUBE_PROXY = 'kube-system/DaemonSet/kube-proxy';

const OPEN_MODES: Readonly<Record<string, string>> = {
  [ETCD_DATA]: '755',
  [KUBELET_CONFIG]: '644',
  '/etc/systemd/system/kubelet.service': '644',
  '/etc/systemd/system/kubelet.service.d/10-kubeadm.conf': '644',
};

const RUNTIME_CONFIG = '/etc/containerd/config.toml';
const FIRST_RUNTIME_CONFIG = `# Written by kubewright.
version = 3

[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = '${inputFor(cluster, bareMachines(cluster)).release.images.pause}'

[plugins.'io.containerd.cri.v1.images'.registry]
  config_path = '/etc/containerd/certs.d'

[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
  runtime_type = 'io.containerd.runc.v2'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
  SystemdCgroup = true
`;

const asBefore = (path: string, file: FileFact): FileFact =>
  'mode' in file && OPEN_MODES[path] !== undefined ? { ...file, mode: OPEN_MODES[path] } : file;

/** A cluster of a kubewright version that had only the first defaults. */
function olderCluster(): Snapshot {
  const made = withCluster(runningSnapshot(cluster), ({ configMaps, workloads }) => {
    const held = parse(configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'] ?? '') as object;
    const flags = {
      apiServer: { certSANs: [] },
      controllerManager: { extraArgs: [{ name: 'node-monitor-grace-period', value: '30s' }] },
      scheduler: undefined,
    };
    const { release } = inputFor(cluster, bareMachines(cluster));
    const defaults = { isSingleNode: false, defaults: NO_FEATURES } as const;
    const applied = {
      [METRICS_SERVER_WORKLOAD]: metricsServerObjects(release, defaults),
      [COREDNS_WORKLOAD]: coreDnsObjects(defaults),
      [FLANNEL_WORKLOAD]: flannelObjects(cluster.wide, release, NO_FEATURES),
    };
    const marked = Object.entries(applied).map(
      ([name, objects]) =>
        [name, { ...workloads[name]!, annotations: { [APPLIED_ANNOTATION]: digestOf(objects) } }] as const,
    );
    const older = {
      ...workloads,
      ...Object.fromEntries(marked),
      [KUBE_PROXY]: { ...workloads[KUBE_PROXY]!, annotations: {} },
    };
    return {
      workloads: Object.fromEntries(Object.entries(older).filter(([name]) => name !== POLICY_WORKLOAD)),
      configMaps: {
        ...configMaps,
        'kube-system/kubeadm-config': { ClusterConfiguration: foreign(stringify({ ...held, ...flags })) },
        'kube-system/kubewright': {
          ...configMaps['kube-system/kubewright'],
          'applied.json': foreign('{"networkPlugin":"flannel","kubelet":{}}'),
        },
      },
    };
  });
  return cluster.nodes.reduce(
    (snapshot, { name }) =>
      withHost(snapshot, name, ({ files, units }) => {
        const now = files[RUNTIME_CONFIG] as Extract<FileFact, { type: 'file' }>;
        const older = sha256(FIRST_RUNTIME_CONFIG);
        const runtime = units['containerd.service']!;
        const others = Object.entries(files).map(
          ([path, file]) =>
            [path, path.startsWith(API_SERVER_DIR) ? { type: 'absent' } : asBefore(path, file)] as [string, FileFact],
        );
        const patch = files[KUBELET_PATCH] as typeof now;
        const text = withoutReservation(patch.text!);
        return {
          files: {
            ...Object.fromEntries(others),
            [KUBELET_PATCH]: { ...patch, text, sha256: sha256(text) },
            [RUNTIME_CONFIG]: { ...now, sha256: older },
          },
          units: {
            ...units,
            'containerd.service': { ...runtime, startedWith: runtime.startedWith!.replace(now.sha256, older) },
          },
        };
      }),
    made,
  );
}

const actionsOf = (snapshot: Snapshot): readonly string[] =>
  planDeploy(inputFor(cluster, snapshot)).plan.steps.flatMap(({ id, actions }) =>
    actions.map(({ action }) => `${id}: ${action.kind} ${'path' in action ? action.path : ''}`),
  );

const isHardening = (action: string): boolean => action.includes(API_SERVER_DIR) || action.includes(': mode ');

it('changes only the modes of files in a running cluster with the first defaults', () => {
  const changes = actionsOf(olderCluster()).filter((action) => !/: objects|: entry-recorded/.test(action));
  expect(changes.filter((action) => action.startsWith('cp-2/'))).toEqual([
    'cp-2/prepare: file /etc/systemd/system/kubelet.service',
    'cp-2/prepare: file /etc/systemd/system/kubelet.service.d/10-kubeadm.conf',
    `cp-2/tidy: mode ${KUBELET_CONFIG}`,
    `cp-2/tidy: mode ${ETCD_DATA}`,
  ]);
  expect(changes.filter((action) => OPEN_MODES[action.split(' ')[2] ?? ''] === undefined)).toEqual([]);
});

it('keeps the pods of flannel and kube-proxy in such a cluster', () => {
  expect(actionsOf(olderCluster()).filter((action) => action.startsWith('cluster/network'))).toEqual([]);
  const { release } = inputFor(cluster, bareMachines(cluster));
  expect(flannelObjects(cluster.wide, release, featuresOfVersion(3)).at(-1)).toMatchObject({
    spec: {
      template: {
        spec: {
          initContainers: [{ name: 'install-cni-plugin' }, { name: 'install-cni' }],
          containers: [{ args: ['--ip-masq', '--kube-subnet-mgr', '--iface=$(HOST_IP)'] }],
        },
      },
    },
  });
});

it.each([
  [undefined, 12],
  ['{"networkPlugin":"flannel","kubelet":{},"defaults":2}', 3],
  ['{"networkPlugin":"flannel","kubelet":{},"defaults":3}', 3],
  ['{"networkPlugin":"flannel","kubelet":{},"defaults":4}', 4],
  ['{"networkPlugin":"flannel","kubelet":{},"defaults":5}', 5],
  ['{"networkPlugin":"flannel","kubelet":{},"defaults":99}', 12],
])('a cluster with encrypted Secrets and the record %s has the defaults %i', (record, defaults) => {
  const recorded = withCluster(runningSnapshot(cluster), ({ configMaps }) => ({
    configMaps: {
      ...configMaps,
      'kube-system/kubewright': record === undefined ? {} : { 'applied.json': foreign(record) },
    },
  }));
  expect(defaultsOfCluster(new DraftBoard(recorded))).toEqual(featuresOfVersion(defaults));
});

it('joins a control plane to such a cluster as the others have joined', () => {
  const joining = actionsOf(neverJoined(olderCluster(), cluster, 'cp-3'));
  expect(joining).toContain('cp-3/join: kubeadm-join ');
  expect(joining.filter((action) => action.includes(API_SERVER_DIR))).toEqual([]);
});

it('gives the newest defaults to each control plane of a new cluster, whenever it joins', () => {
  const of = (snapshot: Snapshot, name: string): readonly string[] =>
    actionsOf(snapshot).filter((action) => action.startsWith(`${name}/`) && isHardening(action));
  const first = of(bareMachines(cluster), 'cp-3').map((action) => action.replace(/\/(keys-and-data|init):/, '/join:'));
  expect(first).toEqual([
    'cp-3/prepare: file /etc/kubewright/api-server/audit-policy.yaml',
    'cp-3/prepare: file /etc/kubewright/api-server/admission.yaml',
    'cp-3/join: place-secret /etc/kubewright/api-server/encryption.json',
    'cp-3/join: mode /var/lib/kubelet/config.yaml',
    'cp-3/join: mode /var/lib/etcd',
  ]);
  expect(of(neverJoined(runningSnapshot(cluster), cluster, 'cp-3'), 'cp-3')).toEqual(first);
});

it.each([
  [11, { operator: 'Exists', effect: 'NoSchedule' }],
  [12, { operator: 'Exists' }],
])('gives flannel with the defaults %i the toleration %o', (version, toleration) => {
  const { release } = inputFor(cluster, bareMachines(cluster));
  const daemonSet = flannelObjects(cluster.wide, release, featuresOfVersion(version)).at(-1);
  expect(daemonSet).toHaveProperty('spec.template.spec.tolerations', [toleration]);
});
