import { PROBE_NAMESPACE } from '../../facts/pod-view/probe-manifest.ts';
import type { ClusterWide, PodSecurityStandard } from '../../model/cluster.ts';
import type { Features } from '../../model/features.ts';
import { podSecurityOf } from '../../model/pod-security.ts';
import { ADMISSION_CONFIG, AUDIT_POLICY } from '../../shell/remote-paths.ts';
import { auditPolicy } from '../documents/audit-policy.ts';
import type { NodeFile } from '../documents/patches.ts';
import { nodeText } from '../documents/shared-text.ts';

/** Files that the flags of API servers name. They are the same on every control plane. */
export function apiServerFiles(
  wide: Pick<ClusterWide, 'podSecurity' | 'files' | 'args'>,
  defaults: Features,
): readonly NodeFile[] {
  const podSecurity = podSecurityOf(wide, defaults);
  const file = (path: string, document: object): NodeFile => ({
    path,
    mode: '600',
    text: `# Written by kubewright.\n${nodeText(document)}`,
  });
  return [
    ...(defaults.has('audit-log') ? [file(AUDIT_POLICY, auditPolicy)] : []),
    ...(podSecurity === undefined ? [] : [file(ADMISSION_CONFIG, admissionConfiguration(podSecurity))]),
  ];
}

/**
 * Pods in these namespaces need access that the standards forbid: the network, directories and devices of their node.
 */
export const CLUSTER_NAMESPACES = ['kube-system', 'kube-flannel', PROBE_NAMESPACE];

/**
 * Configuration of the admission plugins of each API server. Labels for Pod Security on a namespace take precedence.
 */
function admissionConfiguration(standard: PodSecurityStandard): object {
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
