# `check_kubelet PROGRAM ARGUMENTS...`. The kubelet has no option that only checks. But it reads its flags, its
# configuration and its drop-ins, and validates all of them, before it touches anything (cmd/kubelet/app/server.go).
# With one more flag whose value is never valid, it always ends there, and lists all invalid settings.
# The flag is given twice, because a last flag without its value would take the first.

# The file of the last argument that the message mentions.
file_of_flag() {
  of_start word | sed 1d | while IFS='|' read -r file word; do
    case " $1 " in *[\ \"\(]"${word%%=*}"[\ \"\)]*) printf '%s\n' "$file" ;; esac
  done | tail -n 1
}
# The last file of the configuration that has the field or the feature gate which the message mentions.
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
  # Some errors end with the whole configuration, which may hold credentials.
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
      # A flag that was left out may make the rest valid.
      if printf '%s\n' "$start" | grep -qx partial; then report unchecked "$config" "$why"
      else file=$(file_of_flag "$why"); report rejected-value "${file:-$(file_of_field "$why")}" "$why"; fi ;;
    *) report unchecked "$config" "${why:-the kubelet gave no answer}" ;;
  esac
}
