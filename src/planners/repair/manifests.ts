import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import { holdsCredential } from '../../facts/audit/credentials.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import type { ComponentName } from '../../facts/machine/programs.ts';
import { componentOn, apiServerAddress } from '../../rules/audit/evidence/machine.ts';
import { parseReported } from '../../model/reported.ts';
import type { Planned } from '../../plan/plan.ts';
import type { Machine } from '../../rules/audit/evidence/machine.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { SomeStep, StepHandle, DraftNeed } from '../board/step-handle.ts';
import { after, unrefused } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { goal, means } from '../board/step-types.ts';
import type { Draft } from '../board/step-types.ts';
import { withFlags, withoutVariables } from './manifest-edit.ts';
import type { FlagEdit } from './manifest-edit.ts';
import { flagOf, laneOfMachine, manifestOf, notSeen, ownServerOf, repairsOf, servingMachines } from './repair-planning.ts';
import type { RepairScene } from './repair-planning.ts';

/** Changes in the manifest of one component on one machine. */
interface WantedManifest {
  readonly node: string;
  readonly component: string;
  readonly flags: readonly FlagEdit[];
  /** Variables to remove. */
  readonly variables: readonly string[];
  /** Codes of the findings that it fixes. */
  readonly codes: readonly string[];
}

const manifestStep = (node: string, component: string): string => `${node}/${component}`;

/**
 * Drafts the manifests of control planes, one machine at a time, sorted by name. Before the next one, the new process must run. An API server must also be ready at its own address
 * and be an endpoint of the service `kubernetes`. Returns the last step, if there is one.
 */
export function planManifests(scene: RepairScene, shared: SomeStep): readonly StepHandle[] {
  const turns = new Turns(scene.board, { needs: after(...unrefused([shared])), controlPlanes: servingMachines(scene) });
  const all = wantedManifests(scene);
  const proofs = offerApiProofs(scene, new Set(all.filter(({ component }) => component === 'kube-apiserver').map(({ node }) => node)));
  for (const wanted of all) planManifest(scene, wanted, turns, wanted.component === 'kube-apiserver' ? after(...proofs) : []);
  refuseUnseen(scene);
  leaveDisputed(scene);
  return turns.last();
}

/**
 * Offers a proof that the API server works, for each control plane on which this plan does not restart it. An earlier run may have restarted it, and ended before the proof. The
 * next restart must wait for that proof.
 */
function offerApiProofs(scene: RepairScene, changed: ReadonlySet<string>): readonly StepHandle[] {
  const rest = scene.view.controlPlanes.filter((machine) => !changed.has(machine.name) && componentOn(machine, 'kube-apiserver') !== undefined);
  return rest.map((machine) => {
    const id = `${machine.name}/prove-api`;
    return scene.board.offerMeans({ id, title: 'verify that its API server is ready', on: { lane: laneOfMachine(machine) }, actions: [servingProof(machine, [])] });
  });
}

/** Groups changes by machine and component, so that several findings change a manifest only once. */
function wantedManifests(scene: RepairScene): readonly WantedManifest[] {
  const all = new Map<string, WantedManifest>();
  for (const { node, component, flags, variables, codes } of [...wantedFlags(scene), ...unwantedVariables(scene)]) {
    const now = all.get(manifestStep(node, component));
    const kept = (now?.flags ?? []).filter(({ flag }) => !flags.some((other) => other.flag === flag));
    const merged = { flags: [...kept, ...flags], variables: unique([...(now?.variables ?? []), ...variables]), codes: unique([...(now?.codes ?? []), ...codes]) };
    all.set(manifestStep(node, component), { node, component, ...merged });
  }
  return [...all.entries()].sort(([a], [b]) => compareStrings(a, b)).map(([, wanted]) => wanted);
}

const unique = (words: readonly string[]): readonly string[] => [...new Set(words)].sort();

function wantedFlags(scene: RepairScene): readonly WantedManifest[] {
  const own = repairsOf(scene, 'own-flag').flatMap(({ code, component, flag, nodes }) =>
    nodes.map(({ node, from, to }) => ({ code, component, node, flag, from, to: parseReported('address', to) })),
  );
  const servers = repairsOf(scene, 'etcd-servers').flatMap(({ code, nodes }) =>
    nodes.map(({ node, from, to }) => ({ code, component: 'kube-apiserver', node, flag: 'etcd-servers', from, to: parseReported('servers', to) })),
  );
  return [...own, ...servers].flatMap(({ code, component, node, flag, from, to }) =>
    to === undefined ? [] : [{ node, component, flags: [{ flag, from, to }], variables: [], codes: [code] }],
  );
}

function unwantedVariables(scene: RepairScene): readonly WantedManifest[] {
  return repairsOf(scene, 'drop-environment').flatMap(({ code, manifests, variables }) =>
    manifests.flatMap(({ node, path }) => {
      const facts = scene.view.machines.find(({ name }) => name === node)?.facts;
      const pod = facts?.manifests.find((manifest) => manifest.path === path);
      return pod?.type === 'pod' ? [{ node, component: pod.component, flags: [], variables, codes: [code] }] : [];
    }),
  );
}

function planManifest(scene: RepairScene, wanted: WantedManifest, turns: Turns, needs: readonly DraftNeed[]): void {
  const { board, view } = scene;
  const { node, component } = wanted;
  const machine = view.machines.find(({ name }) => name === node);
  const path = isMended(component) ? manifestOf(machine, component)?.path : undefined;
  if (machine === undefined || path === undefined) return leaveToHand(scene, wanted);
  board.look({ probe: 'file', path, text: true });
  const file = board.read(laneOfMachine(machine), fileKey(path));
  if (file === undefined) {
    board.refuse(manifestStep(node, component), laneOfMachine(machine), `${path} could not be checked`);
    return;
  }
  const text = file.type === 'file' && file.text !== undefined ? edited(file.text, wanted) : undefined;
  // The texts of a plan are shown and written to the journal.
  if (file.type !== 'file' || text === undefined || holdsCredential(text)) return leaveToHand(scene, wanted);
  turns.add({ ...draftOf(scene, { ...wanted, machine, path, file, text }), needs });
}

function edited(manifest: string, { flags, variables }: WantedManifest): string | undefined {
  const flagged = withFlags(manifest, flags);
  return flagged === undefined || variables.length === 0 ? flagged : withoutVariables(flagged, variables);
}

function leaveToHand({ byHand }: RepairScene, { node, component, flags, variables, codes }: WantedManifest): void {
  const changes = [...flags.map(({ flag, from, to }) => `--${flag}=${from} becomes --${flag}=${to}`), ...variables.map((name) => `remove the variable ${name}`)];
  byHand.push(...codes.map((code) => ({ code, steps: [`change ${component} on ${node}: ${changes.join(', ')}`, 'wait until it is healthy before you change the next machine'] })));
}

interface ManifestChange extends WantedManifest {
  readonly machine: Machine;
  readonly path: string;
  readonly file: Extract<FileFact, { readonly type: 'file' }>;
  readonly text: string;
}

function draftOf(scene: RepairScene, { machine, component, path, flags, variables, file, text }: ManifestChange): Draft {
  const isApiServer = component === 'kube-apiserver';
  const kill = isApiServer ? killReason(scene, machine, flags) : undefined;
  const pod = goal({
    kind: 'static-pod',
    component,
    path,
    mode: file.mode,
    owner: file.owner,
    content: scene.board.texts.add(text),
    was: { sha256: file.sha256, ...(file.text !== undefined && !holdsCredential(file.text) && { text: file.text }) },
    flags: flags.map(({ flag, to }) => `--${flag}=${to}`),
    ...(kill !== undefined && { kill }),
  });
  return {
    id: manifestStep(machine.name, component),
    title: titleOf(component, flags, variables),
    on: { lane: laneOfMachine(machine) },
    actions: isApiServer ? [pod, servingProof(machine, flags)] : [pod],
  };
}

function titleOf(component: string, flags: readonly FlagEdit[], variables: readonly string[]): string {
  if (flags.length === 0) return `remove ${variables.join(', ')} from ${component}`;
  return `give ${component} its own ${flags.map(({ flag }) => flag).join(', ')}${variables.length === 0 ? '' : `, remove ${variables.join(', ')}`}`;
}

function servingProof(machine: Machine, flags: readonly FlagEdit[]): Planned<Action> {
  return means({ kind: 'api-serving', node: machine.name, address: addressAfter(machine, flags), server: ownServerOf(machine) });
}

/** The address that the API server will have in the service `kubernetes`. */
function addressAfter(machine: Machine, flags: readonly FlagEdit[]): string {
  return flags.find(({ flag }) => flag === 'advertise-address')?.to ?? flagOf(machine, 'kube-apiserver', 'advertise-address') ?? apiServerAddress(machine);
}

/**
 * An API server that is asked to end removes its address from the endpoints of the service `kubernetes`. If others advertise the same address, theirs is removed too. The service
 * then leads nowhere until one of them adds it again, ten seconds later (kube-apiserver, controlplane/reconcilers/lease.go: RemoveEndpoints). A killed API server removes nothing.
 */
function killReason({ view }: RepairScene, machine: Machine, flags: readonly FlagEdit[]): string | undefined {
  const from = flags.find(({ flag }) => flag === 'advertise-address')?.from ?? flagOf(machine, 'kube-apiserver', 'advertise-address');
  const sharing = from === undefined ? [] : view.controlPlanes.filter((other) => other.name !== machine.name && flagOf(other, 'kube-apiserver', 'advertise-address') === from);
  return sharing.length === 0
    ? undefined
    : `a normal stop would remove ${from} from the service kubernetes, and ${sharing.map(({ name }) => name).join(', ')} also advertise${sharing.length === 1 ? 's' : ''} it`;
}

/** Leaves machines to a person if their own value is not known. */
function leaveDisputed(scene: RepairScene): void {
  for (const { code, component, flag, disputed = [] } of repairsOf(scene, 'own-flag')) {
    const steps = disputed.map(({ node, where, from, why }) => ({
      code,
      steps: [`${node}: ${why}`, `find out the correct value, and write it instead of --${flag}=${from} of ${component} (${where})`],
    }));
    scene.byHand.push(...steps);
  }
}

/** Refuses the steps of control planes that may have the shared value but could not be observed. */
function refuseUnseen({ board, view, findings }: RepairScene): void {
  for (const { code, repair } of findings) {
    if (repair?.kind !== 'own-flag' || repair.shared.length === 0) continue;
    const { component } = repair;
    for (const machine of view.controlPlanes.filter(({ facts }) => facts === undefined))
      board.refuse(manifestStep(machine.name, component), laneOfMachine(machine), `${notSeen(machine)}, so it may also have the problem ${code}`);
  }
}

/** Components that may restart one after another. etcd is not one of them, because a member that restarts takes a vote with it. */
const MENDED = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const satisfies readonly ComponentName[];

function isMended(component: string): component is (typeof MENDED)[number] {
  return (MENDED as readonly string[]).includes(component);
}
