import { CONTROL_PLANE_COMPONENTS, KUBELET_CONFIG, KUBELET_FLAGS } from '../facts/kubernetes-paths.ts';
import type { ProcessFact } from '../facts/machine/machine-facts.ts';

interface Machine {
  readonly isUp: boolean;
  readonly hasKubelet: boolean;
  text(path: string): string;
  command(component: (typeof CONTROL_PLANE_COMPONENTS)[number]): readonly string[];
}

/** The kubelet of a simulated machine, and its static pods. */
export function processesOf(machine: Machine, startTicks: number): readonly ProcessFact[] {
  if (!machine.isUp || !machine.hasKubelet) return [];
  const flags = /"(.*)"/.exec(machine.text(KUBELET_FLAGS))?.[1]?.split(' ') ?? [];
  const kubelet = ['/usr/local/bin/kubelet', `--config=${KUBELET_CONFIG}`, ...flags];
  const pods = CONTROL_PLANE_COMPONENTS.map((name) => machine.command(name)).filter(({ length }) => length > 0);
  return [kubelet, ...pods].map((args, index) => ({
    name: args[0]?.split('/').at(-1) ?? '',
    pid: 1000 + index,
    startTicks,
    args,
  }));
}
