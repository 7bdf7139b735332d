/** Objects as the API lists them, with the fields that the judgement reads. */

interface Parts {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
}

export const HOSTNAME = 'kubernetes.io/hostname';

export function nodeJson(name: string, { metadata, spec = {}, status }: Parts = {}, labels: object = {}): object {
  const capacity = { cpu: '2', memory: '4Gi', 'ephemeral-storage': '100Gi', pods: '110' };
  return {
    metadata: { name, labels: { [HOSTNAME]: name, ...labels }, ...metadata },
    spec,
    status: { capacity, allocatable: { ...capacity, memory: '3996Mi' }, ...status },
  };
}

export const ownedBy = (kind: string, name: string, apiVersion = 'apps/v1'): object => ({
  ownerReferences: [{ apiVersion, kind, name, controller: true }],
});
export const requesting = (requests: object): object => ({ containers: [{ resources: { requests } }] });
export const claiming = (claimName: string): object => ({
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
});
export const avoiding = (app: string): object => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: { matchLabels: { app } }, topologyKey: HOSTNAME },
      ],
    },
  },
});
export const following = (app: string, topologyKey = HOSTNAME, more: object = {}): object => ({
  affinity: {
    podAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: { matchLabels: { app } }, topologyKey, ...more },
      ],
    },
  },
});
export const spreading = (app: string, more: object = {}): object => ({
  topologySpreadConstraints: [
    {
      labelSelector: { matchLabels: { app } },
      topologyKey: HOSTNAME,
      maxSkew: 1,
      whenUnsatisfiable: 'DoNotSchedule',
      ...more,
    },
  ],
});

/** A ready pod of a ReplicaSet in the namespace `shop`. Its label `app` is its name without the last part. */
export function podJson(name: string, nodeName: string, { metadata, spec, status }: Parts = {}): object {
  const app = name.replace(/-[^-]*$/, '');
  return {
    metadata: {
      name,
      namespace: 'shop',
      labels: { app },
      creationTimestamp: '2026-01-01T00:00:00Z',
      ...ownedBy('ReplicaSet', app),
      ...metadata,
    },
    spec: { nodeName, containers: [{}], ...spec },
    status: { phase: 'Running', qosClass: 'Burstable', conditions: [{ type: 'Ready', status: 'True' }], ...status },
  };
}

/** A budget for the pods of an app, with the status that its controller gives it. */
export function budgetJson(
  app: string,
  [desiredHealthy, currentHealthy, expectedPods = currentHealthy]: readonly [number, number, number?],
  spec: object = {},
): object {
  const status = {
    desiredHealthy,
    currentHealthy,
    expectedPods,
    disruptionsAllowed: Math.max(0, currentHealthy - desiredHealthy),
  };
  return { metadata: { name: app, namespace: 'shop' }, spec: { selector: { matchLabels: { app } }, ...spec }, status };
}

export const pinnedTo = (key: string, ...values: readonly string[]): object => ({
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
});

/** A volume with a claim of the same name. */
export const volumeJson = (name: string, spec: object): object => ({
  metadata: { name },
  spec: { claimRef: { namespace: 'shop', name }, ...spec },
});

export const localVolumeJson = (name: string, node: string): object =>
  volumeJson(name, { local: { path: `/srv/${name}` }, ...pinnedTo(HOSTNAME, node) });

/** A webhook with the service `shop/guard`, which selects the pods of the app `guard`. */
export const guardedBy = (resources: readonly string[], more: object = {}) => ({
  services: [{ metadata: { namespace: 'shop', name: 'guard' }, spec: { selector: { app: 'guard' } } }],
  validating: [
    {
      metadata: { name: 'guard' },
      webhooks: [
        {
          name: 'guard.example.com',
          failurePolicy: 'Fail',
          clientConfig: { service: { namespace: 'shop', name: 'guard' } },
          rules: [{ apiGroups: [''], operations: ['CREATE', 'UPDATE'], resources }],
          ...more,
        },
      ],
    },
  ],
});
