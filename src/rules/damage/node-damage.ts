import type { Inspection } from '../../facts/damage/inspection.ts';
import { FLAW_WORDS, type Flaws } from '../../facts/damage/flaws.ts';
import { expiredAuthorityOn, expiredKey, kubeletExpiredKey } from '../../facts/expiring-certificates.ts';
import { KUBELET_CONFIG, manifestPath, HOSTS_FILE, STATIC_PODS, MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { parseManifest } from '../../facts/probes/manifests.ts';
import { viewOfHost } from '../../facts/observed.ts';
import { causeRules, findCause } from '../diagnosis/cause-rules.ts';
import { wordsOf } from '../machine/machine-causes.ts';
import { foreignFlags } from '../verify/evidence/component-flags.ts';
import { STATE_WORDS, linkWords, quoteLines, type BrokenLink, unitOf } from './broken-link.ts';
import { runAdvice } from '../../errors/advice.ts';
import { NO_CURE, type Damage, type Link, type Remedy } from './damage.ts';
import { textOn } from './flaws-of-node.ts';
import { hasProvenLoss } from './lost-data.ts';
import type { Examined, Round } from './shared-files.ts';
import { isSplit, servedLines, SPLIT } from './different-clusters.ts';
import { startCosts, stoppedUnits } from './node-costs.ts';
import { byFiles, remediesOf } from './node-remedies.ts';
import { priced } from './costs.ts';
import type { Subject } from '../subjects.ts';
import { alteredFlags, alteredLines } from './altered-flags.ts';
import { EXPIRED_CA_ADVICE } from '../../model/certificates.ts';

/** Causes in the surroundings of Kubernetes. No file and no rebuild cures them. */
const OUTSIDE = ['disk-full', 'port-taken', 'kubelet-flags', 'swap-on', 'cgroup-v1', 'clock-wrong', 'disk-slow'];

const flawLines = (flaws: Flaws): readonly string[] =>
  Object.entries(flaws).map(([path, flaw]) => `${path} ${FLAW_WORDS[flaw]}`);

/** The one damage of a node. Undefined if it has none. */
export function damageOfNode(memberNode: Examined, round: Round): Damage | undefined {
  const { name: node } = memberNode;
  const [broken, inspection] = [round.links.get(node), round.input.inspections.get(node)];
  const damage = broken && inspection ? ofLink(memberNode, broken, inspection, round) : withoutLink(memberNode, round);
  const isLeftAlone = startCosts(memberNode, round).length > 0 || hasProvenLoss(broken);
  return damage && { ...damage, ...(isLeftAlone && { isLeftAlone }) };
}

export function damageOfRetired({ name: node }: Pick<Examined, 'name'>): Damage {
  const costs = [`brings ${node} back into the cluster, and terminates the pods that still run there`];
  return {
    code: 'service-stopped',
    node,
    title: `kubelet is disabled on ${node}`,
    isDown: true,
    evidence: ['its Node object is deleted'],
    ...priced({ cure: { by: 'plan' }, effect: 'registers the node again', costs }, node),
  };
}

const ofFiles = (node: string) =>
  ({ code: 'file-damaged', node, title: `a file that ${node} needs is damaged` }) as const;

/** Its components work, or it has not been asked about them. */
function withoutLink(memberNode: Examined, round: Round): Damage | undefined {
  const { name: node, flaws, ownFlaws } = memberNode;
  const evidence = flawLines({ ...flaws, ...ownFlaws });
  const [link] = stoppedUnits(memberNode, round.input);
  if (evidence.length === 0 && link === undefined) return undefined;
  const remedy = byFiles(memberNode, { flaws, ownFlaws, link }, round);
  if (link !== undefined) {
    const title = titleOf(node, { link, state: 'stopped', quote: '' });
    return { code: 'service-stopped', node, link, title, evidence, isDown: true, ...remedy };
  }
  // Pods need the programs of the node, and get a copy of its hosts file when they start.
  const isDown = Object.keys(ownFlaws).some(
    (path) => path.includes('/bin/') || (path === HOSTS_FILE && memberNode.health.isYoung),
  );
  return { ...ofFiles(node), evidence, isDown, ...remedy };
}

function ofLink(memberNode: Examined, broken: BrokenLink, inspection: Inspection, round: Round): Damage {
  const [{ name: node, ownFlaws: certain }, { link, state, quote }] = [memberNode, broken];
  const flaws = { ...suspectedFiles(memberNode, broken, inspection), ...memberNode.flaws };
  const hasFlaws = Object.keys({ ...flaws, ...certain }).length > 0;
  const ownFlaws = { ...(state !== 'starting' && inspection.ownFlaws), ...certain };
  const outside = state === 'no-data' || state === 'empty' ? undefined : byOutsideCause(memberNode, inspection);
  const [remedy, ...stronger] = outside ? [outside] : remediesOf(memberNode, { ...broken, flaws, ownFlaws }, round);
  // The inspection needs some of kubewright's own files, so it may be wrong about a component that runs.
  const isDoubtful = state === 'starting' ? hasFlaws : Object.keys(certain).length > 0 && quote === '';
  // Without its manifest, a pod's last error is from before.
  const isGone = STATIC_PODS.some((pod) => pod === link && flaws[manifestPath(pod)] === 'missing');
  const { title, lines } = wordsOfLink(node, isGone ? { ...broken, quote: '' } : broken, inspection, round);
  return {
    ...(isDoubtful && !hasProvenLoss(broken) ? ofFiles(node) : { code: codeOf(link), node, title }),
    link,
    stronger,
    isDown: true,
    ...(!hasFlaws && outside === undefined && failuresOf(broken)),
    ...remedy,
    evidence: [
      ...(outside?.evidence ?? []),
      ...flawLines({ ...flaws, ...ownFlaws }),
      ...alteredLines(memberNode, flaws),
      ...lines,
    ],
  };
}

const SUBJECTS: Readonly<Partial<Record<Link, Subject>>> = { containerd: 'runtime', kubelet: 'kubelet', etcd: 'etcd' };

/** A component that runs and does not serve may be cut off from the others. */
function failuresOf({ link, state }: BrokenLink): Pick<Damage, 'fails' | 'isStarting'> {
  if (state === 'starting') return { isStarting: true };
  if (state === 'silent' || (state === 'unready' && link !== 'containerd')) return { fails: ['network'] };
  return ['ending', 'unready', 'unable', 'absent'].includes(state)
    ? { fails: [SUBJECTS[link] ?? 'control plane'] }
    : {};
}

function wordsOfLink(
  node: string,
  broken: BrokenLink,
  inspection: Inspection,
  { input }: Round,
): { readonly title: string; readonly lines: readonly string[] } {
  const [title, { link, state, quote }] = [titleOf(node, broken), broken];
  if (state === 'empty' && isSplit(input)) return { title: `${SPLIT}: ${title}`, lines: servedLines(input) };
  const speaker = state === 'stopped' || broken.cannotStart ? 'systemd' : state === 'absent' ? 'the log' : link;
  const rules = causeRules.filter(({ code }) => link === 'containerd' && code === 'runtime-without-cri');
  const cause = findCause([{ node, output: [], facts: inspection.trouble }], rules);
  if (cause === undefined) return { title, lines: [...stateLines(broken, inspection), ...quoteLines(speaker, quote)] };
  // It answers, so it does not hang, and has logged at its start why a plugin fails.
  const logged = inspection.components[NODE_SERVICES.containerd]?.error ?? '';
  const why = logged.includes('failed to load plugin') ? wordsOf(logged) : quote;
  return { title, lines: [cause.what, ...quoteLines(speaker, why)] };
}

const titleOf = (node: string, { link, state }: BrokenLink): string =>
  state === 'diverged'
    ? `etcd on ${node} ${STATE_WORDS[state]}`
    : `${linkWords(link)} ${STATE_WORDS[state]} on ${node}`;

function codeOf(link: Link): Damage['code'] {
  if (link in NODE_SERVICES) return 'service-stopped';
  return link === 'kube-apiserver' ? 'api-not-ready' : 'component-down';
}

function stateLines({ link, state }: BrokenLink, { trouble, components }: Inspection): readonly string[] {
  if (state === 'no-data') return ['/var/lib/etcd/member is missing, or has no write-ahead log'];
  if (state === 'empty') return ['its data has none of the objects that kubeadm creates'];
  if (state === 'diverged') return ['the hash of its data differs from that of the majority, at the same revision'];
  const unit = unitOf(link);
  const service = trouble.services[unit ?? ''];
  if (service !== undefined) return [`${unit} is ${service.active} (${service.sub})`];
  const failed = state === 'ending' ? components[link]?.containers.find(({ hasFailed }) => hasFailed) : undefined;
  return failed === undefined ? [] : [`its container has ended with exit code ${failed.exitCode}`];
}

/** Files that have their form, but with which their reader fails. */
function suspectedFiles(memberNode: Examined, { link, state }: BrokenLink, inspection: Inspection | undefined): Flaws {
  if (link === 'kubelet' && state === 'ending' && inspection !== undefined) {
    const rules = causeRules.filter(({ code }) => code === 'kubelet-config');
    const cause = findCause([{ node: memberNode.name, output: [], facts: inspection.trouble }], rules);
    return cause === undefined ? {} : { [KUBELET_CONFIG]: 'invalid' };
  }
  if (state === 'ending' && alteredFlags(memberNode, link).length > 0)
    return { [`${MANIFESTS_DIR}/${link}.yaml`]: 'altered' };
  if (link !== 'etcd' && link !== 'kube-apiserver') return {};
  const manifest = parseManifest(manifestPath(link), textOn(memberNode, manifestPath(link)) ?? '');
  const args = manifest.type === 'pod' ? manifest.args.map(({ text }) => text) : undefined;
  return args !== undefined && foreignFlags(link, args, memberNode, []).length > 0
    ? { [manifestPath(link)]: 'misdirected' }
    : {};
}

type OutsideCause = Remedy & Pick<Damage, 'evidence'> & Partial<Pick<Damage, 'code'>>;

/** The date of a certificate of the node that is not valid now. */
export function expiryOn({ host }: Examined): string | undefined {
  const expiries = [expiredKey, kubeletExpiredKey].map((key) => key.pick(viewOfHost(host)));
  return expiries.flatMap((fact) => (fact.state === 'known' && fact.value !== '' ? [fact.value] : []))[0];
}

function byOutsideCause(memberNode: Examined, { trouble }: Inspection): OutsideCause | undefined {
  const [{ name: node }, expired] = [memberNode, expiryOn(memberNode)];
  const ca = expiredAuthorityOn(memberNode.host);
  if (ca !== '') return { evidence: [`the CA in ${ca} has expired`], fix: { text: EXPIRED_CA_ADVICE }, cure: NO_CURE };
  if (expired !== undefined)
    return {
      evidence: [`a certificate of the node is not valid now, but only until or from ${expired}`],
      fix: runAdvice('kubewright certs renew', 'which also works while no API server answers'),
      cure: NO_CURE,
    };
  const rules = causeRules.filter(({ code }) => OUTSIDE.includes(code));
  const cause = findCause([{ node, output: [], facts: trouble }], rules);
  // The port is free again, and only the log still has the error.
  if (cause === undefined || cause.what.endsWith('was taken by another process')) return undefined;
  const text = cause.remedy.replace('run the command again', 'run kubewright verify');
  const remedy = { evidence: [cause.what], fix: { text }, cure: NO_CURE };
  return cause.code === 'disk-full' ? { ...remedy, code: 'disk-full' } : remedy;
}
