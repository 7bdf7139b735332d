# `rows(FILE, COLUMNS, OUT)` for awk appends one line for each item of a JSON list, and leaves the list's metadata in
# `head`. It returns whether the list was complete.
# It needs `json-tokens.awk`, and reads only strings and `true`.
#
# `|` separates the columns. Several values of a column are separated by blanks. A column has these forms:
# - `.spec.nodeName` or `.metadata.ownerReferences.0.kind`: one field
# - `.status.conditions[].type`: a field of each entry
# - `.status.conditions[type=Ready].status`: a field of the matching entries
# - `A+B`: the values of both
# - `%A`: the same as `A`, percent-encoded
#
# No value can add a column or a line: `|` becomes a blank, and control characters stay escaped.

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
function onOpen() {
  place[depth] = depth <= 3 ? "" : place[depth - 1] "." key[depth - 1]
  if (isArray[depth - 1]) value[place[depth]] = ""
}
function onClose() {
  if (depth == 2 && key[1] == "items") print row(rowColumns) >> rowFile
  isComplete = depth == 0
}
function onFlag(isTrue) { if (isTrue) onText("true") }
function onText(text, isKey, goesOn) {
  if (isKey) return
  if (goesOn) { if (length(begun) < 4096) begun = begun substr(text, 1, length(text) - 1) "\""; return }
  if (depth > 2) value[place[depth] "." key[depth]] = begun text
  else if (depth == 2) head[key[2]] = begun text
  begun = ""
}
function rows(file, columns, out) {
  rowColumns = columns; rowFile = out; isComplete = 0; begun = ""; split("", head); split("", value)
  tokens(file); close(file)
  return isComplete && depth == 0
}
