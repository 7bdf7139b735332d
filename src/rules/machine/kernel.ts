import { familyOf } from '../../catalogue/distributions.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { missingFeatures } from '../../facts/preflight/kernel-features.ts';
import type { SettingLine } from '../../facts/preflight/leftover-facts.ts';
import { isSysctlPattern } from '../../model/kernel-settings.ts';
import { systemOn, type NodeSystem } from '../../model/node-system.ts';
import { command } from '../../shell/quote.ts';
import { complainOf, type Complaint } from '../rule.ts';
import { defineMachineRule, definePreflightRule } from '../preflight/preflight-rule.ts';
import { from } from '../subjects.ts';

const NEEDED = ['cpu', 'cpuset', 'memory', 'pids'];

export const cgroupUnfit = defineMachineRule({
  code: 'cgroup-unfit',
  onMembers: { breaks: ['kubelet'] },
  severity: 'error',
  grades: 'cgroup v1 is a notice: kubewright configures the kubelet to accept it',
  title: 'the cgroup setup does not meet the requirements of Kubernetes',
  why: 'without a controller, the kubelet does not start or cannot limit pods. cgroup v1 still works, but Kubernetes will drop it',
  fix: 'boot with cgroup v2 and all controllers: systemd.unified_cgroup_hierarchy=1, on a Raspberry Pi cgroup_enable=memory',
  judgeMachine: ({ host: { platform }, preflight }) => {
    if (platform.cgroup === 'v1')
      return [{ severity: 'notice', title: 'the machine has cgroup v1', evidence: ['cgroup v1 is mounted'] }];
    const missing = NEEDED.filter((name) => !preflight.cgroupControllers.includes(name));
    return missing.length === 0 ? [] : [`cgroup.controllers lacks ${missing.join(', ')}`];
  },
});

/** The versions in kubeadm's own check (k8s.io/system-validators v1.12.1, DefaultSysSpec). */
const NAMED = [/^5\.(4|10|15)(\D|$)/, /^([6-9]|[1-9]\d+)\./];

export const kernelUnsupported = defineMachineRule({
  code: 'kernel-unsupported',
  severity: 'warning',
  title: 'kubeadm does not list this kernel version',
  why: 'kubeadm only prints a warning. Runtime, kube-proxy and network plugins are tested with maintained kernels, and may fail later on others',
  fix: 'install a kernel 6.x, 5.15, 5.10 or 5.4, or continue with --allow',
  judgeMachine: ({ host: { platform } }) => {
    // With cgroup v1, kubewright lets kubeadm skip this check.
    const isChecked = platform.cgroup === 'v2';
    const isOwn = familyOf(platform)?.ownKernel?.test(platform.kernel) === true;
    return !isChecked || isOwn || NAMED.some((form) => form.test(platform.kernel))
      ? []
      : [`uname -r says ${platform.kernel}`];
  },
});

export const kernelFeatureMissing = defineMachineRule({
  code: 'kernel-feature-missing',
  onMembers: { breaks: from('pod network') },
  severity: 'error',
  title: 'the kernel lacks features that containers need',
  why: 'containers do not start, or pods cannot reach services and other nodes, without an error message',
  fix: "install the distribution's full kernel instead of a cloud or minimal one, and reboot",
  judgeMachine: ({ host: { platform }, preflight }, { wide: { machines }, parts }) => {
    const needed = parts.kernelFeatures;
    const isContainer = platform.container !== 'none';
    // The kernel loads the other modules on demand, also for a container.
    if (isContainer && parts.network.name === 'flannel' && !platform.kernelModules.includes('br_netfilter'))
      return complainOf(['br_netfilter is not loaded, and a container cannot load it. flannel exits without it'], {
        fix: "on the container's host, run modprobe br_netfilter, and add the module to /etc/modules-load.d. The host's firewall then also filters its bridges, and must allow traffic between the nodes",
      });
    const isUnsure = (name: string): boolean =>
      preflight.kernelFeatures[name] === undefined || (isContainer && preflight.kernelFeatures[name] === false);
    const unsure = Object.keys(needed).filter(isUnsure);
    const why = isContainer
      ? `in a container (${platform.container}) the kernel is the host's`
      : 'the kernel has no directory of modules in which kubewright could look';
    const family = familyOf(platform);
    const extra = family?.extraModules?.(platform.kernel);
    const isInstalledLater = extra !== undefined && machines?.kernelModules === 'install';
    const missing = isContainer || isInstalledLater ? [] : missingFeatures(preflight, needed);
    const fix =
      extra === undefined
        ? family?.remedies.fullKernel
        : `set spec.machines.kernelModules: install, or run dnf install ${extra}. If the package sources no longer have it, update the kernel and reboot first`;
    const evidence = missing.map(
      (name) => `${name} is neither built in nor available as a module: ${needed[name] ?? ''}`,
    );
    return [
      ...complainOf(evidence, fix === undefined ? {} : { fix }),
      ...(unsure.length === 0 ? [] : [{ what: `kernel features ${unsure.join(', ')}`, why }]),
    ];
  },
});

export const kernelSettingUnfit = definePreflightRule({
  code: 'kernel-setting-unfit',
  severity: 'error',
  grades: "it is a notice for settings that a container leaves out: the kernel and its modules are the host's",
  title: 'the kernel has no such setting',
  why: 'the step that prepares the machine would fail',
  fix: 'correct the name under os.sysctls, or add the module that has the setting to os.modules',
  judge: ({ nodes, snapshot }) =>
    nodes.flatMap(({ name, system }) => {
      const host = hostOfNode(snapshot, name);
      return system === undefined || host.state !== 'known' ? [] : judgeSystem(name, system, host.value);
    }),
});

/** Settings of the modules that kubewright loads on every node. */
const OF_OWN_MODULES = /^net\.(bridge|netfilter)\.|^net\.nf_conntrack_max$/;

function judgeSystem(node: string, system: NodeSystem, { platform, sysctls }: HostFacts): readonly Complaint[] {
  const own = systemOn(system, platform);
  const leftOut = [
    ...system.modules.filter((name) => !own.modules.includes(name)),
    ...Object.keys(system.sysctls).filter((name) => !Object.hasOwn(own.sysctls, name)),
  ];
  const isLoaded = (...names: readonly string[]): boolean =>
    names.every((name) => platform.kernelModules.includes(name));
  const mayCome = (name: string): boolean =>
    isSysctlPattern(name) ||
    !isLoaded(...own.modules) ||
    (OF_OWN_MODULES.test(name) && !isLoaded('br_netfilter', 'nf_conntrack'));
  const missing = Object.keys(own.sysctls).filter(
    (name) => Object.hasOwn(sysctls, name) && sysctls[name] === undefined && !mayCome(name),
  );
  const ofHost = {
    node,
    severity: 'notice',
    title: 'a container cannot change the kernel of its host',
    fix: 'set them on the host',
  } as const;
  return [
    ...complainOf(missing, { node }),
    ...complainOf(leftOut.length === 0 ? [] : [`kubewright leaves out ${leftOut.join(', ')}`], ofHost),
  ];
}

/** Files are read in the order of their names, from all directories: the last value counts (sysctl.d(5)). */
const OWN_NAME = '90-kubewright.conf';

export const sysctlOverridden = defineMachineRule({
  code: 'sysctl-overridden',
  onMembers: { breaks: [], isCheap: true },
  severity: 'warning',
  title: "a file in sysctl.d overrides kubewright's kernel settings",
  why: 'without these settings, pods do not reach other nodes, or services on their own node. A line in a file takes effect at the next boot',
  fix: 'remove the lines',
  judgeMachine: ({ preflight: { leftovers, member } }, { parts }) => {
    const last = new Map(leftovers.sysctlLines.filter(isAfterOwn).map((each) => [keyOf(each), each] as const));
    const off = [...last.values()].filter(({ line }) => /=\s*0\s*$/.test(line));
    const lines = off.map(({ path, line }) => `${path}: ${line}`);
    const now = member?.settingsOff.filter((name) => name.includes('ipv4') || parts.network.name === 'flannel') ?? [];
    const files = [...new Set(off.map(({ path }) => path))].join(', ');
    const removal = `remove ${off.length === 1 ? 'the line' : 'the lines'} from ${files}`;
    if (now.length === 0) return complainOf(lines, { fix: removal });
    return complainOf([...now.map((name) => `${name} is 0`), ...lines], {
      title: 'a kernel setting that pods need is off',
      ...adviceFor(now, off.length === 0 ? undefined : removal),
      breaks: from('pod network'),
      // No probe pod shows it. The CNI plugin turns forwarding on for each new pod. Without the other setting, only
      // replies between two pods of the bridge bypass the NAT of their service, and a node has one probe pod.
      isFailure: true,
    });
  },
});

/** `apply` removes no line. It also has no step for forwarding, once a new pod has turned that on. */
function adviceFor(off: readonly string[], removal: string | undefined): Pick<Complaint, 'fix' | 'command'> {
  const setting = command('sysctl', '-w', ...off.map((name) => `${name}=1`));
  if (removal !== undefined) return { fix: `on the node, ${removal}, and run ${setting}` };
  const search = 'Then find the program or the file that turns it off';
  return off.some((name) => name.includes('ipv4'))
    ? { fix: `on the node, run ${setting}. ${search}` }
    : { fix: `run kubewright apply, which sets it again. ${search}`, command: 'kubewright apply' };
}

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const isAfterOwn = ({ path }: SettingLine): boolean => nameOf(path) > OWN_NAME;
const keyOf = ({ line }: SettingLine): string =>
  (line.split('=')[0] ?? '').replaceAll('/', '.').replace(/^-/, '').trim();

export const moduleBlocked = defineMachineRule({
  code: 'module-blocked',
  onMembers: { breaks: [] },
  severity: 'error',
  grades: "in a container it is a notice: the kernel and its modules are the host's",
  title: 'kernel modules that containers need are blocked',
  why: 'the kernel does not load them, now or after the next restart. Then containers do not start, or services are unreachable',
  fix: 'remove the lines',
  judgeMachine: ({ host: { platform }, preflight: { leftovers } }) => {
    const lines = leftovers.modprobeLines.filter(
      ({ line }) => /^blacklist\s/.test(line) || /\/(true|false|null)\b/.test(line),
    );
    return complainOf(
      lines.map(({ path, line }) => `${path}: ${line}`),
      {
        fix: `remove the lines from ${[...new Set(lines.map(({ path }) => path))].join(', ')}`,
        ...(platform.container !== 'none' && { severity: 'notice' as const }),
      },
    );
  },
});
