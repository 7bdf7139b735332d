interface SearchedList {
  readonly path: string;
  /** Selectors that leave out what updates itself, and history. */
  readonly labels?: readonly string[];
  readonly fields?: readonly string[];
}

const ADMISSION = '/apis/admissionregistration.k8s.io/v1';

/** The kinds of Kubernetes into which people write addresses. */
export const BUILT_IN_LISTS: readonly SearchedList[] = [
  { path: '/api/v1/configmaps', labels: ['owner!=helm'] },
  { path: '/api/v1/secrets', fields: ['type!=helm.sh/release.v1'] },
  { path: '/apis/apps/v1/daemonsets' },
  { path: '/apis/apps/v1/deployments' },
  { path: '/apis/apps/v1/statefulsets' },
  { path: '/apis/apps/v1/replicasets', labels: ['!pod-template-hash'] },
  { path: '/api/v1/replicationcontrollers' },
  { path: '/api/v1/podtemplates' },
  { path: '/apis/batch/v1/cronjobs' },
  { path: '/apis/batch/v1/jobs' },
  {
    path: '/api/v1/pods',
    labels: ['!pod-template-hash', '!controller-revision-hash'],
    fields: ['status.phase!=Succeeded', 'status.phase!=Failed'],
  },
  { path: '/api/v1/services' },
  // Kubernetes mirrors handwritten Endpoints into slices.
  {
    path: '/apis/discovery.k8s.io/v1/endpointslices',
    labels: [
      'endpointslice.kubernetes.io/managed-by!=endpointslice-controller.k8s.io',
      'app.kubernetes.io/managed-by!=prometheus-operator',
    ],
  },
  { path: '/apis/networking.k8s.io/v1/ingresses' },
  { path: '/apis/networking.k8s.io/v1/networkpolicies' },
  { path: '/api/v1/persistentvolumes' },
  { path: '/apis/storage.k8s.io/v1/storageclasses' },
  { path: '/api/v1/namespaces' },
  { path: `${ADMISSION}/validatingwebhookconfigurations` },
  { path: `${ADMISSION}/mutatingwebhookconfigurations` },
];

export const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/** Calico marks the HostEndpoints that it keeps for each node. */
export const OWN_HOST_ENDPOINTS = 'projectcalico.org/created-by!=calico-kube-controllers';

/** Patterns for the paths of custom resources that a program keeps for each node or pod, and of reports. */
export const SKIPPED_CUSTOM_LISTS: readonly string[] = [
  '/cilium.io/.*/cilium(nodes|endpoints|endpointslices|identities)$',
  'projectcalico.org/.*/(blockaffinities|ipamblocks|ipamhandles|caliconodestatuses)$',
  '/kubeovn.io/.*/ips$',
  '/crd.antrea.io/.*/antrea(agent|controller)infos$',
  '/(wgpolicyk8s.io|reports.kyverno.io|aquasecurity.github.io)/.*reports$',
];

/** Namespaces that hold only a network plugin. */
export const PLUGIN_NAMESPACES: readonly string[] = [
  'calico-system',
  'calico-apiserver',
  'tigera-operator',
  'cilium',
  'cilium-system',
  'kube-flannel',
];
