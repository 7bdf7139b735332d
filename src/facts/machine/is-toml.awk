# awk that finds lines which are certainly no TOML. It runs on the node, because the files may contain logins.
# It checks only the form of lines, so it misses errors such as a key that is set twice.
# `isToml(LINE)` takes the lines of a file in order. `quotes` and `depth` hold the string and the brackets that are
# still open, and must be reset for each file. `bare` replaces each string by `@`, and drops the comment.

function bare(text,   out, at, masked) {
  while (text != "") {
    if (quotes != "") {
      masked = text; if (quotes ~ /"/) gsub(/\\./, "__", masked)
      if (!(at = index(masked, quotes))) break
      text = substr(text, at); sub(/^("+|'+)/, "", text); quotes = ""; continue
    }
    if (text ~ /^#/) break
    if (match(text, /^("""|''')/)) { quotes = substr(text, 1, 3); out = out "@" }
    else if (match(text, /^("([^"\\]|\\.)*"|'[^']*')/)) out = out "@"
    else { match(text, /^.[^"'#]*/); out = out substr(text, 1, RLENGTH) }
    text = substr(text, RLENGTH + 1)
  }
  return out
}
function isToml(text,   continues) {
  continues = quotes != "" || depth > 0
  text = bare(text); gsub(/[ \t\r]/, "", text)
  depth += gsub(/[[{]/, "&", text) - gsub(/[]}]/, "&", text)
  if (text ~ /["']/ || depth < 0) return 0
  return continues || text ~ /^(\[\[?[A-Za-z0-9_.@-]+\]\]?)?$/ ||
    text ~ /^[A-Za-z0-9_.@-]+=([[{0-9+-]|(@|true|false|inf|nan)$)/
}
