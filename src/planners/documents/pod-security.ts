import { PROBE_NAMESPACE } from '../../facts/pod-view/probe-manifest.ts';
import type { PodSecurityStandard } from '../../model/cluster.ts';

/**
 * Pods in these namespaces need access that the standards forbid: the network, directories and devices of their node.
 */
const CLUSTER_NAMESPACES = ['kube-system', 'kube-flannel', PROBE_NAMESPACE];

/**
 * Configuration of the admission plugins of each API server. Labels for Pod Security on a namespace take precedence.
 */
export function admissionConfiguration(standard: PodSecurityStandard): object {
  return {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [
      {
        name: 'PodSecurity',
        configuration: {
          apiVersion: 'pod-security.admission.config.k8s.io/v1',
          kind: 'PodSecurityConfiguration',
          defaults: {
            enforce: standard,
            'enforce-version': 'latest',
            audit: standard,
            'audit-version': 'latest',
            warn: standard,
            'warn-version': 'latest',
          },
          exemptions: { usernames: [], runtimeClasses: [], namespaces: CLUSTER_NAMESPACES },
        },
      },
    ],
  };
}
