import { IP_SETS_SHELL } from '../../shell/ip-sets-shell.ts';
import { command } from '../../shell/quote.ts';

/** What a network plugin leaves on a node besides interfaces and chains. The ledger does not know these. */
interface PluginLeftovers {
  readonly name: string;
  /** Matches its interfaces and chains. Only a node with one of them loses the rest. */
  readonly mark: RegExp;
  /** Patterns of the shell. */
  readonly paths: readonly string[];
  readonly before: readonly string[];
  /** Runs when no rule refers to anything of the plugin any more. */
  readonly after: readonly string[];
}

const PLUGINS: readonly PluginLeftovers[] = [
  {
    name: 'Cilium',
    mark: /^(cilium_|CILIUM_)/,
    // Its programs stay attached to interfaces and control groups as long as their links are pinned.
    paths: ['/sys/fs/bpf/cilium', '/sys/fs/bpf/tc/globals/cilium_*', '/run/cilium', '/etc/sysctl.d/99-zzz-override_cilium.conf'],
    before: ['kw_unmount /run/cilium'],
    after: [],
  },
  {
    name: 'Calico',
    mark: /^(cali-|.*\.cali(co)?$)/,
    paths: ['/sys/fs/bpf/tc/globals/cali_*', '/run/calico', '/run/nodeagent', '/var/lib/calico', '/var/log/calico'],
    // Felix marks its routes with the protocol 80.
    before: ['kw_unmount /run/calico', 'ip route flush proto 80 2> /dev/null || :', 'ip -6 route flush proto 80 2> /dev/null || :'],
    after: [IP_SETS_SHELL, command('kw_ip_sets_away', 'cali[46][!-~]+')],
  },
  {
    name: "Calico's eBPF data plane",
    mark: /^bpf(in|out)\.cali$/,
    // These pins keep its programs attached to control groups and interfaces (felix/bpf/bpfdefs).
    paths: ['/sys/fs/bpf/ctlb', '/sys/fs/bpf/tcx/*_ingress', '/sys/fs/bpf/tcx/*_egress'],
    before: [],
    after: [],
  },
];

/** The plugins that these interfaces and chains belong to. */
const pluginsOf = (names: readonly string[]): readonly PluginLeftovers[] => PLUGINS.filter(({ mark }) => names.some((name) => mark.test(name)));

/** Shell for before and after the removal of the interfaces and chains, and the same for people. */
export function pluginCleanup(names: readonly string[]): Readonly<Record<'before' | 'after' | 'shown', readonly string[]>> {
  const plugins = pluginsOf(names);
  const removal = ({ paths }: PluginLeftovers): string => `${command('rm', '-rf', '--one-file-system')} ${paths.join(' ')}`;
  return {
    before: plugins.flatMap((plugin) => [...plugin.before, removal(plugin)]),
    after: plugins.flatMap(({ after }) => after),
    shown: plugins.map((plugin) => `${removal(plugin)}   # of ${plugin.name}, with the mounts below them`),
  };
}
