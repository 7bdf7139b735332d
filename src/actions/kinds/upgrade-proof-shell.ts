import type { CONTROL_PLANE_COMPONENTS } from '../../facts/kubernetes-paths.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { askComponent, healthShell, type ComponentHealth } from './component-running.ts';

/** A static pod of a control plane after the upgrade. */
export interface UpgradedPod {
  readonly name: (typeof CONTROL_PLANE_COMPONENTS)[number];
  readonly image: string;
  readonly health: ComponentHealth;
}

/** A new API server reads all objects before it is ready. */
export const READY_SECONDS = 180;
/** A component that has ended this often does not start. */
const MOST_ENDS = 3;

/** Shell that chooses the component for `kw_crashes`. */
export const watchShell = ({ name, image }: UpgradedPod): string => `failed=${name} image=${quote(image)}`;

/** Shell that succeeds if the component is ready. An API server must also have this version. */
export function readyShell({ name, health }: UpgradedPod, version: string): string {
  const isNew =
    `${askComponent({ server: health.server, path: '/version' })} 2>/dev/null | ` +
    `grep -F gitVersion | grep -qF ${quote(`"${version}"`)}`;
  return [healthShell(health), ...(name === 'kube-apiserver' ? [isNew] : [])].join(' && ');
}

/**
 * - `kw_crashes`: whether the component ends again and again with its new image. It counts only ends since this shell
 *   began, because the kubelet's own count includes reboots and earlier runs.
 *   It collects them in a file, because the kubelet keeps only the last container.
 * - `kw_works`: proves that the components work, and that the process of the API server has the new version.
 *   An annotation or a manifest would not show it.
 *
 * `$failed` is the component that does not work.
 */
export function proofShell({
  version,
  pods,
}: {
  readonly version: string;
  readonly pods: readonly UpgradedPod[];
}): string {
  return [
    'kw_ended() { crictl ps -a -q --state Exited "$@" 2> /dev/null || :; }',
    'kw_ended > "$KW_IN/ended"',
    'kw_crashes() {',
    '  kw_ended --name "^$failed\\$" --image "$image" >> "$KW_IN/ended-$failed"',
    `  [ "$(sort -u "$KW_IN/ended-$failed" | grep -vxFf "$KW_IN/ended" | wc -l)" -ge ${MOST_ENDS} ]`,
    '}',
    `kw_settles() { end=$(($(date +%s) + ${limit(READY_SECONDS)})); until is_ready; do ` +
      'if [ "$(date +%s)" -ge "$end" ] || kw_crashes; then return 1; fi; sleep 1; done; }',
    'kw_works() {',
    ...pods.map((pod) => `  ${watchShell(pod)}; is_ready() { ${readyShell(pod, version)}; }; kw_settles || return 1`),
    '  return 0',
    '}',
  ].join('\n');
}
