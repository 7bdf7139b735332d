import type { NodeContext } from '../../model/cluster.ts';
import { KUBEADM, KUBELET } from '../../facts/shared-names.ts';
import {
  isPlanned,
  byNode,
  after,
  ofNodes,
  unrefused,
  type DraftNeed,
  type SomeStep,
  type StepHandle,
  type StepsByNode,
} from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { clusterConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { planCertificate } from '../nodes/kubelet-certificates.ts';
import type { Preparation } from '../machine/prepare.ts';
import { takesTurns, isControlPlane, servingNodes, joinedControlPlanes, type Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal, type Draft } from '../board/step-types.ts';
import { hasOtherVersion } from '../planning/other-versions.ts';
import { kubeletZeros } from './kubelet-zeros.ts';
import { planCertificateRenewal } from './plan-certificate-renewal.ts';
import { planComponents } from './plan-components.ts';
import { planKubeProxySettings } from './plan-kube-proxy.ts';
import { planKubelets } from './plan-kubelets.ts';
import { documentChange, whyUnreadable, type WantedDocument } from './plan-shared-document.ts';
import { planOldFiles } from '../machine/control-plane-files.ts';
import type { RolloutGroup } from '../../model/rollout.ts';

/** Earlier steps that new settings rely on. */
interface SettingsNeeds {
  readonly api: readonly DraftNeed[];
  readonly prepared: ReadonlyMap<string, Preparation>;
  /** Lists the addresses for which kubelets get certificates. */
  readonly addresses: SomeStep;
  readonly kubeProxy: SomeStep;
  readonly rollout: readonly RolloutGroup[];
  /** The last steps of dead control planes. If two members are left, a restart stops the API that these steps need. */
  readonly forgotten?: readonly DraftNeed[];
}

export interface SettingsSteps {
  /** The last steps that restart something. */
  readonly restarts: readonly StepHandle[];
  /** Steps that write the settings that nodes get when they join. */
  readonly shared: readonly SomeStep[];
  /** Waits for the serving certificates of kubelets that restart. */
  readonly certificates: StepsByNode;
  readonly proofs: StepsByNode;
}

/**
 * Drafts the changes that give a running cluster the settings of the file. It does not matter whether the file has
 * changed or somebody has changed a node by hand.
 * The settings that kubeadm keeps for later joins change last, so that a setting that breaks nodes never gets there.
 */
export function planSettings(
  planning: Planning,
  contexts: readonly NodeContext[],
  { api, prepared, addresses, kubeProxy, rollout, forgotten = [] }: SettingsNeeds,
): SettingsSteps {
  const { wide, defaults, board } = planning;
  const changing = contexts.filter((context) => takesTurns(planning, context));
  const kubelets = planKubelets(planning, changing, { prepared, rollout });
  const restarted = contexts.filter(({ node }) => isPlanned(kubelets.byNode.get(node.name)));
  // Afterwards, API servers may trust only kubelet certificates from the cluster's CA.
  const certificates = byNode(restarted, (context) =>
    planCertificate(planning, context, after(addresses, kubelets.byNode.get(context.node.name))),
  );
  const machines = ofNodes(prepared, contexts.filter(isControlPlane)).map(({ machine }) => machine);
  const needs = [...after(...unrefused([...machines, ...certificates.values()]), ...kubelets.last), ...forgotten];
  const turns = new Turns(board, { needs, controlPlanes: servingNodes(joinedControlPlanes(planning, contexts)) });
  const proofs = planComponents(planning, contexts, turns);
  const components = turns.last();
  planCertificateRenewal(planning, contexts, turns);
  const ofControlPlanes = {
    name: KUBEADM,
    document: clusterConfiguration(wide, defaults),
    countsAsNothing: () => false,
  };
  const ofKubelets = { name: KUBELET, document: kubeletConfiguration(wide, defaults), countsAsNothing: kubeletZeros };
  const shared = [
    // During an upgrade, kubeadm changes its configuration with the first control plane.
    hasOtherVersion(planning)
      ? undefined
      : planDocument(planning, ofControlPlanes, {
          ...COMPONENTS_STEP,
          needs: [...api, ...after(...components, kubeProxy)],
        }),
    planDocument(planning, ofKubelets, { ...KUBELETS_STEP, needs: [...api, ...after(...kubelets.last)] }),
  ];
  planOldFiles(planning, contexts, [...turns.needs(), ...after(shared[0])]);
  planKubeProxySettings(planning, [...api, ...after(...kubelets.last, kubeProxy)]);
  return { restarts: [...kubelets.last, ...turns.last()], shared, certificates, proofs };
}

const COMPONENTS_STEP = {
  id: 'cluster/control-plane-settings',
  title: 'change the settings for joining control planes',
};
const KUBELETS_STEP = { id: 'cluster/kubelet-settings', title: 'change the settings for joining kubelets' };

function planDocument(
  planning: Planning,
  wanted: WantedDocument,
  draft: Pick<Draft, 'id' | 'title' | 'needs'>,
): SomeStep {
  // Joins and upgrades wait for this step. kubeadm would fail in them, because it reads the document.
  const why = whyUnreadable(planning, wanted.name);
  if (why !== undefined) return planning.board.refuse(draft.id, undefined, why);
  const change = documentChange(planning, wanted);
  return change && planning.board.add({ ...draft, on: { anyOf: CONTROL_PLANES }, actions: [goal(change)] });
}
