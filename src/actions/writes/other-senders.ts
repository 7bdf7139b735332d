// The writes that kubeadm, `kubectl drain` and the cluster's controllers send. No script of kubewright has these
// requests, so this file describes them.
import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import {
  applyOf,
  coreRef,
  entriesApply,
  entriesPatch,
  MANY,
  newPodOf,
  nodePatch,
  patchOf,
  replacementOf,
  workloadRef,
  type ApiWrite,
} from '../../facts/writes/api-write.ts';
import { isWorkload, refOf, type ApiObject } from '../../model/api-object.ts';
import type { ScriptWrite } from '../effects.ts';
import { evictedPods, type Eviction } from '../kinds/evict-shell.ts';
import { sentBy } from './script-writes.ts';

const rough = (write: ApiWrite): ApiWrite => ({ ...write, isRough: true });

/** The next pod of each workload. `waiverOf` gives the value of `--allow` with which the run goes on without it. */
export const newPods = (workloads: readonly string[], waiverOf?: (workload: string) => string): ScriptWrite =>
  sentBy('controllers', () =>
    workloads.map((workload) => ({ ...newPodOf(workload), ...(waiverOf && { waiver: waiverOf(workload) }) })),
  );

/** The pods of the workloads that this write applies. */
export const podsOfApplied = ({ dryRuns }: ScriptWrite): ScriptWrite =>
  sentBy('controllers', (context) =>
    dryRuns(context).flatMap((write) => (isWorkload(write.object) ? [{ ...write, verb: 'start' as const }] : [])),
  );

export const API_SERVER_CAS = 'kube-system/extension-apiserver-authentication';

/** API servers and the controller manager publish their CAs. */
export const CA_PUBLICATION = sentBy('controllers', () => [
  rough(entriesPatch(API_SERVER_CAS)),
  rough({ ...entriesPatch(MANY), among: { fields: 'metadata.name=kube-root-ca.crt' } }),
]);

export const drainWrites = (eviction: Eviction): ScriptWrite =>
  sentBy('kubectl drain', ({ nodes, workloads = {} }) => {
    const { node, keepsSystemPods } = eviction;
    const cordon = nodePatch(node, { spec: { unschedulable: true } });
    // After an earlier drain, a webhook may have no pod until the plan uncordons this node.
    if (nodes[node]?.isCordoned === true && DRAINED_ANNOTATION in nodes[node].annotations) return [cordon];
    const among = { fields: `spec.nodeName=${node}`, labels: evictedPods(eviction) };
    // The run waits for CoreDNS, which the sample of its namespace may miss.
    const ofSystem = Object.entries(keepsSystemPods ? {} : workloads).flatMap(([name, { podNodes }]) =>
      name.includes('/Deployment/') && podNodes.includes(node) ? [replacementOf(name)] : [],
    );
    return [cordon, { verb: 'evict', object: coreRef('Pod', MANY), among }, ...ofSystem];
  });

export const joinWrites = (node: string): ScriptWrite =>
  sentBy('kubeadm', ({ nodes }) => [
    // The kubelet creates the Node, and controllers update it. Only a Node that exists can show an update.
    rough(applyOf({ apiVersion: 'v1', kind: 'Node', metadata: { name: node } })),
    ...Object.keys(nodes)
      .slice(0, 1)
      .map((other) => rough(nodePatch(other))),
    newPodOf(`/DaemonSet/${MANY}`),
  ]);

export const upgradeWrites = (node: string, isFirst: boolean): ScriptWrite =>
  sentBy('kubeadm', () => [
    nodePatch(node),
    ...(isFirst ? ['kube-system/kubeadm-config', 'kube-system/kubelet-config'].map((map) => entriesPatch(map)) : []),
  ]);

/** The phase `addon kube-proxy` creates or replaces both objects. */
export const KUBE_PROXY_PHASE = sentBy('kubeadm', () => {
  const { configMap, workload } = KUBEADM_ADDONS['kube-proxy'];
  return [rough(entriesApply(configMap)), entriesPatch(configMap), patchOf(workloadRef(workload))];
});

export const BOOTSTRAP_TOKEN_TYPE = 'bootstrap.kubernetes.io/token';

/** `kubeadm token create` draws the name and the token on the node. */
export const tokenWrites = (description: string): ScriptWrite =>
  sentBy('kubeadm', () => {
    const body = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace: 'kube-system', name: 'bootstrap-token-000000' },
      type: BOOTSTRAP_TOKEN_TYPE,
      stringData: { description, 'token-id': '000000' },
    };
    return [{ verb: 'create', object: refOf(body), body }];
  });

export const RBAC = 'rbac.authorization.k8s.io';
const [DNS_LABELS, DNS_ROLE] = [{ 'k8s-app': 'kube-dns' }, { name: 'system:coredns' }];
const COREDNS = { namespace: 'kube-system', name: 'coredns' };

/** The Service that `kubeadm init phase addon coredns` prints. `test/artifacts/coredns.test.ts` compares them. */
export const dnsService = (clusterIP: string | undefined): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: {
    namespace: 'kube-system',
    name: 'kube-dns',
    labels: { ...DNS_LABELS, 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
    annotations: { 'prometheus.io/port': '9153', 'prometheus.io/scrape': 'true' },
  },
  spec: {
    clusterIP,
    selector: DNS_LABELS,
    ports: [
      { name: 'dns', port: 53, protocol: 'UDP' },
      { name: 'dns-tcp', port: 53, protocol: 'TCP' },
      { name: 'metrics', port: 9153, protocol: 'TCP' },
    ],
  },
});

const DNS_ROLES: readonly ApiObject[] = [
  { apiVersion: `${RBAC}/v1`, kind: 'ClusterRole', metadata: DNS_ROLE },
  {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: DNS_ROLE,
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', ...DNS_ROLE },
  },
];

/** The other objects that the phase prints, with only the fields that the API server demands. */
export const ROUGH_DNS_OBJECTS: readonly ApiObject[] = [
  ...['ConfigMap', 'ServiceAccount'].map((kind) => ({ apiVersion: 'v1', kind, metadata: COREDNS })),
  ...DNS_ROLES,
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { ...COREDNS, labels: DNS_LABELS },
    spec: {
      selector: { matchLabels: DNS_LABELS },
      template: { metadata: { labels: DNS_LABELS }, spec: { containers: [{ name: 'coredns', image: 'coredns' }] } },
    },
  },
];

/** It writes only the roles that differ. */
export const DNS_ROLES_RECONCILED = sentBy('kubectl auth reconcile', () =>
  DNS_ROLES.map((role) => rough(patchOf(refOf(role)))),
);
