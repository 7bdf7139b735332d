import type { Action } from '../../actions/action.ts';
import { NEW_ENCRYPTION_FILE, NEW_KEYS_DIR } from '../../actions/kinds/cluster-keys.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { constant, sharedDocument } from '../../model/scope.ts';
import type { Planned } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { after, byNode, ofNodes, type DraftNeed, type StepHandle, type StepsByNode } from '../board/step-handle.ts';
import { goal, means } from '../board/step-types.ts';
import { partContext } from '../built-ins/part-actions.ts';
import { phaseConfiguration } from '../documents/kubeadm-node.ts';
import { clusterConfiguration } from '../documents/kubeadm-shared.ts';
import { nodeText, sharedText } from '../documents/shared-text.ts';
import { firstImages } from '../machine/first-images.ts';
import type { Preparation } from '../machine/prepare.ts';
import {
  CA_SLOT,
  hostIdOfNode,
  peerURLOf,
  PIN_SLOT,
  TOKEN_SLOT,
  traitsOf,
  type Planning,
} from '../planning/planning.ts';
import { chainActions, COMPANY_CA_SLOTS } from './company-ca.ts';
import { initActions, initContent, initId, planCleanInit, UNCHECKED, type Creation } from './init.ts';
import { mayConnectFromOtherAddress, peerCertificateToJoin } from './moving-control-planes.ts';
import { planProxy } from './plan-proxy.ts';
import { secretActions, sharedSecrets } from './shared-secrets.ts';

/** What a founding needs from the phases before it. */
interface Ground {
  readonly hosts: readonly HostFacts[];
  readonly prepared: ReadonlyMap<string, Preparation>;
}

const KEYS_STEP = 'cluster/keys';
const MAKE_TOKEN = means({ kind: 'token-generate', slot: TOKEN_SLOT });

/** The values of `FoundingRecord.fixed` for one founder. */
export function fixedValues({ node, wide }: NodeContext): Readonly<Record<string, string>> {
  return {
    'the name of the node': node.name,
    'the address of the node': node.address.openFor(node.name),
    'metadata.name': wide.name,
    'spec.kubernetes.version': wide.kubernetesVersion,
    'spec.network.podCIDR': rangesOf(wide.network, 'podCIDR'),
    'spec.network.serviceCIDR': rangesOf(wide.network, 'serviceCIDR'),
    'spec.dns.domain': wide.network.dnsDomain,
  };
}

/**
 * Drafts a new cluster on all its control planes. Each first gets everything that it needs from the others.
 * None starts before all have that, so a later run can start each one that is left.
 */
export function planFounding(planning: Planning, founders: readonly NodeContext[], ground: Ground): Creation {
  const prepared = ofNodes(ground.prepared, founders);
  // No founder gets new keys while another one has those of an earlier attempt.
  const cleaned = after(...founders.map((context) => planCleanInit(planning, context)));
  const keys = planKeys(planning, founders, after(...prepared.map(({ machine }) => machine)));
  const proxies = planProxies(planning, founders, ground, after(keys));
  const ready = founders.map((context) => {
    const { name } = context.node;
    const needs = [...cleaned, ...after(ground.prepared.get(name)?.images, keys, proxies.get(name))];
    return planFounder(planning, context, { ...ground, founders }, needs);
  });
  const inits = founders.map((context) => planStart(planning, context, { ...ground, isLate: false }, after(...ready)));
  return { inits, token: keys, authority: keys, proxies };
}

/** Drafts the start of the founders that an earlier run has prepared. They keep their data and their keys. */
export function planUnfinishedFounders(
  planning: Planning,
  founders: readonly NodeContext[],
  starting: Starting,
): Creation {
  const [first] = founders;
  const prepared = ofNodes(starting.prepared, founders).flatMap(({ machine, images }) => [machine, images]);
  const token =
    first &&
    planning.board.addMeans({
      id: KEYS_STEP,
      title: 'make a bootstrap token',
      on: { hostId: hostIdOfNode(first) },
      needs: after(...prepared),
      actions: [MAKE_TOKEN],
    });
  const proxies = planProxies(planning, founders, starting, []);
  const needs = after(token, ...proxies.values());
  return { inits: founders.map((context) => planStart(planning, context, starting, needs)), token, proxies };
}

function planProxies(
  planning: Planning,
  founders: readonly NodeContext[],
  { prepared }: Ground,
  needs: readonly DraftNeed[],
): StepsByNode {
  return byNode(founders, (context) => planProxy(planning, context, prepared.get(context.node.name)?.machine, needs));
}

/** Any founder can make the keys, because it keeps nothing of that work. */
function planKeys(planning: Planning, [maker]: readonly NodeContext[], needs: readonly DraftNeed[]): StepHandle {
  const traits = maker && traitsOf(planning, maker);
  if (maker === undefined || traits === undefined)
    return planning.board.refuse(KEYS_STEP, maker && hostIdOfNode(maker), UNCHECKED);
  return planning.board.addMeans({
    id: KEYS_STEP,
    title: 'make the keys of the cluster',
    on: { hostId: hostIdOfNode(maker) },
    needs,
    actions: [MAKE_TOKEN, keysAction(planning, maker, traits)],
  });
}

function keysAction({ board, wide, defaults }: Planning, maker: NodeContext, traits: HostTraits): Planned<Action> {
  const elsewhere = sharedDocument({ certificatesDir: constant(NEW_KEYS_DIR) });
  const shared = sharedText({ ...clusterConfiguration(wide, defaults), ...elsewhere });
  const ca = `${NEW_KEYS_DIR}/ca.crt`;
  const secrets = sharedSecrets(defaults).map(({ path, slot }) => ({
    path: path === ENCRYPTION_CONFIG ? NEW_ENCRYPTION_FILE : path.replace(PKI_DIR, NEW_KEYS_DIR),
    slot,
  }));
  return means({
    kind: 'cluster-keys',
    config: board.texts.contentOf(`${nodeText(phaseConfiguration(maker, traits))}---\n${shared}`),
    files: [...secrets, { path: ca, slot: CA_SLOT }],
    pin: { path: ca, slot: PIN_SLOT },
    ...(wide.companyCa !== undefined && { ca: COMPANY_CA_SLOTS }),
  });
}

const peerOf = ({ node }: NodeContext): string => peerURLOf(node.address.openFor(node.name));

function planFounder(
  planning: Planning,
  context: NodeContext,
  { hosts, founders }: Ground & { readonly founders: readonly NodeContext[] },
  needs: readonly DraftNeed[],
): StepHandle {
  const node = context.node.name;
  const [id, hostId] = [`${node}/keys-and-data`, hostIdOfNode(context)];
  const traits = traitsOf(planning, context);
  if (traits === undefined) return planning.board.refuse(id, hostId, UNCHECKED);
  const members = founders.map((each) => `${each.node.name}=${peerOf(each)}`);
  return planning.board.add({
    id,
    title: 'prepare the control plane',
    on: { hostId },
    needs,
    actions: [
      means({ kind: 'etcd-founded', node, peerURL: peerOf(context), image: etcdOf(planning.release).image, members }),
      ...secretActions(planning.defaults),
      ...chainActions(planning, context),
      ...(mayConnectFromOtherAddress(planning, context) ? peerCertificateToJoin(planning, context) : []),
      goal({
        kind: 'founder-prepared',
        node,
        config: initContent(planning, context, traits, hosts),
        members: founders.map((each) => each.node.name),
        fixed: fixedValues(context),
      }),
    ],
  });
}

interface Starting extends Ground {
  /** Another founder has finished, so the cluster has its shared objects. */
  readonly isLate: boolean;
}

function planStart(
  planning: Planning,
  context: NodeContext,
  { hosts, isLate }: Starting,
  needs: readonly DraftNeed[],
): StepHandle {
  const [id, hostId] = [initId(context), hostIdOfNode(context)];
  const traits = traitsOf(planning, context);
  if (traits === undefined) return planning.board.refuse(id, hostId, UNCHECKED);
  const config = initContent(planning, context, traits, hosts);
  const ofProxy = isLate ? [] : planning.parts.kubeProxy.documents(partContext(planning, [context]));
  return planning.board.add({
    id,
    title: 'create the cluster',
    on: { hostId },
    needs,
    actions: initActions(planning, context, {
      config,
      founder: isLate ? 'late' : 'early',
      firstImages: firstImages(planning),
      ...(ofProxy.length > 0 && { kubeProxyPatch: planning.board.texts.contentOf(sharedText(...ofProxy)) }),
    }),
  });
}
