import type { Action } from '../../actions/action.ts';
import { serverAt } from '../../facts/audit/addresses.ts';
import { holdsCredential } from '../../facts/audit/credentials.ts';
import { clusterKey, fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { parseReported } from '../../model/reported.ts';
import type { Need, Planned } from '../../plan/plan.ts';
import { volumesOfApiServer } from '../documents/default-flags.ts';
import type { DraftBoard } from '../draft-board.ts';
import { probeHost } from '../files/patches.ts';
import { planProof } from '../join.ts';
import type { Scene } from '../scene.ts';
import { joinStateOf, laneOfNode, peerURLOf } from '../scene.ts';
import { after, goal, means } from '../step-types.ts';
import type { Gate } from '../step-types.ts';
import { planServingCertificate } from './plan-serving-certificate.ts';
import { wantedCommand } from './static-pod-command.ts';
import { changedManifest, commandIn } from './static-pod-manifest.ts';

const GATE_DEADLINE_MS = 120_000;

/** Only a restart of etcd concerns the quorum. It also ends the API server next to it for a moment. Schedulers and controller managers elect another leader. */
const GATES: Readonly<Record<ControlPlaneComponent, readonly Gate['gate'][]>> = {
  etcd: ['etcd-spared', 'api-served-without'],
  apiServer: ['api-served-without'],
  controllerManager: [],
  scheduler: [],
};

const urlOf = ({ node }: NodeContext): string => `https://${node.address.openFor(node.name)}:${API_SERVER_PORT}`;

/**
 * Drafts the flags and the certificate names of running control planes, one after another. Each is proven before the next, and none follows one that failed. Only a component with
 * other flags restarts. Returns the planned steps in order.
 */
export function planComponents(scene: Scene, contexts: readonly NodeContext[], before: readonly Need[]): readonly string[] {
  const controlPlanes = contexts.filter(({ node }) => node.role === 'control-plane');
  const living = controlPlanes.filter((context) => joinStateOf(scene, context) === 'joined');
  scene.board.look(...controlPlaneComponents.map((component) => ({ probe: 'file', path: manifestPath(CONTROL_PLANE_PROGRAMS[component]), text: true }) as const));
  const planned: string[] = [];
  for (const context of controlPlanes) {
    const turn = (): readonly Need[] => [...before, ...after(...planned.slice(-1))];
    const steps = planServingCertificate(scene, context, turn());
    planned.push(...steps);
    if (!living.includes(context)) continue;
    const gates = gatesOf(context, living);
    const earlier = living.slice(0, living.indexOf(context)).filter(({ node }) => !planned.includes(`${node.name}/${CONTROL_PLANE_PROGRAMS.apiServer}`));
    const restarted = controlPlaneComponents.flatMap((component) => {
      const step = planComponent(scene, context, { component, earlier, needs: turn(), gates: gates.filter(({ gate }) => GATES[component].includes(gate)) });
      planned.push(...step);
      return step;
    });
    if (restarted.length === 0) continue;
    planProof(scene, context, restarted);
    planned.push(`${context.node.name}/prove`);
  }
  return planned;
}

/** While one control plane changes, the others serve and keep the quorum. A single control plane has no others, so it needs no gates. */
export function gatesOf({ node }: NodeContext, living: readonly NodeContext[]): readonly Gate[] {
  const others = living.flatMap((other) => {
    const server = parseReported('server', urlOf(other));
    return other.node.name === node.name || server === undefined ? [] : [{ node: other.node.name, server }];
  });
  if (others.length === 0) return [];
  return [
    { gate: 'etcd-spared', node: node.name, peerURL: peerURLOf(node.address.openFor(node.name)), deadlineMs: GATE_DEADLINE_MS },
    { gate: 'api-served-without', node: node.name, others, deadlineMs: GATE_DEADLINE_MS },
  ];
}

interface ComponentTurn {
  readonly component: ControlPlaneComponent;
  /** Control planes before this one whose API servers do not restart in this run. A run that failed may have restarted them. */
  readonly earlier: readonly NodeContext[];
  readonly needs: readonly Need[];
  readonly gates: readonly Gate[];
}

function planComponent(scene: Scene, context: NodeContext, { component, earlier, needs, gates }: ComponentTurn): readonly string[] {
  const { board, defaults } = scene;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const [path, lane, id] = [manifestPath(program), laneOfNode(context), `${context.node.name}/${program}`];
  const file = board.read(lane, fileKey(path));
  const found = file?.type === 'file' && file.text !== undefined ? commandIn(file.text, program) : undefined;
  if (file?.type !== 'file' || file.text === undefined || found === undefined) return [];
  const command = wantedCommand(component, context, { found, defaults });
  const text = changedManifest(file.text, { component, command, volumes: volumesOfApiServer(context.wide, defaults) });
  if (text === undefined) return [];
  // The texts of a plan are shown and written to the journal.
  if (holdsCredential(file.text)) {
    board.refuse(id, lane, `${path} contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again`);
    return [];
  }
  const settings: Action = {
    ...{ kind: 'component-settings', component: program, path, content: board.texts.add(text), was: { sha256: file.sha256, text: file.text } },
    ...{ command: commandIn(text, program) ?? command, health: healthOf(component, context, command) },
  };
  const isPlanned = board.add({
    id,
    title: `change the settings of ${program}`,
    on: { lane },
    needs,
    gates,
    actions:
      component === 'apiServer' ? [...earlier.flatMap((other) => podsProof(board, other)), goal(settings), servingProof(context), ...podsProof(board, context)] : [goal(settings)],
  });
  return isPlanned ? [id] : [];
}

export function servingProof(context: NodeContext): Planned<Action> {
  const { name, address } = context.node;
  return means({ kind: 'api-serving', node: name, address: address.openFor(name), server: urlOf(context) });
}

/** After the restart of an API server, waits for its node and the pods there. Otherwise, services could lose their pods on two control planes at once. */
export function podsProof(board: DraftBoard, { node: { name } }: NodeContext, how: { readonly goesOn?: true } = {}): readonly Planned<Action>[] {
  const wasReady = board.read(
    undefined,
    clusterKey(`${name} is Ready`, ({ nodes }) => nodes[name]?.isReady === true, String),
  );
  return wasReady === true ? [means({ kind: 'node-reporting', node: name, ...how })] : [];
}

/** The kubelet uses the same addresses for its health checks (kubeadm util/staticpod). */
export function healthOf(component: ControlPlaneComponent, context: NodeContext, command: readonly string[]): { readonly server: string; readonly path: string } {
  switch (component) {
    case 'apiServer':
      return { server: urlOf(context), path: '/readyz' };
    case 'controllerManager':
      return { server: serverAt(probeHost(command), 10_257), path: '/healthz' };
    case 'scheduler':
      return { server: serverAt(probeHost(command), 10_259), path: '/readyz' };
    case 'etcd':
      return { server: 'http://127.0.0.1:2381', path: '/readyz' };
  }
}
