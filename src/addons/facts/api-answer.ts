import { sectionsOf, unreadable } from '../../facts/observe/sections.ts';
import { sectionScript, whyUnanswered } from '../../facts/section-script.ts';
import { below, textOf } from '../../model/api-object.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { limitWord } from '../../shell/time-limit.ts';

const SECTION = 'lookup';
const ANSWER_SECONDS = 40;

/** Reads one object or list. It changes nothing. The first list of a new kind is rejected, and needs another try. */
export function apiAnswerScript(path: string): string {
  const limits = [
    '--max-time',
    limitWord(ANSWER_SECONDS),
    '--retry',
    '5',
    '--retry-max-time',
    limitWord(ANSWER_SECONDS),
  ];
  const ask = command('api', ...limits, '-w', '%{http_code}', urlOf(path));
  const shell = `code=$(${ask} -o "$d/body") && cat "$d/body" && printf %s "$code"`;
  return sectionScript([{ name: SECTION, shell }], API_ACCESS);
}

/** Undefined if there is nothing at the path. Throws `remote-failed`, because an error must not count as absence. */
export function parseApiAnswer(answer: string): unknown {
  const sections = sectionsOf(answer);
  const failure = (why: string): Error => unreadable(`a lookup of a chart failed: ${why}`);
  const why = whyUnanswered(sections, [SECTION]);
  if (why !== undefined) throw failure(why);
  const text = sections.get(SECTION) ?? '';
  const code = Number(text.slice(-3));
  if (code === 404) return undefined;
  const body = jsonOf(text.slice(0, -3));
  if (code !== 200) throw failure(textOf(below(body, 'message')) || `status ${code}`);
  if (textOf(below(body, 'kind')) === '') throw failure('the answer is no object');
  return body;
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message would quote the text, which may be a Secret.
    return undefined;
  }
}
