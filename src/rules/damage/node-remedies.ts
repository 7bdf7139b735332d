import type { Flaws } from '../../facts/damage/flaws.ts';
import { manifestPath, STATIC_PODS } from '../../facts/kubernetes-paths.ts';
import { linkWords, type BrokenLink, unitOf, usesOtherFolder } from './broken-link.ts';
import { NO_CURE, UNKNOWN_CAUSE, applyAdvice, type Link, type Remedy, seenClusterOf } from './damage.ts';
import { textOn } from './flaws-of-node.ts';
import {
  adviceWithoutQuorum,
  hasLostData,
  haveOthersQuorum,
  adviceForMissingData,
  hasProvenLoss,
} from './lost-data.ts';
import { copiedFiles, isRotating, sourceOf, type Examined, type Round } from './shared-files.ts';
import { priced } from './costs.ts';
import { imageIn } from '../../facts/node-versions.ts';
import { consentNameFor, fileCosts, startCosts, stoppedUnits, wasStopped } from './node-costs.ts';

interface Files {
  readonly flaws: Flaws;
  readonly ownFlaws: Flaws;
  readonly link?: Link | undefined;
}

type Fault = BrokenLink & Files;
type Remedies = readonly [Remedy, ...Remedy[]];

const byPerson = (text: string): Remedy => ({ fix: { text }, cure: NO_CURE });

/** The other files in the ledger are the user's. The ordinary plan restores those, with their own checks. */
const OF_COMPONENTS = /kubewright|containerd|kubelet|crictl/;

/**
 * The remedies for a broken link, the mildest first: restart, files, rebuild, `recover`, `restore`.
 * It leaves one out only if the facts prove that it cannot work.
 */
export function remediesOf(memberNode: Examined, fault: Fault, round: Round): Remedies {
  const { link, state, flaws } = fault;
  const own = Object.entries(fault.ownFlaws).filter(([path, flaw]) => flaw !== 'changed' || OF_COMPONENTS.test(path));
  const lost = Object.fromEntries(own.filter(([, flaw]) => flaw !== 'changed'));
  const hasLostFiles = Object.keys({ ...flaws, ...lost }).length > 0;
  const mildest = byFiles(memberNode, { flaws, ownFlaws: lost, link }, round);
  if (state === 'no-data') return byMissingData(memberNode, fault, mildest, round);
  const last = lastResorts(memberNode, fault, round);
  if (!hasLostFiles && isRestartInVain(memberNode, fault, round)) return last;
  if (!hasLostFiles && own.length === 0 && (fault.cannotStart || rejectsCheckpoint(fault))) return last;
  const edited = own.flatMap(([path, flaw]) => (flaw === 'changed' ? path : []));
  const unedited = byFiles(memberNode, { flaws, ownFlaws: Object.fromEntries(own), link }, round);
  // After a start, the ordinary plan would undo the edit for which somebody has stopped the unit.
  if (stoppedUnits(memberNode, round.input).some((unit) => edited.some((path) => path.includes(unit))))
    return [unedited];
  if (hasLostFiles) return [mildest];
  if (lacksImage(memberNode, fault) && seenClusterOf(round.input) !== undefined)
    return [{ fix: applyAdvice('which restores its image'), cure: { by: 'plan' } }, ...last];
  return [mildest, ...(edited.length > 0 ? [unedited] : []), ...byManifest(memberNode, fault, round), ...last];
}

/** A member that runs gets ready only with a quorum, and may be loading its data for that. */
function isRestartInVain({ name }: Examined, broken: BrokenLink, { input }: Round): boolean {
  const isWaiting = broken.link === 'etcd' && broken.state === 'unready';
  return hasProvenLoss(broken) || (isWaiting && !haveOthersQuorum(name, input));
}

/** A checkpoint that only contradicts the settings is intact, and the settings may be what is wrong. */
const rejectsCheckpoint = ({ link, quote }: BrokenLink): boolean =>
  link === 'kubelet' && /checkpoint.*(unexpected end of JSON input|invalid character|is corrupted)/.test(quote);

/** The image of a static pod, or that of sandboxes, without which containerd starts no pod at all. */
function lacksImage(memberNode: Examined, { link, state, quote }: BrokenLink): boolean {
  const [pod, { images }] = [STATIC_PODS.find((name) => name === link), memberNode.host];
  const ofPod = pod && state === 'absent' ? imageIn(textOn(memberNode, manifestPath(pod)) ?? '') : undefined;
  const image = state === 'unable' ? /failed to pull image "([^"]+)"/.exec(quote)?.[1] : ofPod;
  return image !== undefined && images.state === 'known' && !(image in images.value);
}

function byManifest(memberNode: Examined, { link, state }: BrokenLink, round: Round): readonly Remedy[] {
  const edited = STATIC_PODS.find(
    (pod) => pod === link && round.input.inspections.get(memberNode.name)?.editedPods.includes(pod),
  );
  if (edited !== undefined && link !== 'etcd' && state !== 'starting')
    return [byFiles(memberNode, { flaws: { [manifestPath(edited)]: 'changed' }, ownFlaws: {} }, round)];
  const isProven = round.input.inspections.get(memberNode.name)?.isEtcdManifestProven === true;
  if (link !== 'etcd' || state === 'starting' || isProven || usesOtherFolder(memberNode)) return [];
  return [byFiles(memberNode, { flaws: { [manifestPath('etcd')]: 'changed' }, ownFlaws: {} }, round)];
}

/** A rebuild needs the node's files and its runtime. A manifest that would found a cluster never starts for that. */
function byMissingData(memberNode: Examined, fault: Fault, start: Remedy, round: Round): Remedies {
  const manifest = manifestPath('etcd');
  const joins = manifest in fault.flaws || textOn(memberNode, manifest)?.includes('cluster-state=existing') === true;
  const isUnfit = Object.keys(fault.flaws).length > 0 || stoppedUnits(memberNode, round.input).includes('containerd');
  const [last] = lastResorts(memberNode, fault, round);
  const { lacksQuorum, ...remedy } = isUnfit && joins && last.cure.by === 'rebuild' ? start : last;
  const isStopped = wasStopped(memberNode, round.input);
  const fix = adviceForMissingData(memberNode.name, remedy.fix, isStopped);
  // The person who has stopped the node may still have its data.
  return [{ ...remedy, fix, ...(lacksQuorum && !isStopped && { lacksQuorum }) }];
}

/** Creates these files again, and restarts what does not work. Without files, it is only a restart. */
export function byFiles(memberNode: Examined, { flaws, ownFlaws, link = 'kubelet' }: Files, round: Round): Remedy {
  const { memberNodes, input } = round;
  const sources = copiedFiles(flaws).map((path) => sourceOf(path, memberNodes, input));
  const [advice] = sources.flatMap((source) => ('advice' in source ? source.advice : []));
  if (advice !== undefined) return byPerson(`${advice}. Then run kubewright verify`);
  const ofKubeadm = Object.keys(flaws).join(', ');
  // kubeadm would sign with one CA, and write a manifest that does not start while there are two.
  if (ofKubeadm !== '' && isRotating(memberNodes))
    return byPerson(`the CAs are being replaced, so put ${ofKubeadm} back yourself`);
  const [path, other] = Object.keys({ ...flaws, ...ownFlaws });
  const effect =
    path === undefined
      ? `restarts ${linkWords(link)}`
      : `${flaws[path] === 'altered' ? 'restores the flag in' : 'recreates'} ${other ? 'the files' : path}`;
  const costs = [...startCosts(memberNode, round), ...fileCosts(memberNode, flaws, ownFlaws, input)];
  return priced({ cure: { by: 'files', flaws, ownFlaws }, effect, costs }, consentNameFor(memberNode, round));
}

const REBUILT: Readonly<Partial<Record<Link, string>>> = {
  etcd: 'removes the member, moves its data aside, and adds it again. It gets the data from the other members',
  kubelet: "checks the kubelet's checkpoints, and moves damaged ones aside. Containers keep running, and volumes stay",
  containerd: 'terminates the containers of the node, and gives containerd its images again. Volumes stay',
};

/** What is left if a restart does not help, and the files are right. */
function lastResorts(memberNode: Examined, broken: BrokenLink, { links, input }: Round): Remedies {
  const [{ name: node }, { link, state }] = [memberNode, broken];
  const byHand = causeForPerson(memberNode, broken);
  if (byHand !== undefined) return [byPerson(`${byHand}. Then run kubewright verify`)];
  const hasQuorum = haveOthersQuorum(node, input);
  if (hasLostData(broken) && !hasQuorum)
    return [{ fix: adviceWithoutQuorum(links, input), cure: NO_CURE, lacksQuorum: true }];
  const alike = [...links].flatMap(([name, other]) =>
    name !== node && other.link === link && other.state === state ? name : [],
  );
  const unknown = byPerson(unknownCause(node, link, alike));
  if (!isRebuildable(broken, hasQuorum)) return [unknown];
  const allow = { code: 'rebuild', name: node };
  const fix = applyAdvice(`which ${REBUILT[link] ?? `writes the manifest of ${link} again`}`, allow);
  const rebuild = { fix, allow, cure: { by: 'rebuild' } } as const;
  // A fault that several nodes have rarely lies in the state of each. A user who knows better can still ask.
  return alike.length === 0 || hasProvenLoss(broken) ? [rebuild, unknown] : [unknown, rebuild];
}

/** A member or a kubelet that runs may only be cut off from the others. */
function isRebuildable(broken: BrokenLink, hasQuorum: boolean): boolean {
  const { link, state } = broken;
  if (link === 'etcd') return hasQuorum && (hasLostData(broken) || state === 'ending');
  return link !== 'the API proxy' && !['silent', 'starting', 'stopped'].includes(state);
}

function causeForPerson(
  memberNode: Examined,
  { link, state, quote, wasKilled, cannotStart }: BrokenLink,
): string | undefined {
  const { name } = memberNode;
  if ((state === 'stopped' || cannotStart) && quote !== '')
    return `on ${name}, fix why systemd does not start ${link}: ${quote}`;
  if (link !== 'etcd') return undefined;
  if (wasKilled === true) return `something kills etcd on ${name}. Check its memory, and journalctl -k`;
  return usesOtherFolder(memberNode)
    ? `the manifest of etcd on ${name} has another data folder. Check that one`
    : undefined;
}

function unknownCause(node: string, link: Link, [other]: readonly string[]): string {
  const unit = unitOf(link);
  const log = unit === undefined ? `the log in /var/log/pods/kube-system_${link}-*` : `journalctl -u ${unit}`;
  const hint =
    other === undefined ? 'Check also its network' : `It also fails on ${other}, so look for what they share`;
  return `${UNKNOWN_CAUSE}. Read ${log} on ${node}. ${hint}`;
}
