import { privateInfoKey } from '../../actions/kinds/cluster-info-access.ts';
import { isPlanned, type DraftNeed, type SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import { DISCOVERY_FILE } from '../documents/kubeadm-node.ts';
import type { NodeFile } from '../documents/patches.ts';
import { nodeText } from '../documents/shared-text.ts';
import { API_PROXY_CA } from '../files/api-proxy.ts';
import type { Planning } from '../planning/planning.ts';
import { certificateBlocks } from '../../model/pem.ts';

/** Drafts the access that the cluster file asks for. Returns the step only if it is planned. */
export function planClusterInfo({ board, wide }: Planning, api: readonly DraftNeed[]): SomeStep {
  board.look({ probe: 'file', path: DISCOVERY_FILE, text: true });
  if (wide.clusterInfo === undefined) return undefined;
  const step = board.add({
    id: 'cluster/cluster-info',
    title: `make cluster-info ${wide.clusterInfo}`,
    on: { anyOf: CONTROL_PLANES },
    needs: api,
    actions: [goal({ kind: 'cluster-info-access', isPrivate: wide.clusterInfo === 'private' })],
  });
  return isPlanned(step) ? step : undefined;
}

/** Also true if the user has deleted kubeadm's binding, and the file says nothing. */
export const hasPrivateClusterInfo = ({ board }: Planning): boolean => board.read(undefined, privateInfoKey) === true;

/**
 * What cluster-info would tell a node that joins. Its proxy has the CA by then. An intermediate has its issuers there,
 * and kubeadm would let the kubelet accept logins of all of them.
 */
export function discoveryFile({ wide: { endpoint }, chain = '' }: Planning): NodeFile {
  const [intermediate] = certificateBlocks(chain);
  const cluster = {
    server: `https://${endpoint.host}:${endpoint.port}`,
    ...(intermediate === undefined
      ? { 'certificate-authority': API_PROXY_CA }
      : { 'certificate-authority-data': Buffer.from(intermediate).toString('base64') }),
  };
  const kubeconfig = { apiVersion: 'v1', kind: 'Config', clusters: [{ name: '', cluster }] };
  return { path: DISCOVERY_FILE, mode: '644', text: nodeText(kubeconfig) };
}
