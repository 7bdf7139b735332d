import { CURL_TIMED_OUT, urlOf } from '../../shell/api-requests.ts';
import { command, type Word } from '../../shell/quote.ts';
import { programText, shellFile } from '../../shell/shell-file.ts';

/** A section that the API server answers. All questions of a script share one client and one connection. */
export interface ApiQuestion {
  readonly name: string;
  readonly paths: readonly Word[];
  /**
   * - `object`: the answer for the only path. It fails if there is nothing at the path.
   * - `list`: all answers, in the form that `listedObjects` reads.
   * - `lines`: one answer a line, whatever its status, except 429.
   * - columns (see `list-rows.awk`): one line for each item of the only path. Other fields stay on the node.
   */
  readonly form: 'object' | 'list' | 'lines' | readonly string[];
  /** Shell through which the answer passes. */
  readonly filter?: string;
}

const SORT_ANSWERS = `${programText('facts/api/list-rows.awk')}\n${programText('facts/api/sort-answers.awk')}`;

export const ASK_FUNCTION = shellFile('facts/api/ask.sh', {
  values: { SORT_ANSWERS, API_URL: urlOf(''), CURL_TIMED_OUT },
});

/** Shell that leaves the answers in `$d`, as `runSection` does. It needs `ASK_FUNCTION`. */
export function askShell(questions: readonly ApiQuestion[]): string {
  const requests = questions.flatMap(({ name, form, paths }) =>
    paths.flatMap((path) => [name, typeof form === 'string' ? form : form.join('|'), path]),
  );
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
