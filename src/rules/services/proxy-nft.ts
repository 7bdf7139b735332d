import { configuredMode } from '../../facts/kube-proxy-state.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { NFT_CRASHED } from '../../facts/preflight/packet-filter.ts';
import type { PreflightFacts } from '../../facts/preflight/preflight-facts.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { definePreflightRule } from '../preflight/preflight-rule.ts';
import { complainOf } from '../rule.ts';

/** The first version whose sets crash older ones (kubernetes/kubernetes issue 136786). */
const FIRST_NEWER_NFT = '1.1.2';

/** What shows that such a set exists now. */
function fatalSets({ nft, whyChainsUnread }: PreflightFacts): readonly string[] {
  if (whyChainsUnread === NFT_CRASHED) return [`the node's own ${NFT_CRASHED}, so a newer one has written a set`];
  if (nft === undefined || compareVersions(nft.version, FIRST_NEWER_NFT) < 0) return [];
  return nft.plainSets.map((set) => `the node has nft ${nft.version}, and the set ${set}`);
}

export const showsFatalSets = (snapshot: Snapshot): boolean =>
  knownHosts(snapshot).some(([, { preflight, surroundings }]) =>
    [preflight, surroundings].some((facts) => facts !== undefined && fatalSets(facts).length > 0),
  );

export const proxyNftCrashes = definePreflightRule({
  code: 'proxy-nft-crashes',
  severity: 'warning',
  grades: 'on a node that already uses the mode nftables it is a notice',
  title: "kube-proxy's nft may crash on a set of the packet filter",
  why: 'nft 1.1.2 and later write named sets that crash the older nft in this image of kube-proxy. In the mode nftables, the services of the node then stop updating',
  fix: 'with source go, run kubewright artifacts lock --update, and make a new bundle if you use one. With source upstream, use Kubernetes 1.37 or later. Or declare the sets with typeof instead of type',
  judge: ({ wide, hasFragileNft, nodes, fresh, snapshot }) => {
    if (wide.kubeProxyMode !== 'nftables' || hasFragileNft !== true) return [];
    const isInUse = snapshot.cluster.state === 'known' && configuredMode(snapshot.cluster.value) === 'nftables';
    return nodes.flatMap(({ name }) => {
      const host = hostOfNode(snapshot, name);
      const own = fresh.find(({ node }) => node.name === name)?.preflight;
      const facts = own ?? (host.state === 'known' ? host.value.surroundings : undefined);
      const severity = own === undefined && isInUse ? 'notice' : 'warning';
      return complainOf(facts === undefined ? [] : fatalSets(facts), { node: name, severity });
    });
  },
});
