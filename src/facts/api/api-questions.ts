import { CURL_TIMED_OUT, urlOf } from '../../shell/api-requests.ts';
import { command, type Word } from '../../shell/quote.ts';
import { programText, shellFile } from '../../shell/shell-file.ts';

/**
 * A list that the node reads itself: because its items must stay there, or because the script goes on with them.
 * Everything else is an `ApiRead`. All questions of a script share one client and one connection.
 */
export interface ApiQuestion {
  readonly name: string;
  readonly paths: readonly [Word];
  /** Columns (see `list-rows.awk`), for one line for each item. Other fields stay on the node. */
  readonly form: readonly string[];
  /** Shell through which the answer passes. */
  readonly filter?: string;
}

const SORT_ANSWERS = ['json-tokens', 'list-rows', 'sort-answers']
  .map((name) => programText(`facts/api/${name}.awk`))
  .join('\n');

export const ASK_FUNCTION = shellFile('facts/api/ask.sh', {
  values: { SORT_ANSWERS, API_URL: urlOf(''), CURL_TIMED_OUT },
});

/** Shell that leaves the answers in `$d`, as `runSection` does. It needs `ASK_FUNCTION`. */
export function askShell(questions: readonly ApiQuestion[]): string {
  const requests = questions.flatMap(({ name, form, paths: [path] }) => [name, form.join('|'), path]);
  const names = command(...questions.map(({ name }) => name));
  const filters = questions.flatMap(({ name, filter }) =>
    filter === undefined
      ? []
      : [`[ ! -s "$d/${name}" ] || { kept=$(${filter} < "$d/${name}"); printf '%s\\n' "$kept" > "$d/${name}"; }`],
  );
  return [
    `for f in ${names}; do true > "$d/$f" > "$d/$f.exit" > "$d/$f.error"; done`,
    command('kw_ask', ...requests),
    ...filters,
  ].join('\n');
}
