import { dnsCacheImage } from '../../../catalogue/components.ts';
import { foundNetworkOf } from '../../../facts/found-network.ts';
import { clusterKey, dnsCacheUsersKey } from '../../../facts/keys.ts';
import { KUBELET_CONFIG } from '../../../facts/kubernetes-paths.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_WORKLOAD, podNameServers } from '../../../model/dns-cache.ts';
import { dnsCache } from '../../../parts/addons/dns-cache/dns-cache.ts';
import { isFields } from '../../../util/fields.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { after, finished, isPlanned, isRefused, ofNodes } from '../../board/step-handle.ts';
import { CONTROL_PLANES, means } from '../../board/step-types.ts';
import { applyPart, partContext, removePart } from '../../built-ins/part-actions.ts';
import { hostIdOfNode, takesTurns, type Planning } from '../../planning/planning.ts';
import { kubeletStep } from '../../settings/plan-kubelets.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

const STEP = { id: `cluster/${dnsCache.name}`, on: { anyOf: CONTROL_PLANES } } as const;
/** A node may have to pull the image. */
const ANSWER_SECONDS = 180;
/** For pods that are just ending. */
const UNUSED_SECONDS = 30;
const SHOWN_PODS = 10;

const isInstalled = ({ parts }: Planning): boolean =>
  parts.found?.some(({ name }) => name === DNS_CACHE_WORKLOAD) === true;

/**
 * Installs the DNS cache. All later steps wait until it answers on the members, because new settings and an upgrade
 * both give its address to kubelets. Nodes that join or are not Ready get the address first: their cache needs a
 * working kubelet, and pods ask the DNS service meanwhile.
 */
export function startDnsCache(
  { planning, contexts, notes }: Deployment,
  { api, prepared, members, builtIns }: Reached<'api' | 'prepared' | 'members' | 'builtIns'>,
): Reached<'api' | 'builtIns'> {
  const { board, parts, wide, release } = planning;
  if (!parts.addons.includes(dnsCache)) return { api, builtIns };
  for (const other of otherCaches(planning)) {
    const why = `the cluster has another DNS cache, ${other}, and both need the same interface. Keep that one, or remove it first`;
    notes.refused.push({ about: { key: 'spec.dns.cache' }, why });
  }
  if (!isInstalled(planning) && release.imageSet !== 'published')
    notes.risks.push(`source go does not build NodeLocal DNSCache, so each node pulls ${dnsCacheImage.name}`);
  const installed = board.add({
    ...STEP,
    title: dnsCache.steps.install,
    needs: [...api, ...finished(...ofNodes(prepared, members).map(({ images }) => images))],
    actions: applyPart(planning, dnsCache, partContext(planning, contexts)),
  });
  const switching = members.filter(
    (context) =>
      takesTurns(planning, context) &&
      board.account.of(context.node.name)?.isUp === true &&
      !usesCache(planning, context),
  );
  if (switching.length > 0)
    notes.risks.push(
      `new pods ask ${DNS_CACHE_ADDRESS} for names. NetworkPolicies that limit their egress must allow port 53 ${allowedTargetOf(planning)}`,
    );
  const name = `kubernetes.default.svc.${wide.network.dnsDomain}`;
  const checks = switching.map((context) => {
    const hostId = hostIdOfNode(context);
    const check = board.addMeans({
      id: `${context.node.name}/dns-cache`,
      title: 'wait until the DNS cache answers',
      on: { hostId },
      needs: after(installed, ...builtIns.all, prepared.get(context.node.name)?.images),
      actions: [means({ kind: 'dns-cache-answers', name, deadlineSeconds: ANSWER_SECONDS })],
    });
    // A hold does not pass on a refusal.
    if (isRefused(check)) board.refuseWith(kubeletStep(context.node.name), hostId, check);
    return check;
  });
  const answers = board.shared(after(...checks));
  board.hold(answers);
  return { api: [...api, ...answers], builtIns: { ...builtIns, all: [...builtIns.all, installed] } };
}

function otherCaches({ parts: { found = [] }, addonWork = [] }: Planning): readonly string[] {
  const running = found.flatMap(({ name, openings = [] }) =>
    name !== DNS_CACHE_WORKLOAD && openings.some((each) => each.for === 'dns-cache') ? name : [],
  );
  const coming = addonWork.flatMap((work) =>
    'entry' in work && work.hasDnsCache ? `the add-on ${work.entry.name}` : [],
  );
  return running.length > 0 ? running : coming;
}

function usesCache({ board }: Planning, context: NodeContext): boolean {
  const file = board.peekHost(hostIdOfNode(context))?.files[KUBELET_CONFIG];
  const config = file?.type === 'file' ? readYaml(file.text ?? '') : undefined;
  const servers = isFields(config) ? config['clusterDNS'] : undefined;
  return Array.isArray(servers) && servers.includes(DNS_CACHE_ADDRESS);
}

/**
 * Removes a cache that is switched off, if every node shows that no pod has its address. Otherwise it stays for a later
 * run. The nodes check again after all other steps, because a pod may start before its kubelet has changed.
 */
export function endDnsCache(
  { planning, contexts, isRunning, notes }: Deployment,
  { members, joining }: Reached<'members' | 'joining'>,
): Reached<'keptParts'> {
  const { board, parts } = planning;
  if (!isRunning || parts.addons.includes(dnsCache) || !isInstalled(planning)) return { keptParts: parts };
  const why = whyItStays(
    planning,
    contexts.filter((context) => !joining.includes(context)),
  );
  if (why !== undefined) {
    notes.risks.push(`spec.dns.cache is off, but ${dnsCache.title} stays ${why}`);
    return { keptParts: parts };
  }
  // Where the cache cannot start, the pods that clean up would not start either, and it could never be removed.
  const { cleanup: _cleanup, ...withoutCleanup } = dnsCache;
  const addon = board.read(undefined, runsEverywhereKey) === true ? dnsCache : withoutCleanup;
  const actions = removePart(planning, addon, partContext(planning, contexts));
  if (actions.length === 0) return { keptParts: parts };
  const needs = board.shared(after(...board.planned()));
  const checks = members.map((context) =>
    board.addMeans({
      id: `${context.node.name}/dns-cache`,
      title: 'check that no pod uses the DNS cache',
      on: { hostId: hostIdOfNode(context) },
      needs,
      actions: [means({ kind: 'dns-cache-unused', deadlineSeconds: UNUSED_SECONDS })],
    }),
  );
  const removed = board.add({ ...STEP, title: dnsCache.steps.remove, needs: [...needs, ...after(...checks)], actions });
  if (!isPlanned(removed)) return { keptParts: parts };
  // The firewalls close only afterwards.
  board.hold(after(removed));
  return { keptParts: { ...parts, found: (parts.found ?? []).filter(({ name }) => name !== DNS_CACHE_WORKLOAD) } };
}

const runsEverywhereKey = clusterKey(
  'all pods of the DNS cache are ready',
  ({ workloads: { [DNS_CACHE_WORKLOAD]: cache } }) => cache !== undefined && cache.ready >= cache.desired,
  String,
);

function whyItStays(planning: Planning, nodes: readonly NodeContext[]): string | undefined {
  const { board, wide } = planning;
  if (podNameServers(wide).includes(DNS_CACHE_ADDRESS)) return 'while spec.dns.clusterDNS has its address';
  const usersOn = (context: NodeContext) => board.read(hostIdOfNode(context), dnsCacheUsersKey);
  const pods = nodes.flatMap((context) => usersOn(context) ?? []);
  if (pods.length > 0) {
    const more = pods.length > SHOWN_PODS ? `, and ${pods.length - SHOWN_PODS} more` : '';
    return `for the pods that have its address: ${pods.slice(0, SHOWN_PODS).join(', ')}${more}. Recreate them, then run apply again`;
  }
  const unsure = nodes.filter(
    (context) =>
      !takesTurns(planning, context) ||
      board.account.of(context.node.name)?.isUp !== true ||
      usersOn(context) === undefined,
  );
  if (unsure.length > 0)
    return `until a run includes ${nameRanges(unsure.map(({ node }) => node.name))}, Ready and without a hold`;
  return board.refused().length > 0 ? 'until a run skips no step' : undefined;
}

/** Cilium counts the cache's address as the node's own, and `ipBlock` never matches those. */
function allowedTargetOf({ board, parts }: Planning): string {
  const agents = foundNetworkOf(board.peek())?.agents ?? [];
  return parts.network.name === 'cilium' || agents.some(({ product }) => product === 'cilium')
    ? 'in a rule without `to`, or with `toEntities: [host]`, because ipBlock does not match that address with Cilium'
    : 'of that address';
}
