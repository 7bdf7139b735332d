/** Any user except root works, because these pods need no files of their own. */
const NOBODY = 65_534;

/** For each pod with which kubewright tests a cluster. It meets the restricted Pod Security Standard. */
export const OWN_POD = {
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: {
    runAsNonRoot: true,
    runAsUser: NOBODY,
    runAsGroup: NOBODY,
    seccompProfile: { type: 'RuntimeDefault' },
  },
} as const;

export const OWN_CONTAINER = {
  imagePullPolicy: 'IfNotPresent',
  resources: {
    // Other pods may have requested all that a node has, as after a drain. Without the 0, the limits would count as
    // requests, and the kubelet would end other pods to make room for a static one.
    requests: { cpu: '0', memory: '0' },
    // Policies ask for limits. A part of a CPU would multiply the time that a slow node needs for the start.
    limits: { cpu: '1', memory: '128Mi' },
  },
  securityContext: {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  },
} as const;
