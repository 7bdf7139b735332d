import { clusterKey } from '../../facts/keys.ts';
import { imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { constant, sharedDocument } from '../../model/scope.ts';
import { COREDNS_WORKLOAD } from '../../parts/addons/coredns/coredns-objects.ts';
import { applyPart, partContext } from '../built-ins/part-actions.ts';
import { coreDnsConfig } from '../built-ins/plan-kubeadm-built-ins.ts';
import { PATCHES_DIR } from '../documents/patches.ts';
import type { Turns } from '../board/turns.ts';
import { KUBEADM_API } from '../documents/kubeadm-shared.ts';
import { sharedText } from '../documents/shared-text.ts';
import type { Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal, type Gate } from '../board/step-types.ts';

const KUBE_PROXY_WORKLOAD = 'kube-system/DaemonSet/kube-proxy';

const workloadsKey = clusterKey(
  'add-ons of kubeadm',
  ({ workloads }) => [COREDNS_WORKLOAD, KUBE_PROXY_WORKLOAD].filter((name) => name in workloads),
  (names) => names.join(' '),
);

const configuration = sharedDocument({
  apiVersion: KUBEADM_API,
  kind: 'UpgradeConfiguration',
  node: { patches: { directory: constant(PATCHES_DIR) } },
});

/**
 * Drafts the new versions of CoreDNS and kube-proxy, if the cluster has them.
 * CoreDNS gets only its image. kubeadm replaces kube-proxy as a whole, so kubewright's changes follow as a patch.
 */
export function upgradeBuiltIns(
  planning: Planning,
  contexts: readonly NodeContext[],
  turns: Turns,
  gates: readonly Gate[],
): void {
  const { board, release, parts } = planning;
  const context = partContext(planning, contexts);
  const images = { [COREDNS_WORKLOAD]: release.images.coredns, [KUBE_PROXY_WORKLOAD]: release.images['kube-proxy'] };
  const present = (board.read(undefined, workloadsKey) ?? []).filter(
    (name) => name !== COREDNS_WORKLOAD || parts.dns.owner === 'kubewright',
  );
  const wanted = Object.fromEntries(Object.entries(images).filter(([name]) => present.includes(name)));
  const ofProxy = parts.kubeProxy.documents(context);
  const patches = {
    dnsConfig: coreDnsConfig(planning),
    ...(ofProxy.length > 0 && { kubeProxyPatch: board.texts.contentOf(sharedText(...ofProxy)) }),
  };
  turns.add({
    id: 'cluster/upgrade-addons',
    title: `upgrade ${differences(planning, wanted).join(' and ') || 'CoreDNS and kube-proxy'}`,
    on: { anyOf: CONTROL_PLANES },
    gates,
    actions: [
      goal({
        kind: 'addons-upgraded',
        images: wanted,
        nodeCount: contexts.length,
        config: board.texts.contentOf(sharedText(configuration)),
        ...patches,
      }),
      ...applyPart(planning, parts.dns, context),
      ...applyPart(planning, parts.kubeProxy, context),
    ],
  });
}

/** `CoreDNS from 1.14.2 to 1.14.6`, for each add-on whose version changes. */
function differences({ board }: Planning, images: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(images).flatMap(([workload, image]) => {
    const versionKey = clusterKey(
      `version of ${workload}`,
      ({ workloads }) => imageVersion(workloads[workload]?.images?.[0] ?? ''),
      String,
    );
    const [from, to] = [board.read(undefined, versionKey) || 'another version', imageVersion(image)];
    return from === to ? [] : [`${workload === COREDNS_WORKLOAD ? 'CoreDNS' : 'kube-proxy'} from ${from} to ${to}`];
  });
}
