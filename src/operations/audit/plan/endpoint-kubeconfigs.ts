import type { Action } from '../../../actions/action.ts';
import type { KubeconfigReader } from '../../../actions/kinds/kubeconfig-server.ts';
import type { Planned } from '../../../plan/plan.ts';
import { answersAt } from '../../../facts/machine/addresses.ts';
import { usedKubeconfigs, type UsedKubeconfig } from '../rules/evidence/kubeconfigs-of-machines.ts';
import { valueOf } from '../../../facts/machine/components.ts';
import { componentOn, isNode, type Machine } from '../rules/evidence/machine.ts';
import {
  isPlanned,
  after,
  type SomeStep,
  type StepsByNode,
  type StepHandle,
} from '../../../planners/board/step-handle.ts';
import { goal } from '../../../planners/board/step-types.ts';
import type { EndpointTarget } from './endpoint-target.ts';
import { hostIdOfMachine, ownServerOf, repairsOf, type RepairPlanning } from './repair-planning.ts';

/** The steps after which the endpoint works. */
interface EndpointSteps {
  readonly certificates: readonly SomeStep[];
  readonly proxies: StepsByNode;
  readonly proofs: StepsByNode;
}

const KUBELET = 'kubelet.service';

/**
 * Drafts other servers for kubeconfigs that depend on one other machine. The programs of a control plane use the API
 * server on their own machine, as with kubeadm. All others use the endpoint.
 */
export function planKubeconfigs(
  planning: RepairPlanning,
  target: EndpointTarget,
  steps: EndpointSteps,
): readonly StepHandle[] {
  const wanted = repairsOf(planning, 'stable-endpoint').flatMap(({ nodes }) => nodes);
  const files = usedKubeconfigs(planning.view);
  const planned: StepHandle[] = [];
  for (const machine of planning.view.machines) {
    const here = files
      .filter(
        (file) =>
          file.machine.name === machine.name &&
          wanted.some(({ node, where }) => node === machine.name && where === whereOf(file)),
      )
      .filter((file) => !leftToHand(planning, file, target, steps));
    const ofPrograms = here.filter(({ use }) => use !== 'people');
    // Kubeconfigs of people may have credentials that ended long ago.
    // They are changed too, but a failure there blocks nothing else.
    planFiles(planning, machine, {
      id: `${machine.name}/people-kubeconfigs`,
      files: here.filter(({ use }) => use === 'people'),
      target,
      steps,
    });
    if (ofPrograms.length === 0) continue;
    planned.push(planFiles(planning, machine, { id: `${machine.name}/kubeconfigs`, files: ofPrograms, target, steps }));
  }
  return planned;
}

const whereOf = ({ path, view }: UsedKubeconfig): string => `${path}:${view.line}`;

/**
 * Whether a person must change a file, because no other server in it would help, or because its machine gets no proxy.
 */
function leftToHand(
  planning: RepairPlanning,
  file: UsedKubeconfig,
  target: EndpointTarget,
  { proxies }: EndpointSteps,
): boolean {
  const { machine, path, view } = file;
  const to = serverOf(file, target);
  const isServed = isNode(machine) || !target.isOurs || leadsBeside(file);
  // If this plan sets up a proxy, that proxy serves the name on the machine itself.
  const staysAsItIs = view.server === to && !isPlanned(proxies.get(machine.name));
  if (isServed && view.server !== to) return false;
  if (!isServed || staysAsItIs) {
    const why = isServed
      ? `${path} on ${machine.name} correctly uses ${to}, but that name means only one control plane there. Make ${to} lead to every API server`
      : `${machine.name} is not a node, so kubewright sets up no proxy there. In ${path}, use an address that leads to every API server`;
    const codes = repairsOf(planning, 'stable-endpoint').flatMap(({ code, nodes }) =>
      nodes.some(({ node, where }) => node === machine.name && where === whereOf(file)) ? [code] : [],
    );
    planning.byHand.push(...codes.map((code) => ({ code, steps: [why] })));
  }
  return true;
}

function serverOf(file: UsedKubeconfig, { server }: EndpointTarget): string {
  return leadsBeside(file) ? ownServerOf(file.machine) : server;
}

interface PlannedFiles {
  readonly id: string;
  readonly files: readonly UsedKubeconfig[];
  readonly target: EndpointTarget;
  readonly steps: EndpointSteps;
}

function planFiles(
  { board }: RepairPlanning,
  machine: Machine,
  { id, files, target, steps }: PlannedFiles,
): StepHandle {
  const isOfPeople = files.every(({ use }) => use === 'people');
  return board.add({
    id,
    title: isOfPeople ? 'point the kubeconfigs of users to the endpoint' : 'point kubeconfigs to the endpoint',
    on: { hostId: hostIdOfMachine(machine) },
    needs: after(...steps.certificates, files.every(leadsBeside) ? undefined : steps.proofs.get(machine.name)),
    actions: files.map((file) => actionOf(file, target)),
  });
}

/** Whether the file should use the API server on its own machine. */
function leadsBeside({ machine, use }: UsedKubeconfig): boolean {
  return machine.isControlPlane && use !== 'people';
}

function actionOf(file: UsedKubeconfig, target: EndpointTarget): Planned<Action> {
  const { machine, path, use } = file;
  const reader = readerOf(machine, path, use);
  return goal({
    kind: 'kubeconfig-server',
    path,
    from: file.view.server,
    to: serverOf(file, target),
    ...(reader !== undefined && { reader }),
  });
}

const HEALTHZ_PORT = '10248';

/** The health address of a machine's kubelet, from the configuration that it really reads. Port 0 turns it off. */
function healthzOf({ facts }: Machine): string {
  const fields = facts?.kubeletConfig.state === 'known' ? facts.kubeletConfig.value.fields : {};
  const port = fields['healthzPort']?.text || HEALTHZ_PORT;
  return port === '0' ? '' : `${answersAt(fields['healthzBindAddress']?.text)}:${port}`;
}

function readerOf(machine: Machine, path: string, use: UsedKubeconfig['use']): KubeconfigReader | undefined {
  if (use === 'kubelet')
    return { unit: componentOn(machine, 'kubelet')?.process?.unit || KUBELET, healthz: healthzOf(machine) };
  const program = (['kube-controller-manager', 'kube-scheduler'] as const).find(
    (name) => valueOf(componentOn(machine, name), 'kubeconfig') === path,
  );
  return use === 'controller' && program !== undefined ? { program } : undefined;
}
