# next start
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1
cd / || exit 1; REBOOTS=yes
report() { printf '%s|%s|%s|%s' "$1" "$unit" "$2" "$3" | tr '\n' ' ' | cut -c 1-2000; }
last_with() { among=$1; shift; printf '%s\n' "$among" | xargs -d '\n' grep -ls "$@" | tail -n 1; }
in_time() { timeout -s KILL $((20 * ${KW_FACTOR:-1})) "$@" < /dev/null; }
UNIT_COMMAND='function trim(text) { sub(/^[ \t]+/, "", text); sub(/[ \t\r]+$/, "", text); return text }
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
    else if (quote == "" && mark ~ /["'\'']/) quote = mark
    else word = word mark
  }
  if (quote != "" || text ~ /\\["'\'']|(^|[ \t])(""|'\'''\'')/) print "unclear"
  return count + 0
}
function set(name, text, file) { variables[name] = text; origins[name] = file }
function noteProgram(file,   path) {
  if (value == "") programs[key] = ""
  path = value; sub(/^[@+!:]*/, "", path); sub(/[ \t].*/, "", path)
  if (path ~ /^\/[^\\%$"'\'']*$/) programs[key] = programs[key] "runs|" file "|" path "\n"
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
    if (value ~ /^"[^"]*"$/ || value ~ /^'\''[^'\'']*'\''$/) value = substr(value, 2, length(value) - 2)
    else if (value ~ /^["'\'']/) value = "\\"
    set(key, value, file)
  }
}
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
}'

unit_folders='/etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system
  /usr/lib/systemd/system /lib/systemd/system'
files_of() {
  for folder in $unit_folders; do [ ! -e "$folder/$1" ] || { echo "$folder/$1"; break; }; done
  for kind in "$1" service; do for folder in $unit_folders; do for file in "$folder/$kind.d"/*.conf; do
    [ ! -e "$file" ] || printf '%s|%s\n' "${file##*/}" "$file"
  done; done; done | sort -s -u -t '|' -k 1,1 | cut -d '|' -f 2-
}
of_start() { printf '%s\n' "$start" | sed -n "s/^$1|//p"; }
check_enabled() {
  for folder in $unit_folders; do
    case $folder in /run/*) continue ;; esac
    for link in "$folder"/*.wants/"$unit" "$folder"/*.requires/"$unit" "$folder"/*.upholds/"$unit" \
      "$folder/${unit%.*}.socket" "$folder/${unit%.*}.timer" "$folder/${unit%.*}.path"; do
      [ ! -L "$link" ] && [ ! -e "$link" ] || return 0
    done
    ! grep -rqsE "^ *(Wants|Requires|BindsTo|Upholds|Unit|Service) *=(.* )?$unit( |\$)" "$folder" || return 0
  done
  report disabled "/etc/systemd/system/multi-user.target.wants/$unit" ''
}
judge_verified() {
  case $1 in
    "$unit: "*' Refusing.')
      report rejected-unit "$(last_with "$unit_files" -E '^ *(ExecStart|Type|Restart) *=')" "${1#*: }" ;;
    "$unit: Failed to create "*': Unit '*'.service not found.')
      name=${1##*: Unit }; name=${name%% *}
      file=$(last_with "$unit_files" -E "^ *(Requires|BindsTo) *=(.* )?$name( |\$)")
      [ -z "$file" ] || [ "$(systemctl show -p LoadState --value "$name")" != not-found ] ||
        report no-unit "$file" "$name" ;;
  esac
}
check_unit() {
  unit=$1; unit_files=$(files_of "$unit"); file=$(printf '%s\n' "$unit_files" | head -n 1)
  if [ "${file##*/}" != "$unit" ]; then
    [ "$(systemctl is-active "$unit")" != active ] || report no-unit-file "/etc/systemd/system/$unit" ''
    return 1
  fi
  [ -s "$file" ] || { report masked "$file" ''; return 1; }
  [ -z "$REBOOTS" ] || check_enabled
  said=$(in_time systemd-analyze verify --man=no "$unit" 2>&1); status=$?
  case $status:$said in
    [01]:*'Failed to initialize'* | [!01]* | 1[!:]*)
      report unchecked "$file" "systemd-analyze verify: ${said:-no answer}" ;;
  esac
  printf '%s\n' "$said" | while IFS= read -r line; do judge_verified "$line"; done
  start=$(printf '%s\n' "$unit_files" | xargs -d '\n' awk "$UNIT_COMMAND") || start=unclear
  missing=$(printf '%s\n' "$start" | while IFS='|' read -r kind file name; do
    case $kind:$name in
      *:/run/* | *:/var/run/*) ;;
      reads:*) [ -e "$name" ] || report no-environment "$file" "$name" ;;
      runs:*) [ -x "$name" ] || report no-program "$file" "$name" ;;
    esac
  done)
  [ -z "$missing" ] || { printf '%s\n' "$missing"; return 1; }
  case $said in *"Unit $unit has a bad unit file"*) return 1 ;; esac
}
with_command() {
  checker=$1; shift
  while IFS='|' read -r _ word; do set -- "$@" "$word"; done << END
$(of_start word)
END
  if printf '%s\n' "$start" | grep -qx unclear || [ "${1##*/}" != "${unit%.*}" ] || ! head -c 4 "$1" | grep -q ELF
  then
    file=$(last_with "$unit_files" -E '^ *ExecStart *=')
    report unchecked "$file" 'its command is a wrapper, or has syntax that only systemd expands'
  else "$checker" "$@"; fi
}
CONTAINERD_CONFIG=/etc/containerd/config.toml

dump_of() { in_time "$program" --config "$1" config dump; }
dumped() {
  printf '%s\n' "$dump" | tr -d "\"'" | table="$1]" key=$2 awk '
    /^ *\[/ { isIn = substr($0, length($0) - length(ENVIRON["table"]) + 1) == ENVIRON["table"] }
    isIn && $1 == ENVIRON["key"] && $2 == "=" { sub(/^[^=]*= ?/, ""); print; exit }'
}
imports_of() {
  sed -n '/^ *imports *=/,/\]/p' "$1" | sed 's/#.*//' | tr -d '\n' | sed 's/\].*//' |
    grep -oE "\"[^\"]+\"|'[^']+'" | tr -d "\"'" |
    while IFS= read -r pattern; do
      case $pattern in /*) ;; *) pattern=${1%/*}/$pattern ;; esac
      for file in $pattern; do [ ! -f "$file" ] || printf '%s\n' "$file"; done
    done
}
report_rejected() {
  found=$(imports_of "$config" | while IFS= read -r file; do
    said=$(dump_of "$file" 2>&1 > /dev/null) || report rejected-config "$file" "${said##*containerd: }"
  done)
  if [ -n "$found" ]; then printf '%s\n' "$found"; else report rejected-config "$config" "${1##*containerd: }"; fi
}
has_program() {
  case $1 in
    /*) [ -x "$1" ] ;;
    *) (PATH=$(of_start 'path|'):${program%/*}:$PATH:/snap/bin; command -v "$1" > /dev/null) ;;
  esac
}
check_default_runtime() {
  name=$(dumped .containerd default_runtime_name); [ -n "$name" ] || return 0
  table=.containerd.runtimes.$name; type=$(dumped "$table" runtime_type); shim=$(dumped "$table" runtime_path)
  file=$(last_with "$configs" -E '^[^#]*default_runtime_name *=')
  printf '%s\n' "$dump" | tr -d "\"'" | grep -qF "$table]" || { report no-runtime "${file:-$config}" "$name"; return; }
  case $(dumped "$table" sandboxer):$type in *.v1.linux) return 0 ;; :* | podsandbox:*) ;; *) return 0 ;; esac
  [ -n "$shim" ] || shim=$(printf '%s\n' "$type" | sed -E '/^\//! s/^(.*\.)?([^.]+)\.([^.]+)$/containerd-shim-\2-\3/')
  binary=$(dumped "$table.options" BinaryName); binary=${binary:-runc}
  [ "${shim##*/}" = containerd-shim-runc-v2 ] || binary=''
  file=$(last_with "$configs" -E "^[^#]*(default_runtime_name *=|runtimes\\.[\"']?${name}[]\"'.])")
  for needed in "$shim" "$binary"; do
    [ -z "$needed" ] || has_program "$needed" || report no-runtime-program "${file:-$config}" "$name $needed"
  done
}
check_containerd() {
  program=$1; config=$CONTAINERD_CONFIG
  while [ $# -gt 0 ]; do
    case $1 in -c | -config | --config) config=${2:-} ;; -c=* | -config=* | --config=*) config=${1#*=} ;; esac
    shift
  done
  [ -e "$config" ] || return 0
  if ! dump=$(dump_of "$config" 2> /dev/null); then
    said=$(dump_of "$config" 2>&1 > /dev/null)
    case $?:$said in
      1:*'containerd: '*) report_rejected "$said" ;;
      *) report unchecked "$config" 'containerd config dump gave no answer' ;;
    esac
    return
  fi
  configs=$(echo "$config"; imports_of "$config")
  cri="[\"'](cri|io\\.containerd\\.(grpc\\.v1\\.cri|cri\\.v1\\.[a-z]+))[\"']"
  if printf '%s\n' "$dump" | grep -qE "^disabled_plugins = .*$cri"
  then report no-cri "$(last_with "$configs" -E "^ *(disabled_plugins.*)?$cri")" ''
  else check_default_runtime; fi
}
file_of_flag() {
  of_start word | sed 1d | while IFS='|' read -r file word; do
    case " $1 " in *[\ \"\(]"${word%%=*}"[\ \"\)]*) printf '%s\n' "$file" ;; esac
  done | tail -n 1
}
file_of_field() {
  name=$(printf '%s\n' "$1" |
    sed -E 's/.*(invalid configuration: |feature gate:? |struct field [A-Za-z]*\.)//; s/[^A-Za-z0-9].*//')
  file=$(of_start word | grep -E -e "--feature-gates.*$name=" | tail -n 1 | cut -d '|' -f 1)
  configs=$(echo "$config"; [ -z "$folder" ] || find "$folder" -name '*.conf' | sort)
  [ -n "$file" ] || file=$(last_with "$configs" -iwF "$name")
  printf '%s\n' "${file:-$config}"
}
check_kubelet() {
  said=$(in_time "$@" --max-open-files=-1 --max-open-files=-1 2>&1 | tr '\n\t' '  ')
  config='' folder=''
  while [ $# -gt 0 ]; do
    case $1 in
      --config) config=${2:-} ;; --config=*) config=${1#*=} ;;
      --config-dir) folder=${2:-} ;; --config-dir=*) folder=${1#*=} ;;
    esac
    shift
  done
  why=$(printf '%s\n' "$said" | sed -nE 's/\\"/"/g; s/, path: (\\u0026|&).*//; s/ is missing in .*/ is missing/
    s/" *$| +> *$//; s/.*command failed"(,"err":| err=)["<] *//p' |
    sed -E 's/(, )?invalid configuration: maxOpenFiles \(--max-open-files\) -1 must not be a negative number//
    s/error: \[(, )?(.*)\]$/error: \2/')
  case $why in
    'failed to validate kubelet configuration, error: ') ;;
    *'invalid argument "--max-open-files=-1" for '*)
      name=${why#* for }; name=${name%% flag*}
      report rejected-flag "$(file_of_flag "$name")" "the flag $name has no value" ;;
    *--max-open-files* | *[mM]axOpenFiles*) report unchecked "$config" "$why" ;;
    'failed to parse kubelet flag: '* | 'unknown command '*) report rejected-flag "$(file_of_flag "$why")" "$why" ;;
    'failed to load kubelet config file'*) report rejected-file "$config" "${why#*, error: }" ;;
    'failed to merge kubelet configs'*'dropin file, path: '*)
      file=${why#*dropin file, path: }; report rejected-file "${file%%, *}" "${file#*, }" ;;
    'failed to merge kubelet configs: failed to walk'*) report rejected-file "$folder" "${why#*: }" ;;
    'failed to merge kubelet configs'* | 'failed to set feature gates'* | 'failed to validate kubelet '*)
      if printf '%s\n' "$start" | grep -qx partial; then report unchecked "$config" "$why"
      else file=$(file_of_flag "$why"); report rejected-value "${file:-$(file_of_field "$why")}" "$why"; fi ;;
    *) report unchecked "$config" "${why:-the kubelet gave no answer}" ;;
  esac
}
setting() { sed -n "s/^$1=//p" "$mount" | sed 's/%%/%/g'; }
has_closed_volume() {
  [ -f /etc/crypttab ] && awk '$1 ~ /^[^#]/ && $4 !~ /noauto/ { print $1 }' /etc/crypttab |
    while read -r name; do [ -e "/dev/mapper/$name" ] || echo "$name"; done | grep -q .
}
knows_type() {
  case $1 in '' | auto | none | *,* | *.*) return 0 ;; esac
  awk '{ print $NF }' /proc/filesystems | grep -qxF -e "$1" || command -v "mount.$1" > /dev/null ||
    modprobe -R "fs-$1" > /dev/null 2>&1 || findmnt -n -M "$where" > /dev/null ||
    grep -qsxF -e "alias fs-$1 $1" /lib/modules/*/modules.alias
}
check_mount() {
  what=$(setting What); where=$(setting Where); type=$(setting Type)
  case $where in / | /usr) return 0 ;; esac
  case ,$(setting Options), in *,x-systemd.requires* | *,x-systemd.after=* | *,bind,* | *,rbind,*) return 0 ;; esac
  case $what in /dev/*) [ -e "$what" ] || has_closed_volume || report no-device /etc/fstab "$what for $where" ;; esac
  knows_type "$type" || report no-type /etc/fstab "$type for $where"
}
check_fstab() {
  unit=machine; generator=/usr/lib/systemd/system-generators/systemd-fstab-generator
  [ -x "$generator" ] || generator=${generator#/usr}
  mkdir "$d/units"
  said=$(SYSTEMD_LOG_TARGET=console in_time "$generator" "$d/units" "$d/units" "$d/units" 2>&1) || [ $? = 1 ] ||
    { report unchecked /etc/fstab "${said:-the generator of systemd gave no answer}"; return; }
  for mount in "$d"/units/local-fs.target.requires/*.mount; do
    [ ! -f "$mount" ] || [ -e "/etc/systemd/system/${mount##*/}" ] || check_mount
  done
}
check_unit containerd.service && with_command check_containerd
check_unit kubelet.service && with_command check_kubelet
check_fstab
echo '# next start'
