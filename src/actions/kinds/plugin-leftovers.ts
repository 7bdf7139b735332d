import { BPF_SHELL } from '../../shell/bpf-shell.ts';
import { IP_SETS_SHELL } from '../../shell/ip-sets-shell.ts';
import { command } from '../../shell/quote.ts';

/** What a network plugin leaves on a node besides interfaces and chains. The ledger does not know these. */
interface PluginLeftovers {
  readonly name: string;
  /** Matches its interfaces, chains and tables. Only a node with one of them loses the rest. */
  readonly mark: RegExp;
  /** How the names of its tc filters and XDP programs start. */
  readonly programs: readonly string[];
  /** Pins that keep its programs attached to interfaces and control groups. All paths are patterns of the shell. */
  readonly pinnedLinks: readonly string[];
  readonly pinnedMaps: readonly string[];
  readonly paths: readonly string[];
  readonly before: readonly string[];
  /** Runs when no rule refers to anything of the plugin any more. */
  readonly after: readonly string[];
}

/**
 * Felix marks its routes with the protocol 80. Calico's pod has ended, so a BIRD that still runs is the machine's own,
 * and its routes stay. The kernel's `tunl0` cannot be deleted, and loses its routes with its address.
 */
export const CALICO_ROUTES_AWAY = `protocols=80
grep -qsxE 'bird6?' /proc/[0-9]*/comm || protocols='80 bird'
[ -z "$(ip route show dev tunl0 proto bird 2> /dev/null; ip route show dev tunl0 proto 80 2> /dev/null)" ] \
|| ip address flush dev tunl0
for protocol in $protocols; do
  ip route flush proto $protocol 2> /dev/null || :
  ip -6 route flush proto $protocol 2> /dev/null || :
done`;

const PLUGINS: readonly PluginLeftovers[] = [
  {
    name: 'Cilium',
    mark: /^(cilium_|CILIUM_)/,
    programs: ['cil_', 'cilium'],
    pinnedLinks: ['/sys/fs/bpf/cilium/*/links', '/sys/fs/bpf/cilium/*/*/links'],
    pinnedMaps: ['/sys/fs/bpf/cilium', '/sys/fs/bpf/tc/globals/cilium_*'],
    paths: ['/run/cilium', '/etc/sysctl.d/99-zzz-override_cilium.conf'],
    before: ['kw_unmount /run/cilium'],
    after: [],
  },
  {
    name: 'Calico',
    mark: /^(cali-|.*\.cali(co)?$|ip6?\/calico$)/,
    programs: ['cali_', 'calico_'],
    // From felix/bpf/bpfdefs. Felix treats these folders as its own.
    pinnedLinks: ['/sys/fs/bpf/ctlb', '/sys/fs/bpf/tcx/*_ingress', '/sys/fs/bpf/tcx/*_egress'],
    pinnedMaps: ['/sys/fs/bpf/tc/globals/cali_*'],
    paths: ['/run/calico', '/run/nodeagent', '/var/lib/calico', '/var/log/calico'],
    before: ['kw_unmount /run/calico', CALICO_ROUTES_AWAY],
    after: [IP_SETS_SHELL, command('kw_ip_sets_away', 'cali[46][!-~]+')],
  },
];

/** The plugins that these interfaces and chains belong to. */
const pluginsOf = (names: readonly string[]): readonly PluginLeftovers[] =>
  PLUGINS.filter(({ mark }) => names.some((name) => mark.test(name)));

const removal = (paths: readonly string[]): string => `${command('rm', '-rf', '--one-file-system')} ${paths.join(' ')}`;

/**
 * The kernel empties a jump table when its last pin goes. A program that is still attached then drops every packet,
 * also those of SSH. So the maps go last, and only if the programs are gone.
 */
function bpfRemoval({ name, programs, pinnedLinks, pinnedMaps }: PluginLeftovers): readonly string[] {
  const detach = command('kw_bpf_detach', `^(${programs.join('|')})`);
  const notice = command('echo', `BPF programs of ${name} may still be attached, so its maps stay until the next boot`);
  return [BPF_SHELL, removal(pinnedLinks), `if ${detach}; then ${removal(pinnedMaps)}; else ${notice}; fi`];
}

function shownRemoval({ name, programs, pinnedLinks, pinnedMaps, paths }: PluginLeftovers): readonly string[] {
  const patterns = programs.map((start) => `${start}*`).join(' ');
  return [
    removal(pinnedLinks),
    `tc filter delete; ip link set xdp off   # only the programs ${patterns}`,
    `${removal(pinnedMaps)}   # if these programs are gone`,
    `${removal(paths)}   # of ${name}, with the mounts below them`,
  ];
}

/** Shell for before and after the removal of the interfaces and chains, and the same for people. */
export function pluginCleanup(
  names: readonly string[],
): Readonly<Record<'before' | 'after' | 'shown', readonly string[]>> {
  const plugins = pluginsOf(names);
  return {
    before: plugins.flatMap((plugin) => [...bpfRemoval(plugin), ...plugin.before, removal(plugin.paths)]),
    after: plugins.flatMap(({ after }) => after),
    shown: plugins.flatMap(shownRemoval),
  };
}
