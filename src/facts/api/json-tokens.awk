# `tokens(FILE)` for awk reads JSON from quote to quote, so its time is linear. Nodes have no other parser in common.
# It keeps the place in `depth`, `key[1..depth]` and `isArray[1..depth]`. The key of an array's entry is its index.
# The program defines the functions that it calls:
# - `onOpen()` and `onClose()`: `depth` has changed. An empty object may cause neither.
# - `onFlag(isTrue)`: a field is `true` or `false`.
# - `onText(text, isKey, goesOn)`: a string, still escaped. One with quotes comes in parts, each but the last `goesOn`.

function tokens(file,   piece, isKey, size, at, sign, goesOn) {
  RS = "\""; depth = 0
  while ((getline piece < file) > 0) {
    # The first two are most of an object.
    if (piece == ":") isKey = 0
    else if (piece != ":{},") {
      if (piece ~ /^: *[tf]/) onFlag(piece ~ /^: *t/)
      size = length(piece)
      for (at = 1; at <= size; at++) {
        sign = substr(piece, at, 1)
        if (sign == ":") isKey = 0
        else if (sign == ",") { isKey = !isArray[depth]; if (!isKey) key[depth]++ }
        else if (sign == "{" || sign == "[") { isKey = sign == "{"; isArray[++depth] = !isKey; key[depth] = 0; onOpen() }
        else if (sign == "}" || sign == "]") { key[depth--] = ""; onClose() }
      }
    }
    goesOn = 0
    while ((getline piece < file) > 0) {
      if (isKey && !goesOn) key[depth] = piece
      # After an odd number of backslashes, the quote is a part of the text.
      goesOn = index(piece, "\\") && match(piece, /\\+$/) && RLENGTH % 2
      onText(piece, isKey, goesOn)
      if (!goesOn) break
    }
  }
}
