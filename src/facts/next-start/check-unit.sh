# `check_unit UNIT` checks the files of a unit as they are on the disk. systemd may still have older ones in memory.
# It sets `$unit_files`, and `$start` to the output of `unit-command.awk`. It fails if the command cannot be checked.

UNIT_COMMAND=

unit_folders='/etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system
  /usr/lib/systemd/system /lib/systemd/system'
files_of() {
  for folder in $unit_folders; do [ ! -e "$folder/$1" ] || { echo "$folder/$1"; break; }; done
  for kind in "$1" service; do for folder in $unit_folders; do for file in "$folder/$kind.d"/*.conf; do
    [ ! -e "$file" ] || printf '%s|%s\n' "${file##*/}" "$file"
  done; done; done | sort -s -u -t '|' -k 1,1 | cut -d '|' -f 2-
}
of_start() { printf '%s\n' "$start" | sed -n "s/^$1|//p"; }
# systemd skips a unit that nothing wants. Another unit that may start it is enough.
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
# `systemd-analyze verify` also fails for harmless things, such as a missing program of `ExecStop`.
# And it looks only at the first program of `ExecStartPre`.
judge_verified() {
  case $1 in
    "$unit: "*' Refusing.')
      report rejected-unit "$(last_with "$unit_files" -E '^ *(ExecStart|Type|Restart) *=')" "${1#*: }" ;;
    "$unit: Failed to create "*': Unit '*'.service not found.')
      name=${1##*: Unit }; name=${name%% *}
      file=$(last_with "$unit_files" -E "^ *(Requires|BindsTo) *=(.* )?$name( |\$)")
      # The check knows no generated units.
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
  # Other units may write a file below /run during the boot.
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
# `with_command FUNCTION` calls it with the unit's command, if that is the program itself.
# A script might start anything.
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
