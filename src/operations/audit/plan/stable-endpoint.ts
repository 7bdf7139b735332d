import { isNode } from '../rules/evidence/machine.ts';
import { KUBEADM, KUBE_PROXY_KUBECONFIG, KUBE_PROXY_WORKLOAD } from '../../../facts/shared-names.ts';
import { isPlanned, after, type StepHandle, type StepsByNode } from '../../../planners/board/step-handle.ts';
import { planKubeconfigs } from './endpoint-kubeconfigs.ts';
import { offerEndpointProofs } from './endpoint-proofs.ts';
import { planEndpointProxies } from './endpoint-proxies.ts';
import { planServingNames } from './endpoint-serving-names.ts';
import { endpointTarget, leadsNowhere, type EndpointTarget } from './endpoint-target.ts';
import { repairsOf, type RepairPlanning } from './repair-planning.ts';
import { planSharedEdit, type EntryEdit } from './shared-edit.ts';
import { withValue } from '../../../planners/documents/yaml-edit.ts';

/**
 * Drafts the change to an endpoint that does not name a single machine. Each step comes after those that it relies on.
 * First, every certificate gets the name. Then the proxies start, and each machine proves that the endpoint answers
 * there. kube-proxy and the files on machines follow. Settings for machines that join change last, so shared state
 * never names an address that nobody serves. If a step is refused, those that rely on it are refused too.
 * `before`: steps that restart API servers.
 */
export function planStableEndpoint(planning: RepairPlanning, before: readonly StepHandle[]): void {
  if (repairsOf(planning, 'stable-endpoint').length === 0) return;
  const target = endpointTarget(planning);
  const why = leadsNowhere(planning, target);
  if (why !== undefined) return leaveToHand(planning, target, why);
  const certificates = planServingNames(planning, target, before);
  const proxies: StepsByNode = target.isOurs ? planEndpointProxies(planning, target, certificates) : new Map();
  const proofs = offerEndpointProofs(planning, target, (node) => [...certificates, proxies.get(node)]);
  const ofAllNodes = planning.view.machines.filter(isNode).map(({ name }) => proofs.get(name));
  if (![...proxies.values()].some(isPlanned)) sayUnchanged(planning, target);
  const edits = sharedEdits(planning, target);
  const isOfProxy = ({ configMap }: EntryEdit): boolean => configMap === KUBE_PROXY_KUBECONFIG.configMap;
  const kubeProxy = planSharedEdit(planning, {
    id: 'shared/kube-proxy-endpoint',
    title: `point kube-proxy to ${target.host}`,
    needs: after(...ofAllNodes),
    edits: edits.filter(isOfProxy),
    restarts: KUBE_PROXY_WORKLOAD,
  });
  const files = planKubeconfigs(planning, target, { certificates, proxies, proofs });
  planSharedEdit(planning, {
    id: 'shared/endpoint',
    title: `point joining machines to ${target.host}`,
    needs: after(...ofAllNodes, ...files, kubeProxy),
    edits: edits.filter((edit) => !isOfProxy(edit)),
  });
}

function leaveToHand(planning: RepairPlanning, { host, server }: EndpointTarget, why: string): void {
  const codes = [...new Set(repairsOf(planning, 'stable-endpoint').map(({ code }) => code))];
  const steps = [
    `${why}, but the cluster has the controlPlaneEndpoint ${host}. kubewright points nothing to it`,
    `make ${server} lead to every API server, on every machine`,
    'then run the command again',
  ];
  planning.byHand.push(...codes.map((code) => ({ code, steps })));
}

/**
 * Reports places that have the right value and still lead to one machine.
 * No new text fixes that, only a change of the server behind the name.
 */
function sayUnchanged(planning: RepairPlanning, target: EndpointTarget): void {
  for (const { code, shared } of repairsOf(planning, 'stable-endpoint')) {
    const same = shared.filter(({ configMap, value }) => value === targetIn(configMap, target));
    const steps = same.map(
      ({ configMap, key, path }) =>
        `${path} in ${key} of ConfigMap ${configMap} is correctly ${targetIn(configMap, target)}, but that name means only one control plane`,
    );
    if (steps.length > 0)
      planning.byHand.push({
        code,
        steps: [...steps, `make ${target.server} lead to every API server, on every machine`],
      });
  }
}

/** kubeadm uses host and port, and other places use a whole URL. */
function targetIn(configMap: string, { server }: EndpointTarget): string {
  return configMap === KUBEADM.configMap ? server.replace('https://', '') : server;
}

/** Edits of the places in shared state that lead to one machine. */
function sharedEdits(planning: RepairPlanning, target: EndpointTarget): readonly EntryEdit[] {
  return repairsOf(planning, 'stable-endpoint').flatMap(({ code, shared }) =>
    shared.map(({ configMap, key, path }) => {
      const value = targetIn(configMap, target);
      const [namespace = '', name = ''] = configMap.split('/');
      const byHand = [
        { code, steps: [`kubectl -n ${namespace} edit configmap ${name}: in ${key}, set ${path} to ${value}`] },
      ];
      return { configMap, key, edit: (text: string) => withValue(text, path, value), byHand };
    }),
  );
}
