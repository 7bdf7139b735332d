import { sysctlPath } from '../../model/node-system.ts';
import { glob } from '../../shell/each-setting.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { FILE_HEALTH } from '../damage/file-health.ts';
import { ENCRYPTION_KEYS, ENCRYPTION_STATE } from '../encryption/encryption-facts.ts';
import { FORMER_MEMBER, LEDGER_STATE } from '../ledger/ledger-script.ts';
import { MACHINE_STATE } from '../machine/machine-state.ts';
import { DEPLOYED_PROGRAMS } from '../machine/programs.ts';
import { REBOOT_STATE } from '../machine/reboot-state.ts';
import { RESOURCES } from '../machine/resources.ts';
import { machineSections } from '../machine/running-machine.ts';
import { RUNTIME_CONFIG } from '../machine/runtime-config.ts';
import { OTHER_MANIFESTS_SHELL } from '../manifest-copies.ts';
import { OWN_ETCD_STATE } from '../own-etcd/own-etcd.ts';
import { PREFLIGHT } from '../preflight/preflight-script.ts';
import type { MergedProbes } from '../probe-request.ts';
import { AWK_BASE64, awkForEach, regularFiles } from '../probes/awk-program.ts';
import { PRINT_CERTIFICATES } from '../probes/certificates.ts';
import { CACHE_USERS } from '../probes/dns-cache-users.ts';
import { textsShell } from '../probes/file-texts.ts';
import { kubeconfigShell } from '../probes/kubeconfigs.ts';
import { packagesShell } from '../probes/packages.ts';
import { RESOLVED_STATE } from '../probes/resolver.ts';
import { unitsShell } from '../probes/units.ts';
import { RUNTIME_VERSIONS } from '../runtime-program.ts';
import { apart, packedScript } from './packed-sections.ts';
import { SURROUNDINGS } from '../surroundings/surroundings.ts';

/** First line of the hosts file that the kubelet writes for a pod on the host's network (kubelet_pods.go). */
export const HOST_NETWORK_HEADER = '# Kubernetes-managed hosts file (host network)';
const POD_HOSTS_LIMIT_BYTES = 1024 * 1024;

/** The last line of some sections. If it is missing, the answer was cut off. */
export const COMPLETE_MARK = '#complete';

/** The parser could not find other names in the answer, because `|` and line ends separate them. */
const isAskable = (name: string): boolean => ![...name].some((character) => character === '|' || character < ' ');

type Section = readonly [name: string, shell: string];

/** Shell for each section. The parser of the same name reads its standard output. An empty list requests nothing. */
function sections(probes: MergedProbes): readonly Section[] {
  const each = (words: readonly string[], body: string): string =>
    words.length === 0 ? ':' : `for f in ${command(...words)}; do ${body}; done`;
  const ofFiles = (paths: readonly string[], shell: string): string =>
    paths.length === 0 ? ':' : `${regularFiles(command(...paths))}; ${shell}`;
  const inFolders = (pattern: string): readonly string[] =>
    probes.folders.map((folder) => `${quote(folder)}/${pattern}`);
  const files = [...probes.files.map(quote), ...inFolders('*')].join(' ');
  const texts = [...probes.texts.map(quote), ...inFolders('*.yaml')].join(' ');
  const inputs = probes.units.map((unit) => `/run/kubewright/inputs/${unit}`);
  return [
    ['platform', PLATFORM],
    ['modules', probes.modules.length === 0 ? MODULES : `${MODULES}\n${each(probes.modules, HAS_MODULE)}`],
    // If stat prints no line for a path, it is absent. That is certain only if the list is complete.
    // Exit code 1 means absent files.
    [
      'stat',
      `${files === '' ? ':' : `stat -c '%n|%F|%s|%a|%U:%G' ${files} 2>/dev/null`}; ` +
        `[ $? -le 1 ] && echo '${COMPLETE_MARK}'`,
    ],
    ['links', `set --; ${each(probes.files, '[ -L "$f" ] && set -- "$@" "$f"')}\n${LINKS}`],
    ['sha256', `set --; for f in ${files}; do ${COLLECT_PLAIN}; done; [ "$#" = 0 ] || sha256sum "$@"`],
    ['texts', texts === '' ? ':' : textsShell(texts)],
    ['units', probes.units.length === 0 ? ':' : unitsShell(probes.units)],
    ['inputs', ofFiles(inputs, INPUTS)],
    ['sysctls', sysctlsShell(probes.sysctls)],
    ['packages', probes.packages.length === 0 ? ':' : packagesShell(probes.packages)],
    ['images', ifAsked(probes.images, IMAGES)],
    ['cacheusers', ifAsked(probes.images, CACHE_USERS)],
    ...machineSections(DEPLOYED_PROGRAMS).map(({ name, shell }): Section => [name, shell]),
    ['certificates', ofFiles(probes.certificates, PRINT_CERTIFICATES)],
    ['kubeconfigs', ofFiles(probes.kubeconfigs, kubeconfigShell())],
    ['othermanifests', OTHER_MANIFESTS_SHELL],
    ['podhosts', ifAsked(probes.podHosts, POD_HOSTS)],
    ['filehealth', ifAsked(probes.fileHealth, FILE_HEALTH)],
    ['surroundings', ifAsked(probes.fileHealth, SURROUNDINGS)],
    ['etcddata', '[ -d /var/lib/etcd/member ] && echo yes'],
    ['formermember', FORMER_MEMBER],
    ['reboot', ifAsked(probes.reboot, apart(REBOOT_STATE))],
    ['resources', ifAsked(probes.resources, RESOURCES)],
    ['runtime', ifAsked(probes.runtime, RUNTIME_CONFIG)],
    ['runtimeversions', ifAsked(probes.runtime, RUNTIME_VERSIONS)],
    ['machine', ifAsked(probes.machine, MACHINE_STATE)],
    [
      'encryption',
      probes.encryption === false ? ':' : probes.encryption === 'keys' ? ENCRYPTION_KEYS : ENCRYPTION_STATE,
    ],
    ['ownetcd', ifAsked(probes.ownEtcd, apart(OWN_ETCD_STATE))],
    ['preflight', ifAsked(probes.preflight, PREFLIGHT)],
    ['ledger', ifAsked(probes.ledger, apart(LEDGER_STATE))],
  ];
}

const ifAsked = (isAsked: boolean, shell: string): string => (isAsked ? shell : ':');

const COLLECT_PLAIN = '[ ! -f "$f" ] || [ -L "$f" ] || set -- "$@" "$f"';

/** Prints `UNIT|BASE64`. These files contain no control characters except line ends, so each is one record. */
const INPUTS = awkForEach(
  String.raw`RS = "\001"; text = ""; getline text < file; sub(/.*\//, "", file); print file "|" base64(text)`,
  AWK_BASE64,
);

/** The filter leaves out each image's second entry, which is named by its ID. */
const IMAGES =
  `[ -S ${RUNTIME_SOCKET} ] && command -v ctr >/dev/null && ` +
  `{ ctr -n k8s.io images ls 'name~="/"' && echo "${COMPLETE_MARK}" || echo silent; }`;

/** The host's own clock decides about the expiry. The section `platform` has read it. */
const LOCK = `IFS= read -r line < /var/lib/kubewright/lock.json && printf '%s\\n' "$line" "$kw_now"`;

/**
 * Prints `LINK|TARGET|SIZE` for the links in `$@`. The size is empty if there is no target.
 * Two processes for each link would take a tenth of a second.
 */
const LINKS = `[ "$#" = 0 ] || {
  sizes=$(exec stat -L -c '|%n|%s|' "$@")
  while IFS= read -r link; do
    size=; case $sizes in *"|\${link%%|*}|"*) size=\${sizes#*"|\${link%%|*}|"} ;; esac
    printf '%s|%s\\n' "$link" "\${size%%|*}"
  done <<END
$(exec find "$@" -maxdepth 0 -printf '%p|%l\\n')
END
}`;

const MODULES =
  '[ ! -e /proc/modules ] || cut -d" " -f1 /proc/modules; for m in overlay br_netfilter ip_vs nf_conntrack; do ' +
  '[ -d /sys/module/$m ] && echo $m; done; [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && ' +
  'echo br_netfilter; while read -r _ m; do [ "$m" != overlay ] || echo overlay; done < /proc/filesystems';

/** Prints `$f` if the module is loaded or built in. It may be an alias. A loaded module needs no program. */
const HAS_MODULE = `if [ -d "/sys/module/$f" ]; then echo "$f"; continue; fi
for m in "$f" $(modprobe -R "$f"); do
  if [ -d "/sys/module/$m" ] || [ "$(modprobe -D "$m" | tail -n 1 | cut -c1-7)" = builtin ]; then echo "$f"; fi
done`;

/** One process reads all. The `read` of dash would get only the first digit of a kernel setting. */
function sysctlsShell(names: readonly string[]): string {
  if (names.length === 0) return ':';
  const paths = names.map((name) => glob(sysctlPath(name))).join(' ');
  return `grep -sH '' ${paths} | sed 'h; s,[^:]*:,,; x; s,:.*,,; s,^/proc/sys/,,; y,./,/.,; G; s,\\n,|,'`;
}

/** Shell that prints the fields of a file in the format of os-release(5). */
export function osReleaseShell(path: string): string {
  return `. ${path} 2>/dev/null; printf 'os|%s|%s|%s|%s\\n' "$ID" "$ID_LIKE" "$VERSION_ID" "$PRETTY_NAME"`;
}

const printField = (name: string, key: string, path: string): string =>
  `while read -r key value _; do [ "$key" != ${key} ] || { echo "${name}|$value"; break; }; done < ${path}`;

/** Bit 24 of the capability mask is CAP_SYS_RESOURCE (capability.h). */
const PLATFORM = [
  `(${osReleaseShell('/etc/os-release')})`,
  `read -r line < /proc/sys/kernel/osrelease; printf 'kernel|%s|' "$line"`,
  // The file exists since Linux 6.1.
  'read -r line < /proc/sys/kernel/arch && echo "$line" || uname -m',
  `printf 'container|'; systemd-detect-virt --container; echo`,
  `printf 'cgroup|'; [ -e /sys/fs/cgroup/cgroup.controllers ] && echo cgroup2fs || stat -f -c %T /sys/fs/cgroup; echo`,
  printField('capabilities', 'CapBnd:', '/proc/self/status'),
  `printf 'nofile|'; ulimit -Hn`,
  'n=-1; while read -r line; do n=$((n + 1)); done < /proc/swaps; echo "swap|$n"',
  RESOLVED_STATE,
  'echo "resolved|$resolved"',
  `printf 'cpus|'; nproc`,
  printField('memory', 'MemTotal:', '/proc/meminfo'),
  'kw_clock=$(exec date +%s.%N); kw_now=${kw_clock%%.*}; echo "clock|$kw_now"',
  'read -r line < /proc/sys/kernel/random/boot_id; echo "boot|$line"',
].join('\n');

/**
 * Hosts files of pods on the host's network. Other pods do not have the host's entries.
 * A pod can write anything into its own file, so the total size is limited.
 */
const POD_HOSTS =
  `${KUBELET_DATA_SHELL}; ` +
  `${textsShell('"$kw_kubelet_data"/pods/*/etc-hosts', { containing: HOST_NETWORK_HEADER })} | ` +
  `head -c ${POD_HOSTS_LIMIT_BYTES}`;

/**
 * The script that answers all requests in one round trip, for `sectionsOf`. It writes no file, so it also works on
 * a full disk. Throws a plain error for a name with `|` or a control character.
 * `runsShell` lists kubewright's own runs in the format of the host adapter.
 */
export function hostScript(probes: MergedProbes, runsShell: string): string {
  const unaskable = Object.values<MergedProbes[keyof MergedProbes]>({ ...probes })
    .flat()
    .find((name) => typeof name === 'string' && !isAskable(name));
  if (unaskable !== undefined)
    throw new Error(
      `${JSON.stringify(unaskable)} cannot be asked for: an answer about it could not be told from others`,
    );
  // The runs come first. A script that ends during the look may have changed what was read, so it must count as running.
  return packedScript([['runs', runsShell], ...sections(probes), ['lock', LOCK]]);
}
