import type { ClusterWide } from '../../model/cluster.ts';
import type { Features } from '../../model/features.ts';
import { ADMISSION_CONFIG, AUDIT_POLICY } from '../../shell/remote-paths.ts';
import { auditPolicy } from '../documents/audit-policy.ts';
import { admissionConfiguration } from '../documents/pod-security.ts';
import { nodeText } from '../documents/shared-text.ts';
import type { NodeFile } from '../documents/patches.ts';

/** Files that the flags of API servers name. They are the same on every control plane. */
export function apiServerFiles(
  { podSecurity }: Pick<ClusterWide, 'podSecurity'>,
  defaults: Features,
): readonly NodeFile[] {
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
