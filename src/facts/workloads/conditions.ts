import type { RolloutCondition } from '../../model/rollout.ts';
import { OWN_API_SERVER, kubectl } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { Question } from '../question.ts';

const REQUEST_SECONDS = 20;
const SHOWN = 3;
const LONGEST_WORDS = 200;

export function conditionWords({ resource, namespace, name, selector, for: state }: RolloutCondition): string {
  return (
    (name === undefined ? `all ${resource}` : `${resource}/${name}`) +
    (selector === undefined ? '' : ` with ${selector}`) +
    `${namespace === undefined ? '' : ` in ${namespace}`}: ${state}`
  );
}

interface Check {
  /** Two JSONPath templates. */
  readonly fields: readonly [string, string];
  /** The state that an object has instead, from the values of the fields. Undefined if it is right. */
  readonly other: (first: string, second: string) => string | undefined;
}

function checkOf(state: string): Check {
  const [, path, wanted] = /^jsonpath=(\{[^{}]*\})(?:=(.*))?$/.exec(state) ?? [];
  if (path !== undefined) {
    const isField = wanted?.startsWith('{') === true;
    const isRight = (value: string, second: string): boolean =>
      value !== '' && (isField ? value === second : wanted === undefined || wanted.split('|').includes(value));
    return {
      fields: [path, isField ? wanted : ''],
      other: (value, second) =>
        isRight(value, second) ? undefined : `${value || 'no value'}${isField ? `, not ${second}` : ''}`,
    };
  }
  const [, type = '', status = 'True'] = state.split('=');
  const other = (types: string, statuses: string): string | undefined => {
    const found = statuses.split(' ')[types.toLowerCase().split(' ').indexOf(type.toLowerCase())];
    return found?.toLowerCase() === status.toLowerCase()
      ? undefined
      : found === undefined
        ? `no condition ${type}`
        : `${type}=${found}`;
  };
  return { fields: ['{.status.conditions[*].type}', '{.status.conditions[*].status}'], other };
}

/**
 * Lists the objects of each condition once. `kubectl wait` would ask for each object, five in a second. Prints the
 * number of the condition and a tab before each line. A list ends with `ok`, or with `error` and kubectl's message.
 */
export function conditionsScript(conditions: readonly RolloutCondition[]): string {
  const lists = conditions.map(({ resource, namespace, name, selector, for: state }, index) => {
    const which = [
      namespace === undefined ? '--all-namespaces' : `--namespace=${namespace}`,
      ...(name === undefined ? [] : [`--field-selector=metadata.name=${name}`]),
      ...(selector === undefined ? [] : [`--selector=${selector}`]),
    ];
    const line = [`{"${index}"}`, '{.metadata.namespace}/{.metadata.name}', ...checkOf(state).fields].join('{"\\t"}');
    const get = kubectl(
      'get',
      resource,
      ...which,
      timeFlag('--request-timeout', REQUEST_SECONDS),
      '-o',
      `jsonpath={range .items[*]}${line}{"\\n"}{end}`,
    );
    return (
      `if { why=$(${get} 2>&1 >&3); } 3>&1; then printf '${index}\\tok\\n'; ` +
      `else printf '\\n${index}\\terror\\t%s\\n' "$(printf %s "$why" | grep -i -m 1 '^error')"; fi`
    );
  });
  return [
    '# conditions of the rollout',
    'export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    OWN_API_SERVER,
    ...lists,
  ].join('\n');
}

/**
 * One line for each condition that does not hold.
 * A condition without objects does not hold, so that a misspelt name shows.
 */
export function unmetConditions(conditions: readonly RolloutCondition[], answer: string): readonly string[] {
  const rows = answer.split('\n').map((line) => line.split('\t'));
  return conditions.flatMap((condition, index) => {
    const why = whyUnmet(
      checkOf(condition.for),
      rows.flatMap(([number, ...row]) => (number === String(index) ? [row] : [])),
    );
    return why === undefined ? [] : [`${conditionWords(condition)} (${why.slice(0, LONGEST_WORDS)})`];
  });
}

function whyUnmet({ other }: Check, rows: readonly (readonly string[])[]): string | undefined {
  const [end, message = ''] = rows.at(-1) ?? [];
  if (end !== 'ok') return message.replace(/^error: /, '') || 'no answer';
  if (rows.length === 1) return 'there is no such object';
  const wrong = rows
    .slice(0, -1)
    .flatMap(([name = '', first = '', second = '']) =>
      [other(first, second)].flatMap((state) => (state === undefined ? [] : `${name.replace(/^\//, '')} has ${state}`)),
    );
  return wrong.length === 0
    ? undefined
    : [...wrong.slice(0, SHOWN), ...(wrong.length > SHOWN ? [`and ${wrong.length - SHOWN} more`] : [])].join('; ');
}

/** Its answer has a line for each condition that does not hold. */
export const conditionsQuestion = (conditions: readonly RolloutCondition[]): Question<readonly string[]> => ({
  id: 'conditions',
  script: conditionsScript(conditions),
  parse: (answer) => unmetConditions(conditions, answer),
  timeoutMs: 120_000,
});
