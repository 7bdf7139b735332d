import type { Action } from '../../../actions/action.ts';
import { balancersOf } from '../../../adoptable/plan/found-cluster.ts';
import { certificateKey, fileKey } from '../../../facts/keys.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT, type NodeContext } from '../../../model/cluster.ts';
import { addressesOf } from '../../../model/dual-stack.ts';
import type { Planned } from '../../../plan/plan.ts';
import { after, isPlanned, type StepHandle } from '../../../planners/board/step-handle.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import type { Turns } from '../../../planners/board/turns.ts';
import { API_PROXY_INPUTS, API_PROXY_UNIT, apiProxyFiles, apiProxyOf } from '../../../planners/files/api-proxy.ts';
import { fileOfNode } from '../../../planners/machine/file-of-node.ts';
import { planProxy } from '../../../planners/nodes/plan-proxy.ts';
import { hostIdOfNode, type Planning } from '../../../planners/planning/planning.ts';
import { certificateConfig } from '../../../planners/settings/plan-serving-certificate.ts';
import { isOrdinaryInCertificates } from '../../../rules/evidence/ordinary-words.ts';
import type { AdoptedNode, Adoption } from './adoption.ts';

const CERTIFICATE = `${PKI_DIR}/apiserver.crt`;

/**
 * Drafts the endpoint's name in all certificates, then the proxies, then a proof on each node that its proxy works.
 * Nothing uses the endpoint yet.
 */
export function planEndpoint({ planning, nodes, controlPlanes }: Adoption, turns: Turns): void {
  for (const { context, found } of controlPlanes) {
    const ofOthers = controlPlanes.flatMap((other) =>
      other.found === found ? [] : [other.found.name, ...addressesOf(other.context.node)],
    );
    planName(planning, context, ofOthers, turns);
  }
  const needs = turns.needs();
  turns.waitFor(
    ...nodes.map(({ context, found }) => {
      // The old balancer still has the port.
      const proxy = planProxy(
        planning,
        balancersOf(found).length > 0 ? withoutWorkerPort(context) : context,
        undefined,
        needs,
      );
      return isPlanned(proxy) ? planProof(planning, context, proxy) : undefined;
    }),
  );
}

export function withoutWorkerPort(context: NodeContext): NodeContext {
  const { workerPort: _port, ...endpoint } = context.wide.endpoint;
  return { ...context, wide: { ...context.wide, endpoint } };
}

/**
 * Kubespray writes the names and addresses of all control planes into each certificate.
 * With them, one could pretend to be another, which `verify` reports.
 */
function planName(planning: Planning, context: NodeContext, ofOthers: readonly string[], turns: Turns): void {
  const { board, wide } = planning;
  const { name, address } = context.node;
  const hostId = hostIdOfNode(context);
  const [file, now = []] = [board.read(hostId, fileKey(CERTIFICATE)), board.read(hostId, certificateKey(CERTIFICATE))];
  const names = [wide.endpoint.host, ...wide.certSANs].filter((wanted) => !now.includes(wanted));
  const without = ofOthers.filter((other) => now.includes(other) && !isOrdinaryInCertificates(other));
  if (file?.type !== 'file' || names.length + without.length === 0) return;
  const action = goal({
    kind: 'serving-names',
    names,
    ...(without.length > 0 && { without }),
    certificate: CERTIFICATE,
    key: `${PKI_DIR}/apiserver.key`,
    authority: CLUSTER_CA,
    authorityKey: `${PKI_DIR}/ca.key`,
    was: file.sha256,
    config: board.texts.add(
      certificateConfig(planning, context, [...now.filter((each) => !without.includes(each)), ...names]),
    ),
    shownAt: `${address.openFor(name)}:${API_SERVER_PORT}`,
  });
  turns.add({
    id: `${name}/serving-certificate`,
    title: 'change the names in the certificate of the API server',
    on: { hostId },
    actions: [action],
  });
}

function planProof({ board, wide, ca }: Planning, context: NodeContext, proxy: StepHandle): StepHandle {
  const actions = [
    means({
      kind: 'endpoint-answers',
      host: wide.endpoint.host,
      port: wide.endpoint.port,
      authority: board.texts.add(ca ?? ''),
    }),
  ];
  return board.addMeans({
    id: `${context.node.name}/prove-endpoint`,
    title: 'try the endpoint',
    on: { hostId: hostIdOfNode(context) },
    needs: after(proxy),
    actions,
  });
}

/**
 * Drafts the moment at which kubewright's proxy takes the port of Kubespray's.
 * By then, the kubelet and kube-proxy no longer use that port.
 */
export function planBalancer({ planning }: Adoption, { context, found }: AdoptedNode, turns: Turns): void {
  if (balancersOf(found).length === 0) return;
  const actions: readonly Planned<Action>[] = [
    ...balancersOf(found).map((path) => means({ kind: 'balancer-absent', path })),
    ...apiProxyFiles(apiProxyOf(context)).map((file) => goal(fileOfNode(planning, context, file))),
    goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
    means({
      kind: 'endpoint-answers',
      host: planning.wide.endpoint.host,
      port: API_SERVER_PORT,
      authority: planning.board.texts.add(planning.ca ?? ''),
    }),
  ];
  turns.add({
    id: `${found.name}/replace-balancer`,
    title: `serve 127.0.0.1:${API_SERVER_PORT} with kubewright's proxy`,
    on: { hostId: hostIdOfNode(context) },
    actions,
  });
}
