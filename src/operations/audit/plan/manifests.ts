import type { Action } from '../../../actions/action.ts';
import { fileKey } from '../../../facts/keys.ts';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import type { FileFact } from '../../../facts/host-facts.ts';
import type { ComponentName } from '../../../facts/machine/programs.ts';
import { componentOn, apiServerAddress, type Machine } from '../rules/evidence/machine.ts';
import { parseReported } from '../../../model/reported.ts';
import type { Planned } from '../../../plan/plan.ts';
import { compareStrings } from '../../../util/canonical-json.ts';
import {
  after,
  unrefused,
  type SomeStep,
  type StepHandle,
  type DraftNeed,
} from '../../../planners/board/step-handle.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { goal, means, type Draft } from '../../../planners/board/step-types.ts';
import { withFlags, withoutVariables, type FlagEdit } from './manifest-edit.ts';
import {
  flagOf,
  hostIdOfMachine,
  manifestOf,
  notSeen,
  ownServerOf,
  repairsOf,
  servingMachines,
  type RepairPlanning,
} from './repair-planning.ts';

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
 * Drafts the manifests of control planes, one machine at a time, sorted by name. Before the next one, the new process
 * must run. An API server must also be ready at its own address and be an endpoint of the service `kubernetes`.
 * Returns the last step, if there is one.
 */
export function planManifests(planning: RepairPlanning, shared: SomeStep): readonly StepHandle[] {
  const turns = new Turns(planning.board, {
    needs: after(...unrefused([shared])),
    controlPlanes: servingMachines(planning),
  });
  const all = wantedManifests(planning);
  const proofs = offerApiProofs(
    planning,
    new Set(all.filter(({ component }) => component === 'kube-apiserver').map(({ node }) => node)),
  );
  for (const wanted of all)
    planManifest(planning, wanted, turns, wanted.component === 'kube-apiserver' ? after(...proofs) : []);
  refuseUnseen(planning);
  leaveDisputed(planning);
  return turns.last();
}

/**
 * Offers a proof that the API server works, for each control plane on which this plan does not restart it.
 * An earlier run may have restarted it, and ended before the proof. The next restart must wait for that proof.
 */
function offerApiProofs(planning: RepairPlanning, changed: ReadonlySet<string>): readonly StepHandle[] {
  const rest = planning.view.controlPlanes.filter(
    (machine) => !changed.has(machine.name) && componentOn(machine, 'kube-apiserver') !== undefined,
  );
  return rest.map((machine) => {
    const id = `${machine.name}/prove-api`;
    return planning.board.offerMeans({
      id,
      title: 'verify that its API server is ready',
      on: { hostId: hostIdOfMachine(machine) },
      actions: [servingProof(machine, [])],
    });
  });
}

/** Groups changes by machine and component, so that several findings change a manifest only once. */
function wantedManifests(planning: RepairPlanning): readonly WantedManifest[] {
  const all = new Map<string, WantedManifest>();
  for (const { node, component, flags, variables, codes } of [
    ...wantedFlags(planning),
    ...unwantedVariables(planning),
  ]) {
    const now = all.get(manifestStep(node, component));
    const kept = (now?.flags ?? []).filter(({ flag }) => !flags.some((other) => other.flag === flag));
    const merged = {
      flags: [...kept, ...flags],
      variables: unique([...(now?.variables ?? []), ...variables]),
      codes: unique([...(now?.codes ?? []), ...codes]),
    };
    all.set(manifestStep(node, component), { node, component, ...merged });
  }
  return [...all.entries()].sort(([a], [b]) => compareStrings(a, b)).map(([, wanted]) => wanted);
}

const unique = (words: readonly string[]): readonly string[] => [...new Set(words)].sort();

function wantedFlags(planning: RepairPlanning): readonly WantedManifest[] {
  const own = repairsOf(planning, 'own-flag').flatMap(({ code, component, flag, nodes }) =>
    nodes.map(({ node, from, to }) => ({ code, component, node, flag, from, to: parseReported('address', to) })),
  );
  const servers = repairsOf(planning, 'etcd-servers').flatMap(({ code, nodes }) =>
    nodes.map(({ node, from, to }) => ({
      code,
      component: 'kube-apiserver',
      node,
      flag: 'etcd-servers',
      from,
      to: parseReported('servers', to),
    })),
  );
  return [...own, ...servers].flatMap(({ code, component, node, flag, from, to }) =>
    to === undefined ? [] : [{ node, component, flags: [{ flag, from, to }], variables: [], codes: [code] }],
  );
}

function unwantedVariables(planning: RepairPlanning): readonly WantedManifest[] {
  return repairsOf(planning, 'drop-environment').flatMap(({ code, manifests, variables }) =>
    manifests.flatMap(({ node, path }) => {
      const facts = planning.view.machines.find(({ name }) => name === node)?.facts;
      const pod = facts?.manifests.find((manifest) => manifest.path === path);
      return pod?.type === 'pod' ? [{ node, component: pod.component, flags: [], variables, codes: [code] }] : [];
    }),
  );
}

function planManifest(
  planning: RepairPlanning,
  wanted: WantedManifest,
  turns: Turns,
  needs: readonly DraftNeed[],
): void {
  const { board, view } = planning;
  const { node, component } = wanted;
  const machine = view.machines.find(({ name }) => name === node);
  const path = isRepaired(component) ? manifestOf(machine, component)?.path : undefined;
  if (machine === undefined || path === undefined) return leaveToHand(planning, wanted);
  board.look({ probe: 'file', path, text: true });
  const file = board.read(hostIdOfMachine(machine), fileKey(path));
  if (file === undefined) {
    board.refuse(manifestStep(node, component), hostIdOfMachine(machine), `${path} could not be checked`);
    return;
  }
  const text = file.type === 'file' && file.text !== undefined ? edited(file.text, wanted) : undefined;
  // The texts of a plan are shown and written to the journal.
  if (file.type !== 'file' || text === undefined || holdsCredential(text)) return leaveToHand(planning, wanted);
  turns.add({ ...draftOf(planning, { ...wanted, machine, path, file, text }), needs });
}

function edited(manifest: string, { flags, variables }: WantedManifest): string | undefined {
  const flagged = withFlags(manifest, flags);
  return flagged === undefined || variables.length === 0 ? flagged : withoutVariables(flagged, variables);
}

function leaveToHand({ byHand }: RepairPlanning, { node, component, flags, variables, codes }: WantedManifest): void {
  const changes = [
    ...flags.map(({ flag, from, to }) => `--${flag}=${from} becomes --${flag}=${to}`),
    ...variables.map((name) => `remove the variable ${name}`),
  ];
  byHand.push(
    ...codes.map((code) => ({
      code,
      steps: [
        `change ${component} on ${node}: ${changes.join(', ')}`,
        'wait until it is healthy before you change the next machine',
      ],
    })),
  );
}

interface ManifestChange extends WantedManifest {
  readonly machine: Machine;
  readonly path: string;
  readonly file: Extract<FileFact, { readonly type: 'file' }>;
  readonly text: string;
}

function draftOf(
  planning: RepairPlanning,
  { machine, component, path, flags, variables, file, text }: ManifestChange,
): Draft {
  const isApiServer = component === 'kube-apiserver';
  const kill = isApiServer ? killReason(planning, machine, flags) : undefined;
  const pod = goal({
    kind: 'static-pod',
    component,
    path,
    mode: file.mode,
    owner: file.owner,
    content: planning.board.texts.add(text),
    was: { sha256: file.sha256, ...(file.text !== undefined && !holdsCredential(file.text) && { text: file.text }) },
    flags: flags.map(({ flag, to }) => `--${flag}=${to}`),
    ...(kill !== undefined && { kill }),
  });
  return {
    id: manifestStep(machine.name, component),
    title: titleOf(component, flags, variables),
    on: { hostId: hostIdOfMachine(machine) },
    actions: isApiServer ? [pod, servingProof(machine, flags)] : [pod],
  };
}

function titleOf(component: string, flags: readonly FlagEdit[], variables: readonly string[]): string {
  if (flags.length === 0) return `remove ${variables.join(', ')} from ${component}`;
  return (
    `give ${component} its own ${flags.map(({ flag }) => flag).join(', ')}` +
    (variables.length === 0 ? '' : `, remove ${variables.join(', ')}`)
  );
}

function servingProof(machine: Machine, flags: readonly FlagEdit[]): Planned<Action> {
  return means({
    kind: 'api-serving',
    node: machine.name,
    address: addressAfter(machine, flags),
    server: ownServerOf(machine),
  });
}

/** The address that the API server will have in the service `kubernetes`. */
function addressAfter(machine: Machine, flags: readonly FlagEdit[]): string {
  return (
    flags.find(({ flag }) => flag === 'advertise-address')?.to ??
    flagOf(machine, 'kube-apiserver', 'advertise-address') ??
    apiServerAddress(machine)
  );
}

/**
 * An API server that is asked to end removes its address from the endpoints of the service `kubernetes`. If others
 * advertise the same address, theirs is removed too. The service then leads nowhere until one of them adds it again,
 * ten seconds later (kube-apiserver, controlplane/reconcilers/lease.go: RemoveEndpoints).
 * A killed API server removes nothing.
 */
function killReason({ view }: RepairPlanning, machine: Machine, flags: readonly FlagEdit[]): string | undefined {
  const from =
    flags.find(({ flag }) => flag === 'advertise-address')?.from ??
    flagOf(machine, 'kube-apiserver', 'advertise-address');
  const sharing =
    from === undefined
      ? []
      : view.controlPlanes.filter(
          (other) => other.name !== machine.name && flagOf(other, 'kube-apiserver', 'advertise-address') === from,
        );
  return sharing.length === 0
    ? undefined
    : `a normal stop would remove ${from} from the service kubernetes, and ${sharing.map(({ name }) => name).join(', ')} also advertise${sharing.length === 1 ? 's' : ''} it`;
}

/** Leaves machines to a person if their own value is not known. */
function leaveDisputed(planning: RepairPlanning): void {
  for (const { code, component, flag, disputed = [] } of repairsOf(planning, 'own-flag')) {
    const steps = disputed.map(({ node, where, from, why }) => ({
      code,
      steps: [
        `${node}: ${why}`,
        `find out the correct value, and write it instead of --${flag}=${from} of ${component} (${where})`,
      ],
    }));
    planning.byHand.push(...steps);
  }
}

/** Refuses the steps of control planes that may have the shared value but could not be observed. */
function refuseUnseen({ board, view, findings }: RepairPlanning): void {
  for (const { code, repair } of findings) {
    if (repair?.kind !== 'own-flag' || repair.shared.length === 0) continue;
    const { component } = repair;
    for (const machine of view.controlPlanes.filter(({ facts }) => facts === undefined))
      board.refuse(
        manifestStep(machine.name, component),
        hostIdOfMachine(machine),
        `${notSeen(machine)}, so it may also have the problem ${code}`,
      );
  }
}

/**
 * Components that may restart one after another. etcd is not one of them,
 * because a member that restarts takes a vote with it.
 */
const REPAIRED = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
] as const satisfies readonly ComponentName[];

function isRepaired(component: string): component is (typeof REPAIRED)[number] {
  return (REPAIRED as readonly string[]).includes(component);
}
