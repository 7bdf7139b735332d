import type { Action } from '../../actions/action.ts';
import { serverAt } from '../../facts/machine/addresses.ts';
import { holdsCredential } from '../../facts/machine/credentials.ts';
import { clusterKey, fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { etcdVersionIn } from '../../facts/node-versions.ts';
import { podSettingsOf, type NodeContext } from '../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import type { PodSettings } from '../../model/pod-settings.ts';
import { ISSUER_FLAG, valuesOfFlag } from '../../model/token-issuers.ts';
import { networkWorkloads } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { byNode, isPlanned, isRefused, type StepsByNode, type SomeStep } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { volumesOf } from '../documents/default-flags.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { probeHost } from '../documents/patches.ts';
import { identityProof } from '../nodes/join.ts';
import {
  isLeftOut,
  joinedControlPlanes,
  servingNodes,
  joinStateOf,
  hostIdOfNode,
  isControlPlane,
  apiServerOf,
  type Planning,
} from '../planning/planning.ts';
import { goal, means, type Draft, type Setting } from '../board/step-types.ts';
import { planServingCertificate } from './plan-serving-certificate.ts';
import { podKeys, podSettingsIn, withPodSettings } from '../documents/pod-settings.ts';
import { canSpareMember } from './spared-member.ts';
import { wantedCommand, withExistingCluster } from './static-pod-command.ts';
import { changedManifest, commandIn } from './static-pod-manifest.ts';
import { issuersOn, withAcceptedSigner } from './token-issuers.ts';
import { fileActions } from '../machine/control-plane-files.ts';
import { hasCommand } from '../../actions/kinds/component-running.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import { changingManifest } from '../machine/step-rollback.ts';
import { copyDraft, versionsOn } from '../machine/applied-copy.ts';
import { flagSettings, settingsOf } from '../machine/settings-of.ts';
import { unusedChain } from '../nodes/company-ca.ts';

/**
 * Drafts the settings and the certificate names of running control planes, one after another.
 * Each is proven before the next. Only a component with other settings restarts. Returns the proofs.
 */
export function planComponents(planning: Planning, contexts: readonly NodeContext[], turns: Turns): StepsByNode {
  planning.board.look(
    ...controlPlaneComponents.map(
      (component) => ({ probe: 'file', path: manifestPath(CONTROL_PLANE_PROGRAMS[component]), text: true }) as const,
    ),
  );
  const ofBroken = planBrokenServers(planning, joinedControlPlanes(planning, contexts), turns);
  planNewIssuer(planning, contexts, turns);
  // A run that failed may have restarted the API servers of these.
  const earlier: NodeContext[] = [];
  return byNode(contexts.filter(isControlPlane), (context) => {
    planServingCertificate(planning, context, turns);
    if (joinStateOf(planning, context) !== 'joined') return undefined;
    const steps = controlPlaneComponents.map(
      (component) =>
        ofBroken.get(`${context.node.name}/${component}`) ??
        planComponent(planning, context, turns, { component, earlier }),
    );
    const restarted = controlPlaneComponents.filter((_component, index) => isPlanned(steps[index]));
    if (!restarted.includes('apiServer')) earlier.push(context);
    const proof = restarted.length === 0 ? undefined : turns.addMeans(identityProof(context));
    if (!steps.some(isRefused) && !isLeftOut(planning, context))
      turns.add(copyDraft(planning, context, versionsOn(planning, context)));
    return proof;
  });
}

/**
 * All API servers must accept a new issuer of tokens before one signs with it. So all but the first restart once more,
 * before the usual turns.
 */
function planNewIssuer(planning: Planning, contexts: readonly NodeContext[], turns: Turns): void {
  const { board, wide } = planning;
  const [issuer, former] = valuesOfFlag(wide.args.apiServer, ISSUER_FLAG);
  if (issuer === undefined || former === undefined) return;
  for (const context of joinedControlPlanes(planning, contexts).slice(1))
    if (issuersOn(board, context.node.name)?.includes(issuer) === false)
      planComponent(planning, context, turns, { component: 'apiServer', earlier: [], acceptsIssuer: true });
}

/**
 * Drafts the settings of etcd members and API servers that do not work. They come first, because their settings may be
 * the cause, and the gates of all others wait for them. Their own gates count only the control planes that work.
 */
function planBrokenServers(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  turns: Turns,
): ReadonlyMap<string, SomeStep> {
  const brokenOn = ({ node }: NodeContext): ControlPlaneComponent | undefined =>
    SERVERS.find((component) => CONTROL_PLANE_PROGRAMS[component] === planning.board.account.of(node.name)?.broken);
  const steps = new Map<string, SomeStep>();
  for (const context of controlPlanes) {
    const component = brokenOn(context);
    if (component === undefined) continue;
    const counted = controlPlanes.filter((other) => other === context || brokenOn(other) === undefined);
    const own = new Turns(planning.board, { needs: turns.needs(), controlPlanes: servingNodes(counted) });
    steps.set(
      `${context.node.name}/${component}`,
      planComponent(planning, context, own, { component, earlier: [], isDown: true }),
    );
    turns.waitFor(...own.last());
  }
  return steps;
}

const SERVERS = ['etcd', 'apiServer'] as const;

interface ComponentTurn {
  readonly component: ControlPlaneComponent;
  /** Control planes before this one whose API servers do not restart in this run. */
  readonly earlier: readonly NodeContext[];
  /** Further changes of the manifest. */
  readonly from?: (text: string) => string;
  /** etcd accepts no changes, so an API server may not get ready before a later step. */
  readonly isEtcdFull?: true;
  readonly isDown?: true;
  /** The API server has another step in this plan, in which it starts to sign with its new issuer. */
  readonly acceptsIssuer?: true;
}

/** The manifest after the steps so far. */
function manifestOn(
  board: DraftBoard,
  context: NodeContext,
  path: string,
): { readonly sha256: string; readonly text: string } | undefined {
  const file = board.read(hostIdOfNode(context), fileKey(path));
  const text = file?.type === 'file' ? (file.text ?? board.texts.all()[file.sha256]) : undefined;
  return file?.type === 'file' && text !== undefined ? { sha256: file.sha256, text } : undefined;
}

function namesOf(
  { node }: NodeContext,
  program: string,
  { acceptsIssuer }: ComponentTurn,
): Pick<Draft, 'id' | 'title'> {
  return acceptsIssuer
    ? { id: `${node.name}/accept-issuer`, title: `let ${program} accept the new issuer of tokens` }
    : { id: `${node.name}/${program}`, title: `change the settings of ${program}` };
}

export function planComponent(planning: Planning, context: NodeContext, turns: Turns, turn: ComponentTurn): SomeStep {
  const { component, earlier, from } = turn;
  const { board, defaults } = planning;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const [path, hostId, { id, title }] = [manifestPath(program), hostIdOfNode(context), namesOf(context, program, turn)];
  const file = manifestOn(board, context, path);
  const found = file && commandIn(file.text, program);
  if (file === undefined || found === undefined) return undefined;
  const wanted = wantedCommand(component, context, { found, defaults, etcdVersion: etcdVersionIn(program, file.text) });
  const command = withAcceptedSigner(board, context.node.name, { found, wanted });
  const pod = podSettingsOf(context.node, component);
  const edit = (now: string): string => withPodSettings(from?.(now) ?? now, component, pod);
  const isSafe = !holdsCredential(file.text);
  const restartsForFlag = (): boolean => defaults.has('no-empty-etcd') || (isSafe && canSpareMember(planning, context));
  const text = changedText(file.text, edit, restartsForFlag, {
    component,
    command,
    volumes: volumesOf(component, context.wide, defaults),
  });
  if (text === undefined && !runsOtherCommand(board, context, { program, command: found })) return undefined;
  const reconnected = reconnectionProof(context, turn);
  if (text === undefined)
    return turns.add({
      id,
      title: `wait for the settings of ${program}`,
      on: { hostId },
      actions: [goal({ kind: 'component-running', component: program, command: found }), ...reconnected],
    });
  // The texts of a plan are shown and written to the journal.
  if (!isSafe)
    return board.refuse(
      id,
      hostId,
      `${path} contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again`,
    );
  const settings = changingManifest(context, {
    kind: 'component-settings',
    component: program,
    path,
    content: board.texts.add(text),
    was: file,
    command: commandIn(text, program) ?? command,
    health: healthOf(component, context, command),
    ...(turn.isDown && { isDown: true }),
  });
  const files = fileActions(planning, context, component);
  const change = [...files, ...settings];
  const wordsOf = (each: PodSettings): readonly string[] =>
    Object.entries(podKeys(component, each)).map(([key, value]) => `${key}=${value}`);
  const values = [
    ...flagSettings([...found, ...wordsOf(podSettingsIn(file.text))], [...command, ...wordsOf(pod)]),
    ...settingsOf(planning, context, files),
  ];
  const changes = [{ node: context.node.name, topic: program, settings: recordedOf(values, turn) }];
  const step = { id, title, on: { hostId }, changes };
  if (component !== 'apiServer')
    return turns.add({ ...step, actions: [...change, ...reconnected, ...unusedChain(found, command)] });
  const proofsOfEarlier = earlier.flatMap((other) => podsProof(board, other));
  const ownProofs = [servingProof(context), ...podsProof(board, context)];
  return turns.add({ ...step, actions: [...proofsOfEarlier, ...change, ...ownProofs] });
}

/** The manifest of a component with the flags, resources and variables of the file. Undefined if it has them. */
export function manifestWithSettings(
  { board, defaults }: Planning,
  context: NodeContext,
  component: ControlPlaneComponent,
): string | undefined {
  const program = CONTROL_PLANE_PROGRAMS[component];
  const { text = '' } = manifestOn(board, context, manifestPath(program)) ?? {};
  const found = commandIn(text, program);
  if (found === undefined) return undefined;
  const command = wantedCommand(component, context, { found, defaults, etcdVersion: etcdVersionIn(program, text) });
  const edit = (now: string): string => withPodSettings(now, component, podSettingsOf(context.node, component));
  return changedText(text, edit, () => false, {
    component,
    command,
    volumes: volumesOf(component, context.wide, defaults),
  });
}

/** A full etcd takes no record of an attempt. */
const recordedOf = (values: readonly Setting[], { isEtcdFull }: ComponentTurn): readonly Setting[] =>
  isEtcdFull ? [] : values;

/** The API server connects to a new etcd only after a pause, and stays an endpoint meanwhile. */
function reconnectionProof(context: NodeContext, { component, isEtcdFull }: ComponentTurn): readonly Planned<Action>[] {
  return component === 'etcd' && isEtcdFull !== true ? [servingProof(context)] : [];
}

/**
 * Other steps and rules deal with a component that does not run.
 * The kubelet replaces variables in a command, so such a one cannot be compared.
 */
function runsOtherCommand(
  board: DraftBoard,
  { node }: NodeContext,
  { program, command }: { readonly program: string; readonly command: readonly string[] },
): boolean {
  const host = hostOfNode(board.predicted(), node.name);
  const processes = host.state === 'known' ? host.value.processes.filter(({ name }) => name === program) : [];
  return (
    processes.length > 0 &&
    !command.some((word) => word.includes('$(')) &&
    !processes.some((process) => hasCommand(process, command))
  );
}

/** A rollback ends with the control planes, so no later step would wait for their leaders. */
export function servingProof(context: NodeContext, { isRollback }: Pick<Planning, 'isRollback'> = {}): Planned<Action> {
  const { name, address } = context.node;
  return means({
    kind: 'api-serving',
    node: name,
    address: address.openFor(name),
    server: apiServerOf(context),
    ...(isRollback && { awaitsLeaders: true }),
  });
}

/** A DaemonSet that fails already must not hold up settings that may repair it. */
const workingNetworkKey = clusterKey(
  'DaemonSets of the network that are rolled out',
  ({ workloads }) => {
    const found = networkAgentsOf({ workloads }).map(({ workload }) => workload);
    return networkWorkloads(found).filter((name) => workloads[name]?.isRolledOut === true);
  },
  (names) => names.join(' ') || 'none',
);

/**
 * After the restart of an API server, waits for its node and the pods there.
 * Otherwise, services could lose their pods on two control planes at once.
 */
export function podsProof(
  board: DraftBoard,
  { node: { name } }: NodeContext,
  how: { readonly goesOn?: true } = {},
): readonly Planned<Action>[] {
  const wasReady = board.read(
    undefined,
    clusterKey(`${name} is Ready`, ({ nodes }) => nodes[name]?.isReady === true, String),
  );
  return wasReady === true
    ? [means({ kind: 'node-reporting', node: name, workloads: board.read(undefined, workingNetworkKey) ?? [], ...how })]
    : [];
}

/** The kubelet uses the same addresses for its health checks (kubeadm util/staticpod). */
export function healthOf(
  component: ControlPlaneComponent,
  context: NodeContext,
  command: readonly string[],
): { readonly server: string; readonly path: string } {
  switch (component) {
    case 'apiServer':
      return { server: apiServerOf(context), path: '/readyz' };
    case 'controllerManager':
      return { server: serverAt(probeHost(command), 10_257), path: '/healthz' };
    case 'scheduler':
      return { server: serverAt(probeHost(command), 10_259), path: '/readyz' };
    case 'etcd':
      return { server: 'http://127.0.0.1:2381', path: '/readyz' };
  }
}

function changedText(
  text: string,
  edit: (text: string) => string,
  restartsForFlag: () => boolean,
  wanted: Parameters<typeof changedManifest>[1],
): string | undefined {
  const base = edit(text);
  const changed = changedManifest(base, wanted) ?? (base === text ? undefined : base);
  if (wanted.component !== 'etcd') return changed;
  const flagged = changedManifest(base, { ...wanted, command: withExistingCluster(wanted.command) });
  // A member that restarts anyway always gets the flag.
  return flagged !== undefined && (changed !== undefined || restartsForFlag()) ? flagged : changed;
}
