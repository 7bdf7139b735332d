import { known, unknown, type Fact } from '../../plan/fact.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { decodeBase64, fieldsOf, linesOf, sectionsOf } from '../observe/sections.ts';
import { countDnsAnswers } from './dns-query.ts';
import type { PodAnswer, PodViewFacts, PodQuestion, MetricsFact, PodFact } from './pod-view-facts.ts';
import { sectionAnswer } from '../section-script.ts';
import { NEEDED_LISTS } from './pod-view-script.ts';
import { AT_WORK_EXIT } from './take-namespace.ts';
import { parseSickness } from './sickness.ts';

/** Reply of Go's HTTPS server to plain HTTP. It is enough to show that a server runs there. */
const HTTPS_SERVER_REPLY = 'Client sent an HTTP request to an HTTPS server.';

/** Answer of agnhost's `/dial`: JSON, or plain text if it could not resolve the host. */
interface DialReply {
  readonly responses?: readonly string[];
  readonly errors?: readonly string[];
}

/** Reads the control plane's answer to `podViewScript`. Unknown if the probe could not be set up. */
export function parsePodView(answer: string): Fact<PodViewFacts> {
  const sections = sectionsOf(answer);
  const rejection = plainLine(sections.get('rejection') ?? '');
  const needed = rejection === '' ? ['create', ...NEEDED_LISTS] : NEEDED_LISTS;
  const failed = needed.find((name) => sectionAnswer(sections, name)?.exitCode !== 0);
  if (failed !== undefined)
    return unknown(
      `the probe pods could not be created or found: ${sectionAnswer(sections, failed)?.complaint ?? failed}`,
    );
  const probePods = withObstacles(parsePods(sections.get('probes')), sections.get('warnings'));
  return known({
    probePods,
    ...(rejection !== '' && { rejection }),
    dnsPods: parsePods(sections.get('dnspods')),
    answers: parseAnswers(sections.get('asked') ?? '', probePods),
    metrics: parseMetrics(sections),
    ...parseSickness(sections),
  });
}

/** The other verification that is running, if the script made nothing because of it. */
export function otherVerification(
  answer: string,
): { readonly runId: string; readonly through: string; readonly since: string } | undefined {
  const create = sectionAnswer(sectionsOf(answer), 'create');
  if (create?.exitCode !== AT_WORK_EXIT) return undefined;
  const [runId = '', through = '', since = ''] = fieldsOf(create.output.trim(), 3);
  return { runId, through, since };
}

function parsePods(text = ''): readonly PodFact[] {
  return linesOf(text).map((line) => {
    const [node = '', name = '', address = '', ready = ''] = fieldsOf(line, 5);
    return { node, name, address, isReady: ready === 'True' };
  });
}

/** Adds the last warning about each pod that is not ready. */
function withObstacles(pods: readonly PodFact[], warnings = ''): readonly PodFact[] {
  const last = new Map(linesOf(warnings).map((line) => fieldsOf(line, 2) as [string, string]));
  return pods.map((pod) => {
    const obstacle = pod.isReady ? undefined : last.get(pod.name);
    return obstacle === undefined ? pod : { ...pod, obstacle };
  });
}

/** By node. */
type PodNames = ReadonlyMap<string, string>;

function parseAnswers(text: string, pods: readonly PodFact[]): PodViewFacts['answers'] {
  const lines = linesOf(text).map((line) => fieldsOf(line, 4));
  const names: PodNames = new Map(pods.toReversed().map(({ node, name }) => [node, name]));
  const byNode = Map.groupBy(lines, ([node = '']) => node);
  return Object.fromEntries([...byNode].map(([node, own]) => [node, answersOf(own, names)]));
}

function answersOf(lines: readonly (readonly string[])[], pods: PodNames): Fact<readonly PodAnswer[]> {
  const failed = lines.find(([, question]) => question === 'forward');
  if (failed !== undefined)
    return unknown(
      `kubewright could not connect to its probe pod: ${decodeBase64(failed[3] ?? '').trim() || 'no answer in 10 s'}`,
    );
  return known(lines.map((fields) => answerOf(fields, pods)));
}

function answerOf([node = '', words = '', exit = '', body = '']: readonly string[], pods: PodNames): PodAnswer {
  const question = questionOf(words);
  const text = decodeBase64(body);
  if (exit !== '0') return { node, question, isRight: false, detail: text.trim() || `curl ended with ${exit}` };
  const { responses = [], errors = [] } = dialReply(text);
  const response = responses[0] ?? '';
  return { node, question, ...judge(question, response, pods, errors) };
}

function questionOf(words: string): PodQuestion {
  const [ask, first = '', second = ''] = words.split(' ');
  if (ask === 'dns') return { ask, pod: first, podNode: second };
  if (ask === 'server') return { ask, address: first };
  if (ask === 'peer' || ask === 'full') return { ask, node: first };
  if (ask === 'peer6') return { ask: 'peer', node: first, overIPv6: true };
  if (ask === 'service6') return { ask: 'service', overIPv6: true };
  return { ask: ask === 'service' ? 'service' : 'name' };
}

function dialReply(text: string): DialReply {
  if (!text.startsWith('{')) return { errors: [text.trim()] };
  return JSON.parse(text) as DialReply;
}

function judge(
  question: PodQuestion,
  response: string,
  pods: PodNames,
  errors: readonly string[],
): Pick<PodAnswer, 'isRight' | 'detail'> {
  const complaint = errors[0];
  if (complaint !== undefined) return { isRight: false, detail: complaint };
  if (question.ask === 'dns' || question.ask === 'server') {
    const count = countDnsAnswers(response);
    return { isRight: count > 0, detail: `${count} addresses` };
  }
  if (question.ask === 'service' && question.overIPv6 === true)
    return { isRight: [...pods.values()].includes(response.trim()), detail: response.trim() || 'an empty answer' };
  const expected = 'node' in question ? pods.get(question.node) : HTTPS_SERVER_REPLY;
  return {
    isRight: expected !== undefined && response.trim() === expected,
    detail: response.trim() || 'an empty answer',
  };
}

/** `kubectl top nodes --no-headers` prints NAME CPU CPU% MEMORY MEMORY%, with `<unknown>` if there are no metrics. */
function parseMetrics(sections: ReadonlyMap<string, string>): Fact<MetricsFact> {
  const answer = sectionAnswer(sections, 'top');
  if (answer === undefined) return unknown('kubewright did not ask it');
  if (answer.exitCode !== 0)
    return known({ nodes: [], complaint: answer.complaint || `kubectl ended with ${answer.exitCode}` });
  const rows = linesOf(answer.output).filter((line) => !line.includes('<unknown>'));
  return known({ nodes: rows.map((row) => row.split(/\s+/)[0] ?? ''), complaint: '' });
}
