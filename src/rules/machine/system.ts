import { architectureNamed } from '../../catalogue/architectures.ts';
import { familyOf, supportedWords, supportOf } from '../../catalogue/distributions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Verdict } from '../rule.ts';
import type { PreflightView } from '../preflight/preflight-input.ts';
import { defineMachineRule, definePreflightRule } from '../preflight/preflight-rule.ts';

export const systemdMissing = defineMachineRule({
  code: 'systemd-missing',
  severity: 'error',
  title: 'the machine does not run systemd',
  why: 'the runtime, the kubelet, the API proxy and every script of kubewright run as systemd units',
  fix: 'use a machine whose first process is systemd',
  judgeMachine: ({ preflight }) => (preflight.hasSystemd ? [] : ['/run/systemd/system does not exist']),
});

export const osUnsupported = defineMachineRule({
  code: 'os-unsupported',
  severity: 'error',
  title: 'the operating system is not supported',
  why: 'its packages are unknown or too old, so a deployment would fail halfway',
  fix: `use one of these: ${supportedWords}`,
  judgeMachine: ({ host: { platform }, preflight }) => {
    const name = platform.osName || platform.osId || 'a system without a name';
    const family = familyOf(platform);
    if (family === undefined || supportOf(platform) === 'unsupported') return [`it is ${name}`];
    return preflight.packageManagers.includes(family.packageManager)
      ? []
      : [`it is ${name} and has no ${family.packageManager === 'apt' ? 'apt-get' : family.packageManager}`];
  },
});

export const osUntried = defineMachineRule({
  code: 'os-untried',
  severity: 'warning',
  grades: 'it is a notice on Ubuntu, whose traits the tests imitate',
  title: 'kubewright was never tested on this operating system',
  why: 'names and versions of packages, and paths, may differ from the documentation, so a deployment may fail halfway',
  fix: `continue with --allow, on machines that you do not need yet, or use one of these: ${supportedWords}`,
  judgeMachine: ({ host: { platform } }) => {
    const name = platform.osName || platform.osId;
    const support = supportOf(platform);
    if (support === 'imitated')
      return [
        {
          severity: 'notice',
          evidence: [`it is ${name}. The tests use an imitation of it, made of Debian's packages`],
          fix: 'nothing to do',
        },
      ];
    if (support === 'partlyImitated')
      return [`it is ${name}, which is untested: the tests use only an imitation of Rocky Linux, without SELinux`];
    return support === 'untried'
      ? [`it is ${name}, which is unknown: kubewright knows only a related system or another release`]
      : [];
  },
});

export const packagesOutOfReach = defineMachineRule({
  code: 'packages-out-of-reach',
  severity: 'error',
  title: 'the machine lacks packages that the bundle does not have',
  why: 'a deployment from a bundle uses no package mirror, so the first step on the machine would fail',
  fix: 'install them, or make the bundle with packages and use machines with the release of these packages',
  judgeMachine: ({ host }, { packages: { from } }) => {
    const missing = (familyOf(host.platform)?.hostPackages ?? []).filter((name) => host.packages[name] === undefined);
    if (from === 'mirror' || missing.length === 0) return [];
    if (from === 'nowhere') return [`it lacks ${missing.join(', ')}, and the bundle has no packages`];
    const { osId, osVersion, osName } = host.platform;
    return osId === from.osId && osVersion === from.osVersion
      ? []
      : [
          `it lacks ${missing.join(', ')}; it is ${osName}, and the bundle's packages are for ${from.osId} ${from.osVersion}`,
        ];
  },
});

export const architectureDiffers = defineMachineRule({
  code: 'architecture-differs',
  severity: 'error',
  title: 'the binaries are for another CPU architecture',
  why: 'no binary would run on the machine',
  fix: 'use an amd64 or arm64 machine. To add its architecture to a bundle, run kubewright artifacts bundle with --arch',
  judgeMachine: ({ host: { platform } }, { architectures }) => {
    const own = architectureNamed(platform.architecture);
    return own !== undefined && architectures.includes(own)
      ? []
      : [`it is ${own ?? platform.architecture}, artifacts are for ${architectures.join(' and ')}`];
  },
});

const MEBIBYTE = 1024 * 1024;
/**
 * In MiB. kubeadm stops if a control plane has less (constants.ControlPlaneMem).
 * On a worker, the kubelet and its system pods need this much.
 */
export const NEEDED_MEBIBYTES = { 'control-plane': 1700, worker: 900 } as const;
/** A machine with 1 GiB reports less, because its kernel reserves some. */
const COMFORTABLE = { 'control-plane': 1700, worker: 1024 } as const;

export const memoryLow = defineMachineRule({
  code: 'memory-low',
  onMembers: { breaks: [] },
  severity: 'error',
  grades: 'for a worker with 900 MiB to 1 GiB it is a warning: little is left for pods',
  title: 'the machine has too little memory',
  why: 'kubeadm requires it for control planes. With less, the kernel kills etcd or the API server when they grow',
  fix: 'give it more memory, or another role',
  judgeMachine: ({ node, host }) => {
    const mebibytes = Math.floor(host.platform.memoryBytes / MEBIBYTE);
    if (mebibytes < NEEDED_MEBIBYTES[node.role])
      return [`it has ${mebibytes} MiB, a ${node.role.replace('-', ' ')} needs ${NEEDED_MEBIBYTES[node.role]} MiB`];
    return mebibytes >= COMFORTABLE[node.role]
      ? []
      : [{ severity: 'warning', title: 'the machine has little memory', evidence: [`it has ${mebibytes} MiB`] }];
  },
});

/** constants.ControlPlaneNumCPU of kubeadm. */
const NEEDED_CPUS = 2;

export const cpusFew = defineMachineRule({
  code: 'cpus-few',
  severity: 'error',
  title: 'the control plane has too few CPUs',
  why: 'kubeadm requires them',
  fix: `give it ${NEEDED_CPUS} processors, or make it a worker`,
  judgeMachine: ({ node, host: { platform } }) =>
    node.role === 'worker' || platform.cpus >= NEEDED_CPUS ? [] : [`it has ${platform.cpus}`],
});

const SECOND_MS = 1000;
/**
 * etcd logs a warning from one second on. For a clock that is further behind,
 * new tokens and certificates are not valid yet.
 */
const WARNING_MS = 2 * SECOND_MS;
const ERROR_MS = 30 * SECOND_MS;
/** Kubernetes backdates its certificates by this much, so a running cluster works with a smaller skew. */
const BACKDATED_MS = 300 * SECOND_MS;

/** How far a clock is ahead of the workstation's. The exact value is between the two. */
interface Offset {
  readonly name: string;
  readonly leastMs: number;
  readonly mostMs: number;
}

export const clockSkew = definePreflightRule({
  code: 'clock-skew',
  onMembers: { breaks: [], isCheap: true },
  severity: 'error',
  grades: 'below 30 seconds it is a warning',
  title: "the machine's clock differs from the other clocks",
  why: 'new certificates and tokens are not valid yet on the machine, so joins fail. Later, leases and leader elections fail',
  fix: 'run chrony or systemd-timesyncd on every machine, from the same source, and wait until timedatectl says synchronized',
  judge: (view) => {
    const offsets = offsetsOf(view);
    const median = [...offsets].sort((a, b) => middle(a) - middle(b))[Math.floor((offsets.length - 1) / 2)];
    const fresh = new Set(view.fresh.map(({ node }) => node.name));
    return median === undefined || fresh.size === 0 ? [] : offsets.flatMap((offset) => judgeOffset(offset, median));
  },
});

const middle = ({ leastMs, mostMs }: Offset): number => (leastMs + mostMs) / 2;

function offsetsOf({ nodes, snapshot }: PreflightView): readonly Offset[] {
  return nodes.flatMap(({ name }) => {
    const host = hostOfNode(snapshot, name);
    if (host.state !== 'known' || host.value.preflight === undefined || host.value.lookedAt === undefined) return [];
    const { preflight, lookedAt } = host.value;
    return [{ name, leastMs: preflight.clockMs - lookedAt.untilMs, mostMs: preflight.clockMs - lookedAt.fromMs }];
  });
}

/** Counts only the certain part of the difference. The duration of the request is not part of it. */
function judgeOffset(offset: Offset, median: Offset): readonly Verdict[] {
  const aheadMs = offset.leastMs - median.mostMs;
  const behindMs = median.leastMs - offset.mostMs;
  const skewMs = Math.max(aheadMs, behindMs);
  if (skewMs < WARNING_MS) return [];
  const words = `its clock is at least ${Math.floor(skewMs / SECOND_MS)} s ${aheadMs > behindMs ? 'ahead of' : 'behind'} that of ${median.name}`;
  const breaks = skewMs < BACKDATED_MS ? [] : (['network'] as const);
  return [{ node: offset.name, evidence: [words], breaks, severity: skewMs < ERROR_MS ? 'warning' : 'error' }];
}

export const selinuxEnforcing = defineMachineRule({
  code: 'selinux-enforcing',
  severity: 'error',
  grades: 'with spec.machines.selinux: label, it is a notice',
  title: 'SELinux is in enforcing mode',
  why: "systemd may not start kubewright's binaries without their label, and HAProxy may use only web ports",
  fix: "set spec.machines.selinux: label, which keeps the mode. Or set it to permissive, as kubeadm's documentation recommends",
  judgeMachine: ({ host: { platform }, preflight: { isSelinuxEnforcing } }, { wide: { machines } }) => {
    if (!isSelinuxEnforcing) return [];
    const evidence = ['/sys/fs/selinux/enforce says 1'];
    if (platform.container !== 'none')
      return [
        {
          evidence,
          fix: "use a VM, or change the mode on the container's host. kubewright never changes the kernel from a container",
        },
      ];
    if (machines?.selinux === undefined) return [{ evidence }];
    const fix =
      'nothing to do. No cluster was tested in this mode. If a step fails, ausearch -m avc shows what the policy denied';
    return machines.selinux === 'label'
      ? [{ evidence, severity: 'notice', title: 'SELinux stays in enforcing mode, and the plan sets labels', fix }]
      : [];
  },
});

export const swapOn = defineMachineRule({
  code: 'swap-on',
  onMembers: { breaks: [] },
  severity: 'warning',
  title: 'swap is on',
  why: 'pods do not use swap. But etcd, the API server and the kubelet answer late when they are swapped out, so the leader changes and nodes seem lost',
  fix: 'set spec.machines.swap: disable, so that kubewright turns it off. Or continue with --allow, and keep it',
  judgeMachine: ({ host: { platform } }, { wide }) => {
    if (platform.container !== 'none' || wide.machines?.swap === 'disable') return [];
    return platform.isSwapOn ? ['/proc/swaps lists a device'] : [];
  },
});
