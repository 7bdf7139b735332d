import type { Flaw, Flaws } from '../../facts/damage/flaws.ts';
import { KUBEADM_FILES } from '../../facts/damage/kubeadm-files.ts';
import { manifestPath, STATIC_PODS, type StaticPod } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { printFileHealth } from '../../facts/testing/damage-answers.ts';
import { UNIT_PATH } from '../../planners/files/runtime.ts';
import { JOIN_MARK } from '../../shell/remote-paths.ts';
import { damageIn, podWorks, type SimFault } from '../repair-effects.ts';
import type { SimMachine } from '../sim-machine.ts';
import type { SimWorld } from '../sim-world.ts';

export type Sections = Readonly<Record<string, string>>;

/** Where a simulated administrator keeps a manifest, or the data folder of a unit. */
export const asidePath = (component: string): string => `/root/${component}`;

const UNITS = Object.values(NODE_SERVICES);
const CONFIG = '/etc/containerd/config.toml';

export function fileHealthOf(world: SimWorld, machine: SimMachine): string {
  const files = damageIn.get(world)?.healthy.get(machine.name)?.files;
  if (files === undefined) return '';
  const lost = (paths: readonly string[]): Flaws =>
    Object.fromEntries(
      paths.flatMap((path): readonly (readonly [string, Flaw])[] => {
        const now = machine.file(path);
        if ((files[path]?.type ?? 'absent') === 'absent') return [];
        if (now.type === 'absent') return [[path, 'missing']];
        return now.type === 'file' && now.sizeBytes === 0 ? [[path, 'empty']] : [];
      }),
    );
  const own = Object.keys(files).filter((path) => path.includes('/bin/') || path === CONFIG || path === UNIT_PATH);
  return printFileHealth({
    flaws: lost(KUBEADM_FILES.map(({ path }) => path)),
    ownFlaws: lost(own),
    written: Object.values(files).flatMap((file) => /[\da-f]{12}/.exec(JSON.stringify(file))?.[0] ?? []),
    marks: machine.has(JOIN_MARK) ? ['installed', 'join'] : ['installed'],
  });
}

/** A machine with a fault has a stopped kubelet, because only that takes simulated pods down. */
function stateOf(unit: string, machine: SimMachine, fault: SimFault | undefined): SimFault['state'] | 'works' {
  if (fault?.of === unit) return fault.state;
  if (unit === NODE_SERVICES.kubelet && machine.crashes('kubelet')) return 'ending';
  return machine.isRunning(unit) || (fault !== undefined && unit === NODE_SERVICES.kubelet) ? 'works' : 'refused';
}

const SYSTEMD = {
  works: 'active\nSubState=running',
  hung: 'active\nSubState=running',
  ending: 'activating\nSubState=auto-restart',
  refused: 'inactive\nSubState=dead',
};

function podLines(pod: StaticPod, world: SimWorld, machine: SimMachine): string {
  const fault = damageIn.get(world)?.faults.get(machine.name);
  if (podWorks(world, machine, pod)) return `works|${pod}\nage|${pod}|900`;
  const isFaulty = fault?.of === pod && fault.state === 'ending';
  if (isFaulty || machine.crashes(pod))
    return `container|${pod}|CONTAINER_EXITED|2|Error|1970-01-01T00:16:00Z|1970-01-01T00:16:01Z|${isFaulty ? fault.error : 'SIGSEGV'}`;
  const runs = machine.text(manifestPath(pod)) !== '' && machine.hasKubelet;
  return runs ? `age|${pod}|900\ncontainer|${pod}|CONTAINER_RUNNING|0||1970-01-01T00:01:40Z||` : '';
}

/** What the script of an inspection prints on this machine. */
export function inspectionOf(world: SimWorld, machine: SimMachine): Sections {
  const damage = damageIn.get(world);
  const fault = damage?.faults.get(machine.name);
  const units = UNITS.map((unit) => ({ unit, state: stateOf(unit, machine, fault) }));
  const config = damage?.healthy.get(machine.name)?.files[CONFIG];
  const lines = [
    ...units.flatMap(({ unit, state }) => [
      state === 'works' && `works|${unit}`,
      (state === 'works' || state === 'hung') && `age|${unit}|900`,
      fault?.of === unit && `${state === 'refused' ? 'refusal' : 'error'}|${unit}|${fault.error ?? ''}`,
      machine.has(asidePath(unit)) && `gone|${unit}`,
    ]),
    ...STATIC_PODS.map((pod) => podLines(pod, world, machine)),
    config?.type === 'file' && config.text !== machine.text(CONFIG) && `own|${CONFIG}|changed`,
    'now|1000',
  ];
  const moved = STATIC_PODS.filter((pod) => machine.has(asidePath(pod)));
  return {
    node: lines.filter(Boolean).join('\n'),
    services: units
      .map(({ unit, state }) => `Id=${unit}\nLoadState=loaded\nActiveState=${SYSTEMD[state]}`)
      .join('\n\n'),
    moved: moved.map((pod) => `${pod}|${asidePath(pod)}`).join('\n'),
    written: fault?.curedBy === 'manifest' ? '900\n900' : '100\n900',
    snapshots: '/var/lib/kubewright/snapshots/etcd-one.db 9 500',
  };
}
