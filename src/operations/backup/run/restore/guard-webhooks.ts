import type { EtcdEntry } from '../../../../actions/kinds/etcd-restored.ts';
import { RESTORE_GATE, RESTORE_KEY } from '../../../../facts/restore-gate.ts';
import { UNINITIALIZED_TAINT } from '../../../../model/cloud-provider.ts';
import { sha256 } from '../../../../util/sha256.ts';
import { OBJECT_MARK, type BackupObjects } from './backup-objects.ts';
import { webhooksIn, withCondition, type BackupWebhook } from './backup-webhooks.ts';

/** How a restored cluster starts although its webhooks have no pods. `webhooks-back` undoes it. */
export interface WebhookGuard {
  /** The webhooks with a matchCondition that lets the cluster start, and the gate that holds the pods of users. */
  readonly entries: readonly EtcdEntry[];
  /** Names of the webhooks that must answer before the restore ends. */
  readonly awaited: readonly string[];
}

type Saved = Pick<BackupObjects, 'webhookConfigurations' | 'serviceSelectors' | 'network'> & {
  /** No node takes other pods before the user's cloud controller runs. */
  readonly hasCloudController?: boolean;
};

/** Undefined if the backup has no webhook. `time`: when the backup was made. */
export function guardWebhooks(saved: Saved, time: string): WebhookGuard | undefined {
  const configurations = (saved.webhookConfigurations ?? []).filter((each) => webhooksIn(each).length > 0);
  if (configurations.length === 0) return undefined;
  const awaited = configurations.flatMap(webhooksIn).filter((each) => each.seesNewPods || each.blocksCore);
  const systemPod = isSystemPod(saved, awaited);
  const condition = `!(${IS_NEW_POD} ? ${systemPod} : ${isSystemWrite(saved, awaited)})`;
  const edited = configurations.map((each) =>
    entryOf(`${each.kind}/${each.name}`, Buffer.concat([OBJECT_MARK, withCondition(each, condition)])),
  );
  return {
    entries: [...edited, ...gateEntries(awaited, systemPod, time)],
    awaited: [...new Set(awaited.map(({ name }) => name))],
  };
}

const entryOf = (path: string, value: Buffer): EtcdEntry => ({
  key: `/registry/${path}`,
  base64: value.toString('base64'),
});

// Expressions in CEL. A request lacks its empty fields.
const IS_NEW_POD =
  "request.operation == 'CREATE' && request.resource.group == '' && request.resource.resource == 'pods' && " +
  '!has(request.subResource)';
const USER = 'request.userInfo.username';
const isInGroup = (...groups: readonly string[]): string =>
  `request.userInfo.groups.exists(group, group in ${JSON.stringify(groups)})`;
const isInNamespace = (names: readonly string[]): string =>
  `request.namespace in ${JSON.stringify([...new Set(names)])}`;
const anyOf = (...parts: readonly string[]): string => `(${parts.join(' || ')})`;
const allOf = (...parts: readonly string[]): string => `(${parts.join(' && ')})`;

const agentsOf = ({ network }: Saved): readonly (readonly string[])[] =>
  (network?.agents ?? []).map(({ workload }) => workload.split('/'));
const systemNamespaces = (saved: Saved): readonly string[] => [
  'kube-system',
  ...agentsOf(saved).map(([namespace = '']) => namespace),
];

/**
 * Mirror pods, and the pods without which no webhook for pods can answer. Anybody can copy labels, so these count only
 * if a controller of Kubernetes creates the pod.
 */
function isSystemPod(saved: Saved, awaited: readonly BackupWebhook[]): string {
  const critical = allOf(
    isInNamespace(systemNamespaces(saved)),
    "object.spec.?priorityClassName.orValue('') in ['system-node-critical', 'system-cluster-critical']",
  );
  const agents = agentsOf(saved).map(([namespace = '', , name]) =>
    allOf(isInNamespace([namespace]), `object.metadata.?generateName.orValue('') == ${JSON.stringify(`${name}-`)}`),
  );
  const backends = awaited.flatMap(({ seesNewPods, service }) => {
    if (!seesNewPods || service === undefined) return [];
    const labels = Object.entries(saved.serviceSelectors?.get(`${service.namespace}/${service.name}`) ?? {}).map(
      ([key, value]) => `object.metadata.?labels[?${JSON.stringify(key)}] == optional.of(${JSON.stringify(value)})`,
    );
    return labels.length === 0 ? [] : [allOf(isInNamespace([service.namespace]), ...labels)];
  });
  const ofCloud = `object.spec.?tolerations.orValue([]).exists(each, each.?key.orValue('') == '${UNINITIALIZED_TAINT}')`;
  const controllers = ['replicaset-controller', 'daemon-set-controller', 'statefulset-controller'];
  const accounts = controllers.map((name) => `system:serviceaccount:kube-system:${name}`);
  const ofControllers = allOf(
    `${USER} in ${JSON.stringify(accounts)}`,
    anyOf(critical, ...(saved.hasCloudController === true ? [ofCloud] : []), ...agents, ...new Set(backends)),
  );
  return anyOf(isInGroup('system:nodes'), ofControllers);
}

/** What Kubernetes, kubeadm, the network plugin and the backends write, outside the namespaces of users. */
function isSystemWrite(saved: Saved, awaited: readonly BackupWebhook[]): string {
  const namespaces = [
    ...new Set([...systemNamespaces(saved), ...awaited.flatMap((each) => each.service?.namespace ?? [])]),
  ];
  const accounts = namespaces.map((namespace) => `system:serviceaccounts:${namespace}`);
  const isSystemUser = anyOf(
    `${USER} in ['system:kube-controller-manager', 'system:kube-scheduler']`,
    isInGroup('system:masters', 'kubeadm:cluster-admins', 'system:bootstrappers', ...accounts),
  );
  const isSystemPlace = anyOf(
    '!has(request.namespace)',
    isInNamespace([...namespaces, 'kube-public', 'kube-node-lease']),
  );
  return anyOf(`${USER} == 'system:apiserver'`, isInGroup('system:nodes'), allOf(isSystemUser, isSystemPlace));
}

/**
 * One policy that rejects pods, and for each webhook a binding with its selectors. A pod thus waits only for its own
 * webhooks, and backends that need other pods start in their natural order. The API server also reads JSON from etcd.
 */
function gateEntries(awaited: readonly BackupWebhook[], systemPod: string, time: string): readonly EtcdEntry[] {
  const stored = (kind: string, path: string, metadata: object, spec: object): EtcdEntry => {
    const uid = sha256(`${time}${path}`).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
    const own = {
      name: path.split('/')[1],
      uid,
      generation: 1,
      creationTimestamp: new Date(time).toISOString(),
      ...metadata,
    };
    const object = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: own, spec };
    return entryOf(path, Buffer.from(JSON.stringify(object)));
  };
  const bindingOf = ({ seesNewPods }: BackupWebhook, index: number): string =>
    seesNewPods ? `${RESTORE_GATE}-${index}` : '';
  const bindings = awaited.flatMap((webhook, index) => {
    if (!webhook.seesNewPods) return [];
    const path = `validatingadmissionpolicybindings/${bindingOf(webhook, index)}`;
    const spec = { policyName: RESTORE_GATE, validationActions: ['Deny'], matchResources: webhook.selectors };
    return [stored('ValidatingAdmissionPolicyBinding', path, { labels: { [RESTORE_KEY]: 'gate' } }, spec)];
  });
  const lines = awaited.map((each, index) => `${each.configuration}|${each.name}|${bindingOf(each, index)}\n`);
  const newPods = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] };
  const message =
    'new pods wait for their webhooks until kubewright restore has ended. If it has stopped, run it again';
  const policy = stored(
    'ValidatingAdmissionPolicy',
    `validatingadmissionpolicies/${RESTORE_GATE}`,
    { annotations: { [RESTORE_KEY]: lines.join('') } },
    {
      failurePolicy: 'Fail',
      matchConstraints: { resourceRules: [newPods] },
      validations: [{ expression: systemPod, message, reason: 'Forbidden' }],
    },
  );
  return [policy, ...bindings];
}
