import { abortable } from '../../engine/abortable.ts';
import type { Explainer } from '../../engine/ports.ts';
import { AppError } from '../../errors/app-error.ts';
import { parseTrouble } from '../../facts/diagnosis/parse-trouble.ts';
import type { TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import { TROUBLE_READS, TROUBLE_READS_MS } from '../../facts/diagnosis/trouble-reads.ts';
import { TROUBLE_SCRIPT } from '../../facts/diagnosis/trouble-script.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { RESTARTED } from '../../hosts/run-outcome.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { NOT_WRITABLE } from '../../hosts/upload-host.ts';
import { systemOf, type Cluster, type ComponentArgs } from '../../model/cluster.ts';
import { controlPlaneComponents } from '../../model/control-plane-components.ts';
import type { ControlPlaneFileKey } from '../../model/control-plane-files.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { findCause } from '../../rules/diagnosis/cause-rules.ts';
import { troubleLines, type Cause, type FailureEvidence } from '../../rules/diagnosis/cause.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { Subject } from '../../rules/subjects.ts';
import { conditionBehind } from '../damage/condition-behind.ts';

const DEADLINE_MS = 15_000;
/** A wait for many nodes names all missing ones. A few of them are enough to show the cause. */
const MOST_NODES = 3;
const EXPLAINED: ReadonlySet<string> = new Set(['step-failed', 'gate-closed', 'remote-failed']);
/** Lines that report success: `kubectl wait`, and pods whose containers are all ready. */
const IS_WELL = /condition met|\b(\d+)\/\1\s+Running\b/;

/** Only what waits for the cluster fails because of pods and conditions of nodes. An import of images does not. */
const HAS_WAITED = /\bwait|timed out|deadline exceeded|did not complete in/i;
/** The last line of `addon-ready` or `webhooks-back` if it knows the cause. Warnings about other pods would mislead. */
const KNOWN_CAUSE = /^((Job|Pod) \S+ has failed|webhook \S+ is not back)/;
const NOTHING_SEEN = { warnings: [], conditions: [] } as const;

const TROUBLE: Question<TroubleFacts> = {
  id: 'trouble',
  script: TROUBLE_SCRIPT,
  reads: TROUBLE_READS,
  readsMs: TROUBLE_READS_MS,
  parse: parseTrouble,
  // Timeout of the script on the machine. Each of its commands has a shorter one.
  timeoutMs: 10_000,
};

export interface FailureWorld {
  readonly fleet: Fleet;
  /** Control planes that can show the cluster, the most likely one first. */
  readonly controlPlanes: () => readonly HostId[];
  /** The desired cluster, if the run applies the user's settings. */
  readonly cluster?: Cluster | undefined;
  readonly deadlineMs?: number;
}

/**
 * Looks at the nodes of a failure and, through a control plane, at the cluster.
 * If nothing is seen in time, the error stays as it is.
 */
export function explainFailures({
  fleet,
  controlPlanes,
  cluster,
  deadlineMs = scaled(DEADLINE_MS),
}: FailureWorld): Explainer {
  const look: Explainer['look'] = (hostId, error, signal) => {
    if (error.found !== undefined || !isAboutNode(error)) return undefined;
    const inTime = AbortSignal.any([signal, AbortSignal.timeout(deadlineMs)]);
    const looks = new Map<HostId, Promise<TroubleFacts | undefined>>();
    const lookOnce = (node: HostId): Promise<TroubleFacts | undefined> => {
      const look = looks.get(node) ?? lookAt(fleet.get(node), inTime);
      looks.set(node, look);
      return look;
    };
    const observer = controlPlanes().find((each) => fleet.has(each));
    const explained = explain(error, hostId, {
      named: nodesIn(error, hostId, [...fleet.keys()]),
      observer,
      look: lookOnce,
      // The user must see the original error, not one of this look.
      condition: async (node, fails) =>
        cluster &&
        abortable(conditionBehind(node, fails, { cluster, fleet, signal: inTime }), inTime, tooLate).catch(
          () => undefined,
        ),
    });
    return cluster === undefined ? explained : explained.then((each) => withRejectedSetting(each, hostId, cluster));
  };
  return { mostMs: deadlineMs, look };
}

/**
 * If an upload cannot write, the problem is on the node.
 * All other errors about artifacts are problems of the workstation.
 */
function isAboutNode({ code, message, details }: AppError): boolean {
  if (KNOWN_CAUSE.test(details.at(-1) ?? '')) return false;
  return (
    (EXPLAINED.has(code) && !message.endsWith(RESTARTED)) ||
    (code === 'artifact-failed' && message.endsWith(NOT_WRITABLE))
  );
}

/** Other nodes that the error mentions, except those that it reports as healthy. */
function nodesIn({ message, details }: AppError, hostId: HostId, hostIds: readonly HostId[]): readonly HostId[] {
  const words = new Set(
    [message, ...details].filter((line) => !IS_WELL.test(line)).flatMap((line) => line.split(/[^\w.-]+/)),
  );
  return hostIds.filter((each) => each !== hostId && words.has(each));
}

interface Looks {
  readonly named: readonly HostId[];
  readonly observer: HostId | undefined;
  readonly look: (node: HostId) => Promise<TroubleFacts | undefined>;
  readonly condition: (node: string, fails: readonly Subject[]) => Promise<Cause | undefined>;
}

const tooLate = (): Error => new Error('too late');

async function explain(error: AppError, hostId: HostId, looks: Looks): Promise<AppError> {
  const allEvidence = await evidenceOf(error, hostId, looks);
  const said = findCause(allEvidence);
  const isOpen = allEvidence.length > 0 && (said === undefined || said.fails !== undefined);
  const condition = isOpen ? await looks.condition(said?.node ?? hostId, said?.fails ?? []) : undefined;
  const cause = condition ? { ...condition, seen: [...condition.seen, ...(said ? [said.what] : [])] } : said;
  const { code, message, hint, retry, details } = error;
  if (cause === undefined)
    return new AppError(code, message, {
      hint,
      retry,
      details: [...details, ...new Set(allEvidence.flatMap(troubleLines))],
      cause: error,
    });
  const found = { code: cause.code, node: cause.node };
  return new AppError(code, cause.what, {
    hint: cause.remedy,
    retry,
    details: [message, ...cause.seen, ...details],
    found,
    cause: error,
  });
}

/** A wait for many nodes names all of them. The cluster shows which ones have problems. */
async function evidenceOf(
  error: AppError,
  hostId: HostId,
  { named, observer, look }: Looks,
): Promise<readonly FailureEvidence[]> {
  const [own, seen] = await Promise.all([look(hostId), observer === undefined ? undefined : look(observer)]);
  const cluster = [seen, own].find(
    (facts) => facts !== undefined && facts.warnings.length + facts.conditions.length > 0,
  );
  const ill = new Set(cluster?.conditions.map(({ node }) => node));
  const others = (named.some((node) => ill.has(node)) ? named.filter((node) => ill.has(node)) : named).slice(
    0,
    MOST_NODES,
  );
  const nodes = error.code === 'gate-closed' && others.length > 0 ? others : [hostId, ...others];
  const hasWaited = [error.message, ...error.details].some((line) => HAS_WAITED.test(line));
  const allEvidence = nodes.map(async (node): Promise<readonly FailureEvidence[]> => {
    const facts = await look(node);
    if (facts === undefined) return [];
    const { warnings, conditions } = hasWaited ? (cluster ?? facts) : NOTHING_SEEN;
    const unread = hasWaited ? ((cluster ?? seen ?? facts).unread ?? []) : [];
    return [
      {
        node,
        output: node === hostId ? [error.message, ...error.details] : [],
        facts: { ...facts, warnings, conditions, unread },
      },
    ];
  });
  return (await Promise.all(allEvidence)).flat();
}

/** Undefined if the machine does not answer in time, or if its answer cannot be parsed. */
async function lookAt(host: Host | undefined, signal: AbortSignal): Promise<TroubleFacts | undefined> {
  if (host === undefined) return undefined;
  try {
    return await abortable(askNode(host, TROUBLE, signal), signal, tooLate);
  } catch {
    // The user must see the original error, not this one.
    return undefined;
  }
}

/** The last words of a component that does not start. Other lines may mention any file or flag. */
const LAST_WORDS = /"command failed"|Error: invalid argument|invalid value .* for flag|failed to verify flags/;

/** For most mistakes, the API server does not name the path of the file. */
const ABOUT_FILE: Readonly<Partial<Record<ControlPlaneFileKey, RegExp>>> = {
  admission: /failed to read plugin config|couldn't init admission plugin/,
  auditPolicy: /loading audit policy file/,
  authentication: /authentication configuration/,
  authorization: /AuthorizationConfiguration|authorizers\[\d/,
  scheduler: /KubeSchedulerConfiguration|profiles\[\d/,
  tracing: /tracing config/,
};

/** If a file, a flag or a package of the user was rejected, the hint names it. Nothing is wrong with the node then. */
function withRejectedSetting(error: AppError, hostId: HostId, cluster: Cluster): AppError {
  const { code, message, retry, details, found } = error;
  const words = [message, ...details].filter((line) => LAST_WORDS.test(line)).join('\n');
  const settings = [...filesIn(words, cluster), ...flagsIn(words, cluster), ...packagesIn(details, hostId, cluster)];
  if (settings.length === 0) return error;
  const hint = `correct ${settings.join(' or ')}, then run the command again`;
  return new AppError(code, message, { hint, retry, details, ...(found !== undefined && { found }), cause: error });
}

function filesIn(words: string, { fileSources }: Cluster): readonly string[] {
  const files = fileSources === undefined || fileSources === 'unread' ? [] : [...fileSources.origins];
  const byPath = files.filter(([path]) => words.includes(path));
  const named = byPath.length > 0 ? byPath : files.filter(([, { key }]) => ABOUT_FILE[key]?.test(words) === true);
  return named.map(([, { key, source = 'the content' }]) => `${source} of spec.controlPlane.files.${key}`);
}

function flagsIn(words: string, { wide, nodes }: Cluster): readonly string[] {
  const named = new Set([...words.matchAll(/(?<![\w-])--?([a-z][\w-]*)/g)].map(([, name]) => name));
  const keysOf = (args: ComponentArgs<string>, under: string): readonly string[] =>
    controlPlaneComponents.flatMap((component) =>
      args[component]
        .filter(({ name }) => named.has(name))
        .map(({ name }) => `${under}.${component}.extraArgs.${name}`),
    );
  const ofNodes = nodes.flatMap(({ name, args }) => keysOf(args.openFor(name), `spec.nodes[${name}]`));
  return [...new Set([...keysOf(wide.args, 'spec.controlPlane'), ...ofNodes])];
}

/** The words of apt and of dnf. */
const NO_PACKAGE =
  /^(?:E: Unable to locate package|E: Package (?=.* has no installation)|Error: Unable to find a match:) ?'?([^']+)/;
/** A source that does not answer hides its packages too. */
const SOURCE_FAILS = /Failed to fetch|^Err:|failed to download|Errors during downloading|Ignoring repositories/i;

function packagesIn(details: readonly string[], hostId: HostId, { nodes }: Cluster): readonly string[] {
  const lines = details.flatMap((text) => text.split('\n'));
  if (lines.some((line) => SOURCE_FAILS.test(line))) return [];
  const missing = new Set(lines.flatMap((line) => NO_PACKAGE.exec(line)?.[1]?.split(' ') ?? []));
  const wanted = nodes.flatMap((node) => (toHostId(node.name) === hostId ? systemOf(node).packages : []));
  const named = wanted.filter((name) => missing.has(name));
  return named.length === 0 ? [] : [`${named.join(', ')} in os.packages, or add a package source that has it`];
}
