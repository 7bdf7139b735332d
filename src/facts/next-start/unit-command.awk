# Reads the files of a unit in systemd's order, and its environment files (systemd.service(5), systemd.exec(5)).
# Prints `word|FILE|WORD` for each word of the command, with the file that it comes from. `unclear` stands for syntax
# that only systemd can expand. `reads|FILE|PATH` is an environment file that must exist, `runs|FILE|PATH` a program
# that must, and `path||PATH` the variable.

function trim(text) { sub(/^[ \t]+/, "", text); sub(/[ \t\r]+$/, "", text); return text }
function nextSetting(file,   line, joined, at) {
  while ((getline line < file) > 0) {
    if (line ~ /^[ \t]*[#;]/) continue
    if (line ~ /\\$/) { joined = joined substr(line, 1, length(line) - 1) (isUnit ? " " : ""); continue }
    line = joined line; at = index(line "=", "=")
    key = trim(substr(line, 1, at - 1)); value = trim(substr(line, at + 1))
    return 1
  }
  close(file); return 0
}
function wordsOf(text, words,   count, at, mark, quote, word) {
  for (at = 1; at <= length(text) + 1; at++) {
    mark = substr(text, at, 1)
    if (mark == "" || (quote == "" && mark ~ /[ \t]/)) { if (word != "") words[++count] = word; word = "" }
    else if (mark == quote) quote = ""
    else if (quote == "" && mark ~ /["']/) quote = mark
    else word = word mark
  }
  if (quote != "" || text ~ /\\["']|(^|[ \t])(""|'')/) print "unclear"
  return count + 0
}
function set(name, text, file) { variables[name] = text; origins[name] = file }
# With a leading `-`, a command may fail.
function noteProgram(file,   path) {
  if (value == "") programs[key] = ""
  path = value; sub(/^[@+!:]*/, "", path); sub(/[ \t].*/, "", path)
  if (path ~ /^\/[^\\%$"']*$/) programs[key] = programs[key] "runs|" file "|" path "\n"
}
function readUnit(file,   section, words, count, each) {
  while (nextSetting(file)) {
    if (key ~ /^\[/) section = key
    if (section != "[Service]") continue
    if (key == "ExecStart") { start = value; startFile = file }
    if (key ~ /^ExecStart(Pre|Post)?$/) noteProgram(file)
    if (key == "EnvironmentFile") { if (value == "") files = 0; else { paths[++files] = value; namedIn[files] = file } }
    if (key != "Environment") continue
    if (value == "") split("", variables)
    count = wordsOf(value, words)
    for (each = 1; each <= count; each++)
      if (match(words[each], /=/)) set(substr(words[each], 1, RSTART - 1), substr(words[each], RSTART + 1), file)
  }
}
function readEnvironment(file) {
  while (nextSetting(file)) {
    if (value ~ /^"[^"]*"$/ || value ~ /^'[^']*'$/) value = substr(value, 2, length(value) - 2)
    else if (value ~ /^["']/) value = "\\"
    set(key, value, file)
  }
}
# A flag with its value in one word can be left out. The command is then `partial`.
function say(file, word) {
  if (word !~ /[\\%$]/) print "word|" file "|" word
  else if (word !~ /^--[a-z-]+=/ || word ~ /^--(config|feature-gates)/) print "unclear"
  else print "partial"
}
BEGIN {
  isUnit = 1
  for (i = 1; i < ARGC; i++) readUnit(ARGV[i])
  isUnit = 0
  for (key in programs) printf "%s", programs[key]
  for (i = 1; i <= files; i++) {
    path = paths[i]; isOptional = sub(/^-/, "", path)
    if (path !~ /^\// || path ~ /[*?%[]/) { print "unclear"; continue }
    if (!isOptional) print "reads|" namedIn[i] "|" path
    readEnvironment(path)
  }
  if ("PATH" in variables) print "path||" variables["PATH"]
  total = wordsOf(start, command)
  for (i = 1; i <= total; i++) {
    if (command[i] !~ /^\$[A-Za-z_0-9]+$/) { say(startFile, command[i]); continue }
    name = substr(command[i], 2); parts = wordsOf(variables[name], expanded)
    for (j = 1; j <= parts; j++) say(origins[name], expanded[j])
  }
}
