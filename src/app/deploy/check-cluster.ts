import { everyHostPackage } from '../../catalogue/distributions.ts';
import type { ReportVerdict } from '../../contract/report.ts';
import { showsFatalSets } from '../../rules/services/proxy-nft.ts';
import { proxyHasFragileNft } from '../../catalogue/release.ts';
import { kubeVipProbes } from '../../facts/adoption/kube-vip.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { manualFlagProbes } from '../../planners/upgrade/manual-flags.ts';
import { preflightProbes } from '../../rules/preflight/preflight-rules.ts';
import { count } from '../../util/count.ts';
import { readLock, writeLock } from '../artifacts/artifact-lock.ts';
import { everything } from '../artifacts/wanted-artifacts.ts';
import { checkConsents } from '../consents/check-consents.ts';
import { PREVIEW, type Consents } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { observeSettled } from '../look/observe-settled.ts';
import { doubtLines, refuseDisputed } from '../refusals/refuse-disputed.ts';
import { creatorProbes, refuseForeignCluster } from '../refusals/refuse-foreign-cluster.ts';
import { fromMirror, publishedFor, type ArtifactSource, type SourceWish } from '../releases/artifact-source.ts';
import { clusterSites } from '../releases/cluster-sites.ts';
import { sourceToCheck } from '../releases/source-for-version.ts';
import { HostKeyPins } from './host-key-pins.ts';
import { howToGoOn, judgePreflight, type PreflightContext } from './preflight.ts';
import type { Snapshot } from '../../facts/snapshot.ts';

/** The exit code is the one with which `apply` would end because of errors, warnings or unreachable nodes. */
export interface Checked extends ReportVerdict {
  /** The next thing to do. Undefined if nothing prevents the deployment. */
  readonly next: string | undefined;
}

export interface CheckContext extends Omit<PreflightContext, 'purpose'> {
  readonly consents: Consents;
  /** Source of the deployment. A bundle decides from where nodes get packages. */
  readonly source?: SourceWish | undefined;
}

/**
 * Runs only preflight: looks at every machine and judges it. Needs no artifacts and changes nothing. Throws `usage` if
 * `--allow` names an unknown check or node, and `locked`.
 * Throws `refused` if nodes must download programs that are not published.
 */
export async function checkCluster(loaded: LoadedCluster, context: CheckContext): Promise<Checked> {
  checkConsents(loaded.cluster, context.consents);
  context.onProgress(`inspecting ${count(loaded.cluster.nodes.length, 'machine')}`);
  const { pull } = loaded.cluster.wide;
  // Without `--source`, choose a source as apply does, but only if that can reject the plan.
  const source = context.source === undefined && pull === undefined ? undefined : await chosenSource(loaded, context);
  if (source !== undefined && pull !== undefined) publishedFor(source, pull);
  // A bundle can be checked now. Other sources would have to build or download first.
  if (context.source?.source === 'bundle') await source?.obtain(everything(source, source.architectures));
  const packages = source?.packages ?? fromMirror;
  const snapshot = await observeSettled(checkProbes(loaded), {
    ...context,
    purpose: PREVIEW,
    controlPlanes: controlPlaneIds(loaded.cluster.nodes),
  });
  HostKeyPins.of(loaded, { ...context, writeLock })?.review(snapshot);
  refuseDisputed(loaded.cluster.nodes, snapshot);
  refuseForeignCluster(loaded.cluster.nodes, snapshot);
  for (const line of doubtLines(loaded.cluster.nodes, snapshot)) context.onProgress(line);
  const hasFragileNft = await meetsFragileNft(loaded, snapshot, async () => source ?? chosenSource(loaded, context));
  const judged = await judgePreflight(
    loaded,
    snapshot,
    { ...context, purpose: PREVIEW, packages, architectures: source?.architectures, hasFragileNft },
    context.consents.allowed,
  );
  const { report, exitCode, errors, warnings } = judged;
  return { report, exitCode, next: errors.length + warnings.length > 0 ? howToGoOn(judged) : undefined };
}

/** Chooses a source only if its images matter. */
async function meetsFragileNft(
  { cluster }: LoadedCluster,
  snapshot: Snapshot,
  sourceOf: () => Promise<ArtifactSource>,
): Promise<boolean> {
  const needsImages = cluster.wide.kubeProxyMode === 'nftables' && showsFatalSets(snapshot);
  return needsImages && proxyHasFragileNft((await sourceOf()).release);
}

function checkProbes({ cluster }: LoadedCluster): readonly ProbeRequest[] {
  const firewalls = cluster.wide.machines?.firewall === undefined ? [] : [{ probe: 'machine' } as const];
  // It brings the packet filter of members.
  const sets = cluster.wide.kubeProxyMode === 'nftables' ? [{ probe: 'file-health' } as const] : [];
  return [
    ...preflightProbes,
    ...firewalls,
    ...sets,
    ...(cluster.wide.virtualAddress === undefined ? [] : kubeVipProbes),
    ...manualFlagProbes,
    ...creatorProbes,
    ...everyHostPackage.map((name) => ({ probe: 'package', name }) as const),
  ];
}

async function chosenSource({ path, cluster }: LoadedCluster, context: CheckContext): Promise<ArtifactSource> {
  const file = await readLock(path);
  const upstream = { sites: clusterSites(cluster) };
  const { kubernetesVersion, runtimeVersions: named } = cluster.wide;
  return sourceToCheck(kubernetesVersion, context.source, { ...context, lock: file?.lock, upstream, named });
}
