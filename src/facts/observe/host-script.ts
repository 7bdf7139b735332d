import { isSysctlPattern } from '../../model/sysctl-patterns.ts';
import { eachSetting } from '../../shell/each-setting.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import type { MergedProbes } from '../probe-request.ts';
import { command, quote } from '../../shell/quote.ts';
import { PREFLIGHT } from '../preflight/preflight-script.ts';
import { LEDGER_STATE } from '../ledger/ledger-script.ts';
import { ENCRYPTION_KEYS, ENCRYPTION_STATE } from '../encryption/encryption-facts.ts';
import { DEPLOYED_PROGRAMS } from '../machine/programs.ts';
import { machineSections } from '../machine/running-machine.ts';
import { OWN_ETCD_STATE } from '../own-etcd/own-etcd.ts';
import { PRINT_CERTIFICATES } from '../probes/certificates.ts';
import { kubeconfigShell } from '../probes/kubeconfigs.ts';
import { packagesShell } from '../probes/packages.ts';
import { textsShell } from '../probes/file-texts.ts';
import { unitsShell } from '../probes/units.ts';
import { MACHINE_STATE } from '../machine/machine-state.ts';
import { RUNTIME_CONFIG } from '../machine/runtime-config.ts';
import { sysctlPath } from '../../model/node-system.ts';
import { KUBELET_DATA_SHELL } from '../../shell/data-folders.ts';
import { OTHER_MANIFESTS_SHELL } from '../manifest-copies.ts';
import { REBOOT_STATE } from '../machine/reboot-state.ts';
import { RESOLVED_STATE } from '../probes/resolver.ts';
import { RESOURCES } from '../machine/resources.ts';

/** First line of the hosts file that the kubelet writes for a pod on the host's network (kubelet_pods.go). */
export const HOST_NETWORK_HEADER = '# Kubernetes-managed hosts file (host network)';
const POD_HOSTS_LIMIT_BYTES = 1024 * 1024;

const NL_WORDS = (words: readonly string[]): string => command(...words);

/** The last line of some sections. If it is missing, the answer was cut off. */
export const COMPLETE_MARK = '#complete';

/** The parser could not find other names in the answer, because `|` and line ends separate them. */
const isAskable = (name: string): boolean => ![...name].some((character) => character === '|' || character < ' ');

type Section = readonly [name: string, shell: string];

/** Shell for each section. The parser of the same name reads its standard output. An empty list requests nothing. */
function sections(probes: MergedProbes): readonly Section[] {
  const each = (words: readonly string[], body: string): string =>
    words.length === 0 ? ':' : `for f in ${NL_WORDS(words)}; do ${body}; done`;
  const inFolders = (pattern: string): readonly string[] =>
    probes.folders.map((folder) => `${quote(folder)}/${pattern}`);
  const files = [...probes.files.map(quote), ...inFolders('*')].join(' ');
  const texts = [...probes.texts.map(quote), ...inFolders('*.yaml')].join(' ');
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
    [
      'sha256',
      files === ''
        ? ':'
        : `for f in ${files}; do [ -f "$f" ] && [ ! -L "$f" ] && printf "%s\\0" "$f"; done | xargs -0 -r sha256sum`,
    ],
    ['texts', texts === '' ? ':' : textsShell(texts)],
    ['units', probes.units.length === 0 ? ':' : unitsShell(probes.units)],
    [
      'inputs',
      each(
        probes.units,
        `[ -f "/run/kubewright/inputs/$f" ] && printf '%s|%s\\n' "$f" "$(base64 -w0 < "/run/kubewright/inputs/$f")"`,
      ),
    ],
    ['sysctls', probes.sysctls.map(sysctlShell).join('\n') || ':'],
    ['packages', probes.packages.length === 0 ? ':' : packagesShell(probes.packages)],
    // The filter leaves out each image's second entry, which is named by its ID.
    [
      'images',
      `[ -S ${RUNTIME_SOCKET} ] && command -v ctr >/dev/null && ` +
        `ctr -n k8s.io images ls 'name~="/"' && echo "${COMPLETE_MARK}"`,
    ],
    ...machineSections(DEPLOYED_PROGRAMS).map(({ name, shell }): Section => [name, shell]),
    ['certificates', each(probes.certificates, PRINT_CERTIFICATES)],
    ['kubeconfigs', each(probes.kubeconfigs, `[ -f "$f" ] || continue; ${kubeconfigShell()}`)],
    ['othermanifests', OTHER_MANIFESTS_SHELL],
    ['podhosts', POD_HOSTS],
    ['etcddata', '[ -d /var/lib/etcd/member ] && echo yes'],
    ['reboot', probes.reboot ? REBOOT_STATE : ':'],
    ['resources', probes.resources ? RESOURCES : ':'],
    ['runtime', probes.runtime ? RUNTIME_CONFIG : ':'],
    ['machine', probes.machine ? MACHINE_STATE : ':'],
    [
      'encryption',
      probes.encryption === false ? ':' : probes.encryption === 'keys' ? ENCRYPTION_KEYS : ENCRYPTION_STATE,
    ],
    ['ownetcd', probes.ownEtcd ? OWN_ETCD_STATE : ':'],
  ];
}

/** Each of these takes as long as all others together, so they run next to them in the same pipe. */
const slowSections = ({ preflight, ledger }: MergedProbes): readonly Section[] => [
  ['preflight', preflight ? PREFLIGHT : ':'],
  ['ledger', ledger ? LEDGER_STATE : ':'],
];

const lastSections = (runsShell: string): readonly Section[] => [
  ['runs', runsShell],
  // The host's own clock decides about the expiry.
  ['lock', 'cat /var/lib/kubewright/lock.json 2>/dev/null && date +%s'],
];

/**
 * Prints `LINK|TARGET|SIZE` for the links in `$@`. The size is empty if there is no target.
 * Two processes for each link would take a tenth of a second.
 */
const LINKS = `[ "$#" = 0 ] || {
  sizes=$(stat -L -c '|%n|%s|' "$@")
  find "$@" -maxdepth 0 -printf '%p|%l\\n' | while IFS= read -r link; do
    size=; case $sizes in *"|\${link%%|*}|"*) size=\${sizes#*"|\${link%%|*}|"} ;; esac
    printf '%s|%s\\n' "$link" "\${size%%|*}"
  done
}`;

const MODULES =
  'cut -d" " -f1 /proc/modules 2>/dev/null; for m in overlay br_netfilter ip_vs nf_conntrack; do ' +
  '[ -d /sys/module/$m ] && echo $m; done; [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && ' +
  'echo br_netfilter; grep -qw overlay /proc/filesystems && echo overlay';

/** Prints `$f` if the module is loaded or built in. It may be an alias. */
const HAS_MODULE =
  'for m in "$f" $(modprobe -R "$f"); do if [ -d "/sys/module/$m" ] || ' +
  '[ "$(modprobe -D "$m" | tail -n 1 | cut -c1-7)" = builtin ]; then echo "$f"; fi; done';

/** Uses `cat`, because the `read` of dash would get only the first digit of a kernel setting. */
function sysctlShell(name: string): string {
  if (isSysctlPattern(name)) {
    // A node has an interface for each pod, so one process reads all.
    const paths = eachSetting(sysctlPath(name), [], `printf '%s\\0' "$setting"`);
    return `${paths} | xargs -0r grep -sH . | sed 's,^/proc/sys/,,; y,./,/.,; s,:,|,'`;
  }
  const path = quote(sysctlPath(name));
  return `[ -r ${path} ] && printf '%s|%s\\n' ${quote(name)} "$(exec cat ${path})"`;
}

/** Shell that prints the fields of a file in the format of os-release(5). */
export function osReleaseShell(path: string): string {
  return `. ${path} 2>/dev/null; printf 'os|%s|%s|%s|%s\\n' "$ID" "$ID_LIKE" "$VERSION_ID" "$PRETTY_NAME"`;
}

/** Bit 24 of the capability mask is CAP_SYS_RESOURCE (capability.h). */
const PLATFORM = [
  osReleaseShell('/etc/os-release'),
  `printf 'kernel|%s|%s\\n' "$(uname -r)" "$(uname -m)"`,
  `printf 'container|%s\\n' "$(systemd-detect-virt --container 2>/dev/null)"`,
  `printf 'cgroup|%s\\n' "$(stat -f -c %T /sys/fs/cgroup 2>/dev/null)"`,
  `printf 'capabilities|%s\\n' "$(sed -n 's/^CapBnd:[[:space:]]*//p' /proc/self/status)"`,
  `printf 'nofile|%s\\n' "$(ulimit -Hn)"`,
  `printf 'swap|%s\\n' "$(($(wc -l < /proc/swaps) - 1))"`,
  RESOLVED_STATE,
  `printf 'resolved|%s\\n' "$resolved"`,
  `printf 'cpus|%s\\n' "$(nproc)"`,
  `printf 'memory|%s\\n' "$(sed -n 's/^MemTotal:[[:space:]]*\\([0-9]*\\).*/\\1/p' /proc/meminfo)"`,
  "date '+clock|%s'",
  `printf 'boot|%s\\n' "$(cat /proc/sys/kernel/random/boot_id)"`,
].join('\n');

/**
 * Hosts files of pods on the host's network. Other pods do not have the host's entries.
 * A pod can write anything into its own file, so the total size is limited.
 */
const POD_HOSTS =
  `${KUBELET_DATA_SHELL}; ${textsShell('"$kw_kubelet_data"/pods/*/etc-hosts', HOST_NETWORK_HEADER)} | ` +
  `head -c ${POD_HOSTS_LIMIT_BYTES}`;

/**
 * The script that answers all requests in one round trip. It prints one JSON object: the name of each section and its
 * output in base64. It changes nothing. Throws a plain error for a name with `|` or a control character.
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
  const list = (some: readonly Section[]): string => some.map(printed).join('\nprintf ,\n');
  return `export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
printf '{'
{
${list(sections(probes))}
} | {
slow=$({
${list(slowSections(probes))}
})
cat; printf ',%s,' "$slow"
}
${list(lastSections(runsShell))}
printf '}\\n'`;
}

function printed([name, shell]: Section): string {
  return shell === ':'
    ? `printf '"${name}":""'`
    : `printf '"${name}":"'; { ${shell}\n} 2>/dev/null </dev/null | base64 -w0; printf '"'`;
}
