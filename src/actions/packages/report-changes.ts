import { OWN_WARNING } from '../../util/own-words.ts';
import type { PackageManagerShell } from './package-manager.ts';

/**
 * Shell that names each package which is installed now and has changed when the shell ends, also after a failure.
 * rpm keeps several versions of a kernel, so only a version that is gone counts as a change.
 */
export function reportChanges({ listInstalled }: PackageManagerShell): string {
  return `kw_packages() { ${listInstalled} | LC_ALL=C sort; }
kw_package_changes() {
  kw_packages > "$KW_IN/packages-after"
  [ -s "$KW_IN/packages-after" ] || return 0
  grep -vxFf "$KW_IN/packages-after" "$KW_IN/packages-before" | while read -r name was; do
    change="removed package $name $was"
    while read -r other now; do
      [ "$other" != "$name" ] || change="changed package $name from $was to $now"
    done < "$KW_IN/packages-after"
    printf '${OWN_WARNING}the installation %s\\n' "$change"
  done
}
kw_packages > "$KW_IN/packages-before"
trap kw_package_changes EXIT`;
}
