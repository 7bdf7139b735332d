import { CURL_TIMED_OUT, urlOf } from '../../shell/api-requests.ts';
import { command, quote, type Word } from '../../shell/quote.ts';

/**
 * `rows(FILE, COLUMNS, OUT)` for awk appends one line for each item of a JSON list, and leaves the list's metadata in
 * `head`. It returns whether the list was complete.
 * It reads from quote to quote, so its time is linear. It reads only strings.
 *
 * `|` separates the columns. Several values of a column are separated by blanks. A column has these forms:
 * - `.spec.nodeName` or `.metadata.ownerReferences.0.kind`: one field
 * - `.status.conditions[].type`: a field of each entry
 * - `.status.conditions[type=Ready].status`: a field of the matching entries
 * - `A+B`: the values of both
 * - `%A`: the same as `A`, percent-encoded
 *
 * No value can add a column or a line: `|` becomes a blank, and control characters stay escaped.
 */
const LIST_ROWS = String.raw`
function encoded(text,   out, at, one) {
  if (!("%" in hex)) for (at = 1; at < 256; at++) hex[sprintf("%c", at)] = sprintf("%%%02X", at)
  for (at = 1; at <= length(text); at++) {
    one = substr(text, at, 1)
    out = out (one ~ /[A-Za-z0-9._~-]/ ? one : hex[one])
  }
  return out
}
function joined(a, b) { return a (a == "" || b == "" ? "" : " ") b }
function cell(column,   at, part, test, entry, out) {
  if (column ~ /^%/) return encoded(cell(substr(column, 2)))
  if ((at = index(column, "+")) > 0) return joined(cell(substr(column, 1, at - 1)), cell(substr(column, at + 1)))
  if (split(column, part, /\[|\]/) == 1) return value[column]
  split(part[2], test, "=")
  for (at = 0; (entry = part[1] "." at) in value; at++)
    if (part[2] == "" || value[entry "." test[1]] == test[2]) out = joined(out, value[entry part[3]])
  return out
}
function row(columns,   count, each, at, text, out) {
  count = split(columns, each, "|")
  for (at = 1; at <= count; at++) {
    text = cell(each[at]); gsub(/[|]/, " ", text); gsub(/\\u003e/, ">", text); gsub(/\\u003c/, "<", text)
    out = out (at > 1 ? "|" : "") text
  }
  split("", value)
  return out
}
function rows(file, columns, out,   piece, text, depth, key, path, isList, at, size, sign) {
  RS = "\""; depth = 0; split("", head); split("", value)
  while ((getline piece < file) > 0) {
    if (piece ~ /^:/) key[depth] = text
    else if (depth > 2) value[path[depth] "." key[depth]] = text
    else if (depth == 2) head[key[2]] = text
    size = piece == ":" || piece == ":{}," ? 0 : length(piece)
    for (at = 1; at <= size; at++) {
      sign = substr(piece, at, 1)
      if (sign == ",") { if (isList[depth]) key[depth]++ }
      else if (sign == "{" || sign == "[") {
        path[depth + 1] = depth < 3 ? "" : path[depth] "." key[depth]
        if (isList[depth]) value[path[depth + 1]] = ""
        depth++; key[depth] = 0; isList[depth] = sign == "["
      } else if ((sign == "}" || sign == "]") && --depth == 2 && key[1] == "items") print row(columns) >> out
    }
    text = ""
    while ((getline piece < file) > 0 && index(piece, "\\") && match(piece, /\\+$/) && RLENGTH % 2)
      if (length(text) < 4096) text = text substr(piece, 1, length(piece) - 1) "\""
    text = text piece
  }
  close(file)
  return depth == 0 && (1 in key)
}`;

/** A section that the API server answers. All questions of a script share one client and one connection. */
export interface ApiQuestion {
  readonly name: string;
  readonly paths: readonly Word[];
  /**
   * - `object`: the answer for the only path. It fails if there is nothing at the path.
   * - `list`: all answers, in the form that `listedObjects` reads.
   * - `lines`: one answer a line, whatever its status, except 429.
   * - columns (see `LIST_ROWS`): one line for each item of the only path. Other fields stay on the node.
   */
  readonly form: 'object' | 'list' | 'lines' | readonly string[];
  /** Shell through which the answer passes. */
  readonly filter?: string;
}

/** Items in a page, as in kubectl. Only one page of each list is in the node's memory. */
const PAGE = 500;

/** An API server answers with 429 while it is overloaded, or fills its caches after a start. */
const RETRIES = 3;
/** Exit code of `SORT_ANSWERS` if it repeats a question for that reason. */
const BUSY_EXIT = 75;

/**
 * `chooseRepeats()` for awk puts the names of the questions that are asked again into `again`.
 * After a timeout, these are the later ones, if the server works. One answer does not show that, because `/version`
 * needs no etcd.
 */
const CHOOSE_REPEATS = `
function chooseRepeats(   n) {
  if (retries == 0 || (failed && (failed != ${CURL_TIMED_OUT} || answered < 2))) return
  for (n = 1; n <= requests; n++) {
    if (status[n] == 429) isBusy = 1
    if (status[n] == 429 || (failed && n > answered)) again[asked[n * 3 - 2]] = 1
  }
  if (failed) delete again[asked[answered * 3 + 1]]
}`;

/**
 * Turns the bodies into sections, and prints the requests that remain. Its input has a line `STATUS [COMPLAINT]`
 * for each request that was sent. If the client failed, the last of them is incomplete.
 * A list gets its exit code only with its last page.
 */
const SORT_ANSWERS = String.raw`${LIST_ROWS}${CHOOSE_REPEATS}
function copy(file, out,   piece, comma) {
  RS = ","
  while ((getline piece < file) > 0) { printf "%s%s", comma, piece >> out; comma = "," }
  close(file)
}
function fail(out, code, why) { exits[out] = code; print why > (out ".error") }
function refused(out, code) { fail(out, 22, "curl: (22) The requested URL returned error: " code) }
BEGIN {
  while ((getline line) > 0) status[++answered] = line
  while ((getline line < failure) > 0) if (complaint !~ /^curl: /) complaint = line
  if (failed) answered--
  requests = split(ENVIRON["asked"], asked, " ") / 3
  chooseRepeats()
  for (n = 1; n <= requests; n++) {
    name = asked[n * 3 - 2]; form = asked[n * 3 - 1]; url = asked[n * 3]; out = d "/" name; body = out "." n
    if (name in again) { print name, form, url; continue }
    if (!(out in exits)) { exits[out] = 0; if (form == "list") printf "{\"items\":[" >> out }
    if (n > answered) fail(out, failed ? failed : 1, complaint)
    else if (status[n] ~ / /) fail(out, 1, substr(status[n], 5))
    else if (status[n] == 429) refused(out, 429)
    else if (form == "lines") { copy(body, out); print "" >> out }
    else if (form == "list") { copy(body, out); printf "%s", (asked[n * 3 + 1] == name ? "," : "]}") >> out }
    else if (status[n] != 200) refused(out, status[n])
    else if (form != "object") {
      if (!rows(body, form, out)) { fail(out, 1, "the API server sent an incomplete list"); continue }
      printf "" > body
      print encoded(head["resourceVersion"]) > (out ".version")
      if (head["continue"] == "") continue
      delete exits[out]
      sub(/[?&]continue=.*/, "", url)
      print name, form, url (url ~ /[?]/ ? "&" : "?") "continue=" encoded(head["continue"])
    }
  }
  for (out in exits) print exits[out] > (out ".exit")
  if (isBusy) exit ${BUSY_EXIT}
}`;

/**
 * Shell function `kw_ask NAME FORM PATH...`, which needs `api`. The requests follow one another.
 * An API server that hangs costs one time limit, however many questions remain, or two if it stops in the middle.
 */
export const ASK_FUNCTION = `kw_ask() {
  set -f; asked=$*; batch=$d/$1; retries=${RETRIES}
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
    asked=$(export asked; exec awk -v d="$d" -v failed="$failed" -v failure="$batch.failure" -v retries="$retries" \
${quote(SORT_ANSWERS)} < "$batch.statuses")
    [ "$?" != ${BUSY_EXIT} ] || { retries=$((retries - 1)); sleep 1; }
    [ "$failed" = 0 ] || retries=0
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
