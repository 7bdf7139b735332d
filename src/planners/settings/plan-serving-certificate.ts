import { SERVING_WORK_DIR, type ServingNamesAction } from '../../actions/kinds/serving-names.ts';
import { certificateKey, fileKey } from '../../facts/keys.ts';
import { CLUSTER_CA, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT, type NodeContext } from '../../model/cluster.ts';
import { canonicalIPv6 } from '../../model/ipv6.ts';
import { addressInRange } from '../../model/ranges.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';
import type { Turns } from '../board/turns.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { KUBEADM_API, clusterConfiguration } from '../documents/kubeadm-shared.ts';
import { nodeText } from '../documents/shared-text.ts';
import { joinStateOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';
import { fileOfNode } from '../machine/file-of-node.ts';
import { KEEPALIVED_CONFIG, configuredAddresses, type HeldAddress } from '../../facts/virtual-address.ts';

const CERTIFICATE = `${PKI_DIR}/apiserver.crt`;
/** The names that the certificate of this node may have from a cluster file, one in each line. */
const GIVEN_NAMES = `${CONFIG_DIR}/certificate-names`;

/**
 * Drafts a new serving certificate for an API server that lacks names of the file, or has names that were removed from
 * the file. The API server loads it without a restart.
 * Names that were never in the file stay, because somebody may use them.
 */
export function planServingCertificate(planning: Planning, context: NodeContext, turns: Turns): void {
  const { board, wide } = planning;
  const { node } = context;
  const hostId = hostIdOfNode(context);
  board.look(
    { probe: 'certificate', path: CERTIFICATE },
    { probe: 'file', path: CERTIFICATE, text: false },
    { probe: 'file', path: GIVEN_NAMES, text: true },
  );
  if (joinStateOf(planning, context) !== 'joined') return;
  const file = board.read(hostId, fileKey(CERTIFICATE));
  const now = board.read(hostId, certificateKey(CERTIFICATE));
  // A certificate has the bytes of an IPv6 address, whatever its spelling in the file.
  const missing = wide.certSANs.map(canonicalIPv6).filter((name) => now?.includes(name) === false);
  const inUse = formerAddresses(planning, context).map(({ address }) => address);
  const removed = removedNames(planning, context).filter(
    (name) => now?.includes(name) === true && !inUse.includes(name),
  );
  if (file?.type !== 'file' || now === undefined || missing.length + removed.length === 0) return;
  const action = goal({ ...reissue(planning, context, { now, missing, removed }), was: file.sha256 });
  // The list comes first and keeps the names that go, so it covers the old and the new certificate.
  const given = [...wide.certSANs.map(canonicalIPv6), ...removed, ...inUse].map((name) => `${name}\n`).join('');
  const list = goal(
    fileOfNode(planning, context, { path: GIVEN_NAMES, mode: '644', text: `# Written by kubewright.\n${given}` }),
  );
  turns.add({
    id: `${node.name}/serving-certificate`,
    title: titleOf(missing, removed),
    on: { hostId },
    actions: [list, action],
  });
}

/** Virtual addresses that the control plane still serves, and that the cluster file no longer has. */
export function formerAddresses({ board, wide }: Planning, context: NodeContext): readonly HeldAddress[] {
  const configured = configuredAddresses(board.read(hostIdOfNode(context), fileKey(KEEPALIVED_CONFIG)));
  return configured.filter(({ address }) => address !== wide.virtualAddress);
}

/** Removes virtual addresses from the certificate, after their last use. */
export function planFormerNames(
  planning: Planning,
  context: NodeContext,
  former: readonly HeldAddress[],
  turns: Turns,
): void {
  const hostId = hostIdOfNode(context);
  const now = planning.board.read(hostId, certificateKey(CERTIFICATE)) ?? [];
  const wanted = new Set<string>([...planning.wide.certSANs, context.node.address.openFor(context.node.name)]);
  const removed = former.map(({ address }) => address).filter((name) => now.includes(name) && !wanted.has(name));
  if (removed.length === 0) return;
  const actions = [goal(reissue(planning, context, { now, missing: [], removed }))];
  turns.add({ id: `${context.node.name}/former-names`, title: titleOf([], removed), on: { hostId }, actions });
}

type Names = Readonly<Record<'now' | 'missing' | 'removed', readonly string[]>>;

function reissue(planning: Planning, context: NodeContext, { now, missing, removed }: Names): ServingNamesAction {
  const { node } = context;
  const names = [...now, ...missing].filter((name) => !removed.includes(name));
  return {
    kind: 'serving-names',
    names: missing,
    ...(removed.length > 0 && { without: removed }),
    certificate: CERTIFICATE,
    key: `${PKI_DIR}/apiserver.key`,
    authority: CLUSTER_CA,
    authorityKey: `${PKI_DIR}/ca.key`,
    config: planning.board.texts.add(certificateConfig(planning, context, names)),
    shownAt: `${node.address.openFor(node.name)}:${API_SERVER_PORT}`,
  };
}

function titleOf(missing: readonly string[], removed: readonly string[]): string {
  if (removed.length === 0) return `add ${missing.join(', ')} to the certificate of the API server`;
  const removal = `remove ${removed.join(', ')} from the certificate of the API server`;
  return missing.length === 0 ? removal : `${removal}, and add ${missing.join(', ')}`;
}

/**
 * The names that only earlier files had. kubeadm's ClusterConfiguration has the names of the last file that reached all
 * control planes. Only the node's own list has those of an interrupted run.
 * The names that kubeadm gives every certificate cannot be removed.
 */
function removedNames({ board, wide }: Planning, context: NodeContext): readonly string[] {
  const { node } = context;
  const ofKubeadm = [
    node.name,
    node.address.openFor(node.name),
    wide.endpoint.host,
    addressInRange(wide.network.serviceCIDR, 1),
  ];
  const list = board.read(hostIdOfNode(context), fileKey(GIVEN_NAMES));
  const given = list?.type === 'file' ? (list.text ?? '').split('\n') : [];
  const now = [...new Set([...(heldConfiguration(board)?.apiServer?.certSANs ?? []).map(canonicalIPv6), ...given])];
  return now.filter(
    (name) =>
      !wide.certSANs.some((wanted) => canonicalIPv6(wanted) === name) &&
      !ofKubeadm.some((own) => own === name) &&
      !/^kubernetes(\.|$)/.test(name),
  );
}

/** The input from which kubeadm makes the certificate of this node. */
export function certificateConfig(
  { wide, defaults }: Planning,
  { node }: NodeContext,
  certSANs: readonly string[],
): string {
  const localAPIEndpoint = { advertiseAddress: node.address.openFor(node.name), bindPort: API_SERVER_PORT };
  const init = {
    apiVersion: KUBEADM_API,
    kind: 'InitConfiguration',
    localAPIEndpoint,
    nodeRegistration: { name: node.name },
  };
  const shared = clusterConfiguration(wide, defaults);
  return [init, { ...shared, certificatesDir: SERVING_WORK_DIR, apiServer: { certSANs } }].map(nodeText).join('---\n');
}
