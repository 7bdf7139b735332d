# `check_containerd PROGRAM ARGUMENTS...`. `containerd config dump` reads all files, and starts nothing.
# It accepts settings with which containerd then serves no pod, so the default runtime is checked here.

CONTAINERD_CONFIG=

dump_of() { in_time "$program" --config "$1" config dump; }
# `dumped TABLE KEY`: the value in the table whose header ends like this.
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
# Most errors do not name their file. So each import is tried alone, and the main file is what remains.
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
  # Other sandboxers, and the first runtime of containerd 1, need no such shim.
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
