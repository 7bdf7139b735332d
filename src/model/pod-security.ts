import type { ClusterWide, PodSecurityStandard } from './cluster.ts';
import { FILE_FLAGS } from './control-plane-files.ts';
import type { Features } from './features.ts';

/**
 * The standard that kubewright's admission file enforces in namespaces without a level of their own.
 * Undefined if there is no such file. An API server reads only one, so that of the user comes before the default.
 */
export function podSecurityOf(
  { podSecurity, files = [], args }: Pick<ClusterWide, 'podSecurity' | 'files' | 'args'>,
  defaults: Features,
): PodSecurityStandard | undefined {
  if (podSecurity !== undefined) return podSecurity === 'privileged' ? undefined : podSecurity;
  const hasOwnFile =
    files.some(({ key }) => key === 'admission') ||
    args.apiServer.some(({ name }) => name === FILE_FLAGS.admission.flag);
  return defaults.has('pod-security') && !hasOwnFile ? 'baseline' : undefined;
}
