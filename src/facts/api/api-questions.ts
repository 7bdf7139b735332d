import { urlOf } from '../../shell/api-requests.ts';
import { command, quote, type Word } from '../../shell/quote.ts';
import { LIST_ROWS } from './list-rows.ts';

/** A section that the API server answers. All questions of a script share one client and one connection. */
export interface ApiQuestion {
  readonly name: string;
  readonly paths: readonly Word[];
  /**
   * - `object`: the answer for the only path. It fails if there is nothing at the path.
   * - `list`: all answers, in the form that `listedObjects` reads.
   * - `lines`: one answer a line, whatever its status.
   * - columns (see `LIST_ROWS`): one line for each item of the only path. Other fields stay on the node.
   */
  readonly form: 'object' | 'list' | 'lines' | readonly string[];
  /** Shell through which the answer passes. */
  readonly filter?: string;
}

/** Items in a page, as in kubectl. Only one page of each list is in the node's memory. */
const PAGE = 500;

/**
 * Turns the bodies into sections, and prints the requests for further pages. Its input has a line `STATUS [COMPLAINT]`
 * for each request that was sent. If the client failed, the last of them is incomplete.
 */
const SORT_ANSWERS = String.raw`${LIST_ROWS}
function copy(file, out,   piece, comma) {
  RS = ","
  while ((getline piece < file) > 0) { printf "%s%s", comma, piece >> out; comma = "," }
  close(file)
}
function fail(out, code, why) { exits[out] = code; print why > (out ".error") }
BEGIN {
  while ((getline line) > 0) status[++answered] = line
  while ((getline line < failure) > 0) if (complaint !~ /^curl: /) complaint = line
  if (failed) answered--
  for (n = 1; n * 3 <= split(ENVIRON["asked"], asked, " "); n++) {
    name = asked[n * 3 - 2]; form = asked[n * 3 - 1]; url = asked[n * 3]; out = d "/" name; body = out "." n
    if (!(out in exits)) { exits[out] = 0; if (form == "list") printf "{\"items\":[" >> out }
    if (n > answered) fail(out, failed ? failed : 1, complaint)
    else if (status[n] ~ / /) fail(out, 1, substr(status[n], 5))
    else if (form == "lines") { copy(body, out); print "" >> out }
    else if (form == "list") { copy(body, out); printf "%s", (asked[n * 3 + 1] == name ? "," : "]}") >> out }
    else if (status[n] != 200) fail(out, 22, "curl: (22) The requested URL returned error: " status[n])
    else if (form != "object") {
      rows(body, form, out); printf "" > body
      print encoded(head["resourceVersion"]) > (out ".version")
      sub(/[?&]continue=.*/, "", url)
      if (head["continue"] != "") print name, form, url (url ~ /[?]/ ? "&" : "?") "continue=" encoded(head["continue"])
    }
  }
  for (out in exits) print exits[out] > (out ".exit")
}`;

/**
 * Shell function `kw_ask NAME FORM PATH...`, which needs `api`. The requests follow one another, and the first one
 * without an answer ends all. An API server that hangs therefore costs one time limit, however many questions remain.
 */
export const ASK_FUNCTION = `kw_ask() {
  set -f; asked=$*; batch=$d/$1
  while [ -n "$asked" ]; do
    set -- $asked; requests=$(($# / 3)); request=0
    while [ "$request" -lt "$requests" ]; do
      request=$((request + 1)); body=$d/$1.$request; url=${urlOf('$3')}
      case $2:$3 in
        object:*) body=$d/$1 ;;
        list:* | lines:*) ;;
        *'?'*) url="$url&limit=${PAGE}" ;;
        *) url="$url?limit=${PAGE}" ;;
      esac
      shift 3; set -- "$@" -o "$body" "$url"
    done
    api --fail-early -w '%{http_code}\\n' "$@" > "$batch.statuses" 2> "$batch.failure" < /dev/null; failed=$?
    asked=$(export asked; exec awk -v d="$d" -v failed="$failed" -v failure="$batch.failure" \
${quote(SORT_ANSWERS)} < "$batch.statuses")
  done
  set +f
}`;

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
