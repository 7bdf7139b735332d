import { architectures, type Architecture } from '../../catalogue/architectures.ts';
import { presumedRelease } from '../../catalogue/catalogue.ts';
import { gravestFirst, verdictOf, type FindingJson, type ReportVerdict } from '../../contract/report.ts';
import { startOrDrop, fixFirst, orAllowing } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import { errorCodes, type ErrorCode } from '../../errors/codes.ts';
import type { NetworkNode } from '../../facts/network/network-plan.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import { hostOfNode, type Observed } from '../../facts/observed.ts';
import type { Question } from '../../facts/question.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { CHECKS_OF_NODE } from '../../facts/upgrade/kubeadm-checks.ts';
import { parseUpgrade } from '../../facts/upgrade/parse-upgrade.ts';
import type { UpgradeFacts } from '../../facts/upgrade/upgrade-facts.ts';
import { upgradeScript } from '../../facts/upgrade/upgrade-script.ts';
import type { Host } from '../../hosts/host.ts';
import type { Cluster, Role } from '../../model/cluster.ts';
import { compareVersions, isRelease } from '../../model/kubernetes-version.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { manualFlags } from '../../planners/upgrade/manual-flags.ts';
import { manualValues } from '../../planners/upgrade/manual-values.ts';
import { failedKubeadmChecks, kubeadmCheck } from '../../rules/control-plane/kubeadm-check.ts';
import { machineNotReached, sudoRefused } from '../../rules/machine/login.ts';
import {
  preflightView,
  type PackagesWay,
  type PreflightInput,
  type UpgradeInput,
} from '../../rules/preflight/preflight-input.ts';
import { preflightFindings } from '../../rules/preflight/preflight-rules.ts';
import { expectedOf } from '../../rules/verify/expected-cluster.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { OnProgress } from '../../util/progress.ts';
import { allowFlags, distinctConsents, wordsOfConsent } from '../consents/consent-words.ts';
import type { Consent, Purpose } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { heldByLiveRuns } from '../look/observe-settled.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { tryNetwork } from '../look/try-network.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { fromMirror } from '../releases/artifact-source.ts';
import { kubeletSettingsOf } from './kubelet-settings-of.ts';
import { readPluginTraits } from './plugin-traits.ts';
import { requireFlags } from '../consents/missing-consents.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import type { Unseen } from '../../rules/finding.ts';
import { skippedCheck } from '../../rules/not-checked.ts';

export interface PreflightContext {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
  readonly purpose: Purpose;
  /** The nodes are members already, but kubewright has yet to prepare their machines. */
  readonly isAdopting?: true;
  /** A restore replaces the cluster, so an older version in the file is no rollback. */
  readonly isRestoring?: boolean;
  /** Where nodes get missing packages. Default: their mirror. */
  readonly packages?: PackagesWay;
  /** The source has artifacts for these. Default: all. */
  readonly architectures?: readonly Architecture[] | undefined;
  /** The tag of CoreDNS in the release. Default: that of the known release of its minor version. */
  readonly coreDns?: string | undefined;
  /** Default: kube-proxy's image is not judged. */
  readonly hasFragileNft?: boolean | undefined;
}

/** The result of preflight. */
export interface Judged extends ReportVerdict {
  readonly errors: readonly FindingJson[];
  /** Warnings that `--allow` does not permit. */
  readonly warnings: readonly FindingJson[];
  /** Checks without an answer, for which `apply` does not wait. The report has them as notices. */
  readonly skipped: readonly Unseen[];
  /** Before another version, people see everything that could not be checked. */
  readonly isUpgrade: boolean;
  /** Checks that kubeadm must ignore if the run goes on. */
  readonly ignoredChecks: NonNullable<DeployInput['ignoredChecks']>;
}

/**
 * Judges the machines as they were seen. If some of them are not nodes yet, tests the network between all of them
 * first. Changes nothing.
 */
export async function judgePreflight(
  { cluster, minor }: LoadedCluster,
  snapshot: Snapshot,
  context: PreflightContext,
  allowed: readonly Consent[],
): Promise<Judged> {
  const { fleet, signal, onProgress, packages = fromMirror } = context;
  const { nodes } = expectedOf(cluster);
  const input: PreflightInput = {
    wide: cluster.wide,
    parts: partListsOf(cluster, snapshot),
    nodes,
    architectures: context.architectures ?? architectures,
    packages,
    kubeletFlags: minor.settings.flags.kubelet,
    kubeletSettings: kubeletSettingsOf(cluster),
    plugin: await readPluginTraits(cluster),
    snapshot,
    network: undefined,
  };
  const onHold = heldNodes(context.isAdopting === true ? [] : nodes, snapshot);
  const isDue = ({ node = '' }: { readonly node?: string }): boolean => !onHold.has(node);
  const among = networkNodes(input).filter(({ name }) => !onHold.has(name));
  const [held] = heldByLiveRuns(snapshot);
  const isWanted = among.length > 1 && among.some(({ isFresh }) => isFresh);
  const isTried = isWanted && held === undefined;
  if (isWanted && held !== undefined)
    onProgress(`skipping the test of the network between machines: ${held[0]} is locked by ${held[1].owner}`);
  if (isTried) onProgress(`testing the network between ${count(among.length, 'machine')}`);
  const network = isTried ? await tryNetwork({ fleet, parts: input.parts, nodes: among, signal }) : undefined;
  const upgrade = await lookAtUpgrade(cluster, snapshot, context);
  const ignoredChecks =
    upgrade === undefined ? checksOfBegunUpgrade(allowed) : failedKubeadmChecks({ ...input, upgrade });
  const result = preflightFindings({
    ...input,
    network,
    upgrade,
    manualFlags: [...manualFlags(cluster, snapshot), ...(upgrade === undefined ? [] : manualValues(cluster, snapshot))],
    isAdopting: context.isAdopting,
    hasFragileNft: context.hasFragileNft,
  });
  const findings = result.findings.filter(isDue);
  // Nobody has asked the others.
  const unknown = result.unknown.filter(isDue).filter(({ node }) => node === undefined || fleet.has(toHostId(node)));
  const isUnreached = ({ node }: Unseen): boolean =>
    nodes.some(({ name, isHeld }) => name === node && isHeld !== true && hostOfNode(snapshot, name).state !== 'known');
  const skipped = unknown.filter((each) => !isUnreached(each));
  const notices = skipped.map((each) => skippedCheck(each, 'check this yourself, because apply continues without it'));
  const errors = findings.filter(({ severity }) => severity === 'error');
  const warnings = findings.filter((finding) => finding.severity === 'warning' && !isAllowed(finding, allowed));
  const stopping = new Set<FindingJson>([...errors, ...warnings]);
  return {
    ...verdictOf(
      { findings: [...gravestFirst(findings), ...notices], unknown: unknown.filter(isUnreached) },
      { fails: (finding) => stopping.has(finding), refusal: errorCodes[codeOfRefusal({ errors, warnings })].exitCode },
    ),
    skipped,
    errors,
    warnings,
    isUpgrade: upgrade !== undefined,
    ignoredChecks,
  };
}

/**
 * Once the first control plane has the new version, preflight no longer judges the upgrade.
 * The other nodes may still need the exception.
 */
function checksOfBegunUpgrade(allowed: readonly Consent[]): Judged['ignoredChecks'] {
  return allowed
    .filter(({ code }) => code === kubeadmCheck.code)
    .flatMap(({ node }) => CHECKS_OF_NODE.map((check) => ({ check, ...(node !== undefined && { node }) })));
}

const DEFAULT_MTU = 1500;

/** Machines that answered. */
function networkNodes(input: PreflightInput): readonly (NetworkNode & { readonly mtu: number })[] {
  const fresh = new Set(preflightView(input).fresh.map(({ node }) => node.name));
  return input.nodes.flatMap(({ name, role, address }) => {
    const host = hostOfNode(input.snapshot, name);
    if (host.state !== 'known') return [];
    const own = host.value.addresses.find((each) => each.address === address)?.interface;
    const mtu = host.value.preflight?.links.find((link) => link.name === own)?.mtu ?? DEFAULT_MTU;
    return [{ name, role, address, isFresh: fresh.has(name), mtu: Math.min(mtu, input.wide.network.mtu ?? mtu) }];
  });
}

function isAllowed({ code, node }: FindingJson, allowed: readonly Consent[]): boolean {
  return allowed.some((consent) => consent.code === code && (consent.node === undefined || consent.node === node));
}

/** What a plan takes over from a preflight that lets it continue. */
export interface Passed extends Pick<Judged, 'ignoredChecks'> {
  readonly consents: readonly Consent[];
}

/**
 * Returns if the plan may continue. Otherwise throws before any change, with the whole report as its answer. The code
 * is `host-unreachable` if unreachable machines are the only problem, else `refused`.
 * If the plan is only shown, returns the consents that `apply` needs to permit the warnings.
 */
export async function preflight(loaded: LoadedCluster, snapshot: Snapshot, context: PreflightContext): Promise<Passed> {
  const { purpose, onProgress } = context;
  const consents = purpose.kind === 'run' ? purpose.consents : undefined;
  const judged = await judgePreflight(loaded, snapshot, context, consents?.allowed ?? []);
  const { report, errors, warnings } = judged;
  if (errors.length > 0) throw refusal(judged);
  if (warnings.length > 0 && consents !== undefined) {
    if (consents.ask === undefined) return withMissingFlags(judged, purpose);
    if (!(await consents.ask(report))) throw refusal(judged);
  }
  const given = purpose.kind === 'preview' ? (purpose.allowed ?? []) : [];
  for (const line of passedWords({ ...judged, warnings: warnings.filter((warning) => !isAllowed(warning, given)) }))
    onProgress(line);
  return { consents: consents === undefined ? consentsFor(warnings) : [], ignoredChecks: judged.ignoredChecks };
}

function withMissingFlags(judged: Judged, purpose: Purpose): Passed {
  const { report, warnings, ignoredChecks } = judged;
  const what = `preflight found ${count(warnings.length, 'warning')}`;
  requireFlags(purpose, {
    what,
    consents: consentsFor(warnings),
    hint: howToGoOn(judged),
    hasSaferWay: true,
    answer: report,
  });
  return { consents: [], ignoredChecks };
}

/** Lines about a preflight that lets the plan continue. */
function passedWords({ report, warnings, skipped, isUpgrade }: Judged): readonly string[] {
  const told = report.findings.filter(({ severity }) => severity === 'warning');
  const said = warningLines(told);
  const notices = report.findings.length - told.length - skipped.length;
  const unanswered = [...report.unknown, ...skipped];
  const unseen = isUpgrade
    ? unanswered.map(({ node, what, why }) => `not checked${node === undefined ? '' : ` on ${node}`}: ${what} (${why})`)
    : [];
  const missing = unanswered.length - unseen.length;
  const rest = [
    ...(notices === 0 ? [] : [count(notices, 'notice')]),
    ...(missing === 0 ? [] : [`${count(missing, 'check')} without a result`]),
  ];
  return [
    ...said,
    ...unseen,
    ...(warnings.length === 0
      ? []
      : [`to continue despite these warnings, apply needs ${allowFlags(...consentsFor(warnings))}`]),
    ...(rest.length === 0 ? [] : [`preflight has ${rest.join(' and ')}. To see them, run kubewright apply --check`]),
  ];
}

/** One line for each warning, with all nodes that share it. */
function warningLines(warnings: readonly FindingJson[]): readonly string[] {
  const nodes = new Map<string, readonly string[]>();
  for (const { code, node, title, evidence } of warnings) {
    const words = `${title}: ${evidence.join('; ')}`;
    const key = JSON.stringify([code, words]);
    nodes.set(key, [...(nodes.get(key) ?? []), ...(node === undefined ? [] : [node])]);
  }
  return [...nodes].map(([key, names]) => {
    const [code = '', words = ''] = JSON.parse(key) as readonly string[];
    return `warning ${code}${names.length === 0 ? '' : ` ${nameRanges(names)}`}: ${words}`;
  });
}

function refusal(judged: Judged): AppError {
  const { report, errors, warnings } = judged;
  const counted = [
    ...(errors.length === 0 ? [] : [count(errors.length, 'error')]),
    ...(warnings.length === 0 ? [] : [count(warnings.length, 'warning')]),
  ];
  return new AppError(codeOfRefusal(judged), `preflight found ${counted.join(' and ')}`, {
    changed: 'nothing',
    hint: howToGoOn(judged),
    ...orAllowing(errors.length > 0 ? [] : consentsFor(warnings).map(wordsOfConsent)),
    answer: report,
  });
}

/** `refused` has precedence over unreachable machines and over logins that lack sudo rights. */
function codeOfRefusal({ errors, warnings }: Pick<Judged, 'errors' | 'warnings'>): ErrorCode {
  const isOther = ({ code }: FindingJson): boolean => code !== machineNotReached.code && code !== sudoRefused.code;
  return warnings.length > 0 || errors.some(isOther) ? 'refused' : 'host-unreachable';
}

/** Hint for errors and warnings that stop the plan. */
export function howToGoOn({ errors, warnings }: Pick<Judged, 'errors' | 'warnings'>): string {
  const unreached = errors.flatMap(({ code, node }) => (code === machineNotReached.code && node) || []);
  const first = errors[0] ?? warnings[0];
  if (first === undefined || (warnings.length === 0 && unreached.length === errors.length))
    return startOrDrop(unreached);
  const advice = fixFirst(first);
  return warnings.length === 0
    ? `${advice}. Then run the command again`
    : `${advice}. To continue despite the warnings, add ${allowFlags(...consentsFor(warnings))}`;
}

/** If more nodes than this have a warning, one flag permits it on all nodes. */
const MOST_FLAGS = 3;

function consentsFor(warnings: readonly FindingJson[]): readonly Consent[] {
  const isOnMany = (code: string): boolean => warnings.filter((warning) => warning.code === code).length > MOST_FLAGS;
  return distinctConsents(
    warnings.map(({ code, node }) => (node === undefined || isOnMany(code) ? { code } : { code, node })),
  );
}

/** An audit log may have to be read. */
const upgradeQuestion = (role: Role, minor: string): Question<UpgradeFacts> => ({
  id: 'upgrade',
  script: upgradeScript(role, minor),
  parse: (answer) => parseUpgrade(answer, role),
  timeoutMs: 60_000,
});

/**
 * Reads what decides about an upgrade or a rollback, from each node that was seen.
 * Undefined if the file has no other version, or if the first control plane has it already.
 */
async function lookAtUpgrade(
  { wide, nodes }: Cluster,
  snapshot: Snapshot,
  { fleet, signal, onProgress, coreDns, isRestoring, isAdopting }: PreflightContext,
): Promise<UpgradeInput | undefined> {
  const from = snapshot.cluster.state === 'known' ? configuredVersion(snapshot.cluster.value) : '';
  const to = `v${wide.kubernetesVersion}`;
  const isBack = compareVersions(from, to) > 0;
  if (!isRelease(from) || from === to || (isBack && (isRestoring === true || isAdopting))) return undefined;
  onProgress(
    `checking whether the cluster can be ${isBack ? 'rolled back' : 'upgraded'} from ${from.slice(1)} to ${to.slice(1)}`,
  );
  const minor = to.slice(1).split('.').slice(0, 2).join('.');
  const seen = nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name).state === 'known' ? fleet.get(toHostId(name)) : undefined;
    return host === undefined ? [] : [{ name, role, host }];
  });
  const look = async (host: Host, role: Role): Promise<Observed<UpgradeFacts>> => {
    try {
      return known(await askNode(host, upgradeQuestion(role, minor), signal));
    } catch (error) {
      return unseenFact(error, signal);
    }
  };
  const facts = await Promise.all(seen.map(async ({ name, role, host }) => [name, await look(host, role)] as const));
  // A rollback changes CoreDNS without kubeadm's checks.
  const tag = isBack ? undefined : (coreDns ?? presumedRelease(to.slice(1))?.images.coredns.split(':').at(-1));
  return { from: from.slice(1), to: to.slice(1), facts: Object.fromEntries(facts), coreDns: tag };
}
