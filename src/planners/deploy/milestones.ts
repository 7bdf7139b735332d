import type { NodeContext } from '../../model/cluster.ts';
import type { BuiltInSteps } from '../built-ins/plan-built-ins.ts';
import {
  unrefused,
  ofNodes,
  type StepsByNode,
  type SomeStep,
  type DraftNeed,
  type StepHandle,
} from '../board/step-handle.ts';
import type { AddonSteps } from '../../addons/plan/plan-addon-steps.ts';
import type { Creation } from '../nodes/init.ts';
import type { Preparation } from '../machine/prepare.ts';
import type { RemovalBasis, RemovalSteps } from '../removal/remove-node.ts';
import type { SettingsSteps } from '../settings/plan-settings.ts';
import type { UnstartedMember } from '../nodes/unstarted-members.ts';
import type { Parts } from '../../parts/parts-of.ts';

/**
 * What the phases of a deployment leave for later ones.
 * A later phase may return a milestone again, with its own steps added.
 */
export interface Milestones {
  /** etcd members that are removed because their machines were replaced during their join. */
  readonly unstarted: readonly UnstartedMember[];
  /** Steps that remove interrupted joins from the cluster. */
  readonly forgottenJoins: StepsByNode;
  readonly removalBasis: RemovalBasis;
  /** Nodes that have left. */
  readonly removed: readonly RemovalSteps[];
  /** Steps in which members admit new nodes. */
  readonly firewalls: StepsByNode;
  readonly prepared: ReadonlyMap<string, Preparation>;
  readonly creation: Creation;
  /** Nodes that were members before the run, and stay. */
  readonly members: readonly NodeContext[];
  readonly joining: readonly NodeContext[];
  /** Nodes that could not be observed, members or not. Only their own steps are refused. */
  readonly unseen: readonly NodeContext[];
  /** Reads the CA. */
  readonly authority: SomeStep;
  readonly proxies: StepsByNode;
  /** After these, any control plane can use the API. */
  readonly api: readonly DraftNeed[];
  /** New certificates, without which these kubelets cannot report their nodes as Ready. */
  readonly renewedKubelets: readonly DraftNeed[];
  readonly repairs: ReadonlyMap<string, readonly StepHandle[]>;
  /** The last proof of each node's identity. */
  readonly proofs: StepsByNode;
  readonly kubeProxy: SomeStep;
  readonly builtIns: BuiltInSteps;
  readonly addons: AddonSteps;
  /** Waits until the cluster works. */
  readonly ready: SomeStep;
  /** Lists the nodes as kubewright's own, with the addresses for which their kubelets get certificates. */
  readonly addresses: SomeStep;
  readonly settings: SettingsSteps;
  /** Whether control planes get other addresses, and the steps that let etcd connect from both. */
  readonly moves: { readonly areMoving: boolean; readonly bothAddresses: readonly StepHandle[] };
  /** The last steps of an upgrade. */
  readonly upgraded: readonly StepHandle[];
  /** Steps that provide what joins need. */
  readonly secrets: { readonly token: SomeStep; readonly keys: SomeStep };
  readonly joins: StepsByNode;
  /** What the next control plane that joins or leaves must wait for. */
  readonly etcdSettled: readonly DraftNeed[];
  /** After these, control planes that stay can hold the virtual address. */
  readonly addressHeld: readonly StepHandle[];
  readonly labels: StepsByNode;
  /**
   * After these, nodes that settings or an earlier run have drained take pods again.
   * A wait for pods must come later, because it occupies the control plane that uncordons.
   */
  readonly undrained: readonly StepHandle[];
  /** Waits for the serving certificates of kubelets. */
  readonly certificates: StepsByNode;
  /** The parts without a DNS cache that the run removes. */
  readonly keptParts: Parts;
}

export type Reached<K extends keyof Milestones> = Pick<Milestones, K>;

/**
 * The steps of these nodes up to their join, without their proxies and without refused steps.
 * So a machine that cannot be reached does not block others.
 */
export function arrivalsOf(
  { prepared, joins, proofs }: Reached<'prepared' | 'proofs'> & Partial<Reached<'joins'>>,
  contexts: readonly NodeContext[],
): readonly StepHandle[] {
  return unrefused(
    contexts.flatMap(({ node: { name } }) => [prepared.get(name)?.machine, joins?.get(name), proofs.get(name)]),
  );
}

/** The steps of these nodes' proxies, without refused ones. */
export function proxiesOf({ proxies }: Reached<'proxies'>, contexts: readonly NodeContext[]): readonly StepHandle[] {
  return unrefused(ofNodes(proxies, contexts));
}

/** The steps of both maps. Those of the second replace those of the first. */
export function withSteps(earlier: StepsByNode, later: StepsByNode): StepsByNode {
  return new Map([...earlier, ...[...later].filter(([, step]) => step !== undefined)]);
}
