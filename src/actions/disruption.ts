import { CONTROL_PLANE_COMPONENTS } from '../facts/kubernetes-paths.ts';

/**
 * How an action disturbs a control plane. A program: it restarts or does not answer for a while. `runtime`: the
 * container runtime restarts or gets other libraries, which containers usually survive.
 * `membership`: a control plane joins or leaves.
 */
export type Disruption = (typeof CONTROL_PLANE_COMPONENTS)[number] | 'runtime' | 'membership';

/** The disruptions by a restart of these programs. Other programs than those of a control plane cause none. */
export function restartOf(...programs: readonly string[]): readonly Disruption[] {
  return CONTROL_PLANE_COMPONENTS.filter((component) => programs.includes(component));
}
