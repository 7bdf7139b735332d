# `rows(FILE, COLUMNS, OUT)` for awk appends one line for each item of a JSON list, and leaves the list's metadata in
# `head`. It returns whether the list was complete.
# It reads from quote to quote, so its time is linear. It reads only strings.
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
}
