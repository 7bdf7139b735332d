export const PASSWORD = 'never-leaves-the-node';

const object = (apiVersion: string, kind: string, name: string, rest: object): object => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});

export const TARGET_DEFINITION = object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'targets.example.org', {
  spec: {
    group: 'example.org',
    scope: 'Namespaced',
    names: { plural: 'targets', kind: 'Target' },
    versions: ['v1alpha1', 'v1'].map((name) => ({
      name,
      served: name === 'v1',
      storage: name === 'v1',
      schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
    })),
  },
});

/** The variables that Cilium's chart writes for Kubespray's `k8sServiceHost`. It selects no node, so nothing starts. */
function cilium(address: string): object {
  const env = [
    { name: 'KUBERNETES_SERVICE_HOST', value: address },
    { name: 'KUBERNETES_SERVICE_PORT', value: '6443' },
  ];
  const labels = { 'k8s-app': 'cilium' };
  const spec = { nodeSelector: { absent: 'label' }, containers: [{ name: 'cilium-agent', image: 'none', env }] };
  return object('apps/v1', 'DaemonSet', 'cilium', {
    metadata: { name: 'cilium', namespace: 'kube-system' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

/** The objects of `ADDRESS_USERS`, and two that a search must leave out. They need `TARGET_DEFINITION`. */
export function addressUsers(address: string): readonly object[] {
  const pod = { restartPolicy: 'Never', containers: [{ name: 'copy', image: 'none', args: [`--from=${address}`] }] };
  return [
    cilium(address),
    object('v1', 'ConfigMap', 'scrape', { data: { 'jobs.json': JSON.stringify({ targets: [`${address}:2381`] }) } }),
    object('v1', 'Secret', 'login', { stringData: { url: `https://ci:${PASSWORD}@${address}:6443` } }),
    object('batch/v1', 'CronJob', 'copy', {
      spec: { schedule: '@daily', suspend: true, jobTemplate: { spec: { template: { spec: pod } } } },
    }),
    object('v1', 'PersistentVolume', 'share', {
      spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteMany'], nfs: { server: address, path: '/srv' } },
    }),
    object('example.org/v1', 'Target', 'etcd', { spec: { hosts: [address] } }),
    object('v1', 'Secret', 'neighbour', { stringData: { url: `https://${address}0` } }),
    object('v1', 'Secret', 'revision', { type: 'helm.sh/release.v1', stringData: { release: address } }),
  ];
}

/** Sorted. */
export const ADDRESS_USERS = [
  'ConfigMap default/scrape',
  'CronJob default/copy',
  'DaemonSet kube-system/cilium',
  'PersistentVolume share',
  'Secret default/login',
  'Target default/etcd',
];
