import { NO_NETWORK } from '../../facts/cluster-facts.ts';
import type { DiskRoom, ServiceState, TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import { flannelRestart } from '../../model/network-agent.ts';
import type { CauseRule, Explanation } from '../diagnosis/cause.ts';
import { findWords } from '../diagnosis/text-causes.ts';

const MEBIBYTE = 1024 * 1024;
/** A disk counts as full if at most one part in this many is free. */
const PART_LEFT = 20;
/** The largest of the kubelet's default limits. */
const KUBELET_PERCENT = 15;
const FULL = /no space left on device|disk quota exceeded|not enough space/i;

export const diskFullCause: CauseRule = {
  code: 'disk-full',
  meaning: 'a disk of the node is full, or has no inodes left',
  remedy: 'free space there, or give it a larger disk, then run the command again',
  explain: (evidence) => {
    const { node, facts } = evidence;
    const own = findWords(evidence, ['output'], FULL);
    const found = own ?? findWords(evidence, ['kubelet', 'runtime', 'containers'], FULL);
    const pressure = facts.conditions.find((condition) => condition.node === node && condition.type === 'DiskPressure');
    if (found === undefined && pressure === undefined) return undefined;
    const paths = found?.line.match(/\/(?:etc|opt|run|tmp|usr|var)[^\s:"'\\,]*/g) ?? [];
    const place = placeOf(paths, facts);
    // The disk may have free space again, while the logs still contain the error.
    if (own === undefined && pressure === undefined && !isShort(place, facts)) return undefined;
    return {
      ...(own === undefined && !isShort(place, facts)
        ? explainPressure(node, facts)
        : { what: words(node, place, facts) }),
      seen:
        found === undefined
          ? [`DiskPressure: ${pressure?.message ?? ''}`]
          : evidence.output.includes(found.line)
            ? []
            : [found.line],
    };
  },
};

/** The file system of the path that a program could not write, or else the one with the least free space. */
function placeOf(paths: readonly string[], { disks }: TroubleFacts): DiskRoom | undefined {
  const holds = ({ mountPoint }: DiskRoom, path: string): boolean =>
    mountPoint === '/' || path === mountPoint || path.startsWith(`${mountPoint}/`);
  const named = paths.flatMap(
    (path) =>
      disks.filter((disk) => holds(disk, path)).sort((a, b) => b.mountPoint.length - a.mountPoint.length)[0] ?? [],
  );
  const least = (some: readonly DiskRoom[]): DiskRoom | undefined =>
    [...some].sort((a, b) => a.availableBytes - b.availableBytes)[0];
  return least(named) ?? least(disks.filter(({ sizeBytes }) => sizeBytes > 0));
}

function words(node: string, place: DiskRoom | undefined, { withoutInodes }: TroubleFacts): string {
  if (place === undefined) return `a disk of ${node} is full`;
  const { mountPoint, availableBytes, sizeBytes } = place;
  if (withoutInodes.includes(mountPoint))
    return `the disk at ${mountPoint} of ${node} has no inodes left for new files`;
  // The disk may have free space again, because programs remove their unfinished files.
  if (!isShort(place, { withoutInodes }))
    return `the disk at ${mountPoint} of ${node} was full: its size is only ${mebibytes(sizeBytes)}`;
  return `the disk at ${mountPoint} of ${node} is full: ${mebibytes(availableBytes)} of ${mebibytes(sizeBytes)} are free`;
}

/** The kubelet's limits are percentages, so this names the disk with the smallest free part. */
function explainPressure(node: string, { disks }: TroubleFacts): Explanation {
  const percentFree = ({ availableBytes, sizeBytes }: DiskRoom): number => (100 * availableBytes) / sizeBytes;
  const [disk] = disks.filter(({ sizeBytes }) => sizeBytes > 0).sort((a, b) => percentFree(a) - percentFree(b));
  const what = `the kubelet of ${node} takes no pods, because too little of a disk is free`;
  if (disk === undefined) return { what };
  const percent = Math.floor(percentFree(disk));
  if (percent < KUBELET_PERCENT)
    return {
      what:
        `${what}: ${disk.mountPoint} has ${mebibytes(disk.availableBytes)} ` +
        `of ${mebibytes(disk.sizeBytes)} (${percent}%)`,
    };
  return {
    what: `the kubelet of ${node} takes no pods, because it reports DiskPressure, although each disk now has ${percent}% free or more`,
    remedy:
      'a kubelet keeps this state for five minutes after space was freed: wait, then run the command again. If it stays, compare df and df -i with its eviction limits',
  };
}

function isShort(place: DiskRoom | undefined, { withoutInodes }: Pick<TroubleFacts, 'withoutInodes'>): boolean {
  return (
    place !== undefined &&
    (place.availableBytes <= place.sizeBytes / PART_LEFT || withoutInodes.includes(place.mountPoint))
  );
}

function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / MEBIBYTE)} MiB`;
}

/** Messages of kubeadm's own check, of Go programs and of HAProxy. */
const TAKEN = /Port (\d+) is in use|:(\d+): bind: address already in use|Address already in use\).*?:(\d+)\]/;

export const portTakenCause: CauseRule = {
  code: 'port-taken',
  meaning: 'another process listens on a port that the node needs',
  remedy: 'stop what listens there and keep it from starting again, then run the command again',
  explain: (evidence) => {
    const found = findWords(evidence, ['output', 'kubelet', 'containers'], TAKEN);
    if (found === undefined) return undefined;
    const port = Number(found.words.slice(1).find((group) => group !== undefined));
    const listener = evidence.facts.listeners.find((each) => each.port === port && each.protocol === 'tcp');
    if (listener === undefined) return { what: `port ${port} of ${evidence.node} was taken by another process` };
    const { process, unit } = listener;
    const isService = unit.endsWith('.service');
    return {
      what:
        `port ${port} of ${evidence.node} is taken by ${process === '' ? 'another process' : process}` +
        (unit === '' ? '' : ` (${unit})`),
      ...(isService && {
        remedy: `on ${evidence.node}, run systemctl disable --now ${unit}, then run the command again`,
      }),
    };
  },
};

const UNKNOWN = /unknown (?:shorthand )?flag: '?(--?[\w-]+)/;
const INVALID = /invalid argument "([^"]*)" for "(?:-\w, )?(--[\w-]+)[^"]*" flag/;

export const kubeletFlagsCause: CauseRule = {
  code: 'kubelet-flags',
  meaning: 'the kubelet does not start because of a flag that it does not know, or of its value',
  remedy: 'remove the flag where it is set, then run the command again',
  explain: (evidence) => {
    const unknown = findWords(evidence, ['kubelet'], UNKNOWN);
    const invalid = findWords(evidence, ['kubelet'], INVALID);
    const flag = unknown?.words[1] ?? invalid?.words[2];
    if (flag === undefined) return undefined;
    const files = [
      ...new Set(evidence.facts.kubeletFlags.filter((source) => source.flag === flag).map(({ file }) => file)),
    ].join(', ');
    // Someone has removed the flag, but the log of the last minute still contains the error.
    if (files === '' && evidence.facts.kubeletFlags.length > 0) return undefined;
    const why = unknown === undefined ? `it does not accept this value of ${flag}` : `it has no flag ${flag}`;
    return {
      what: `the kubelet of ${evidence.node} does not start: ${why}${files === '' ? '' : `, which ${files} sets`}`,
      ...(files !== '' && { remedy: `on ${evidence.node}, remove ${flag} from ${files}, then run the command again` }),
      seen: [(unknown ?? invalid)?.line ?? ''],
    };
  },
};

/** A service that fails repeatedly is `activating` between two attempts. */
const fails = (state: ServiceState | undefined): boolean =>
  state !== undefined && state.load !== 'not-found' && (state.active === 'failed' || state.sub === 'auto-restart');
/** Until kubeadm has written its configuration, every kubelet fails. */
const WAITS_FOR_KUBEADM = /config\.yaml.*no such file/;

export const runtimeStoppedCause: CauseRule = {
  code: 'runtime-stopped',
  fails: ['runtime'],
  meaning: 'the container runtime does not run',
  remedy: 'see journalctl -u containerd on the node, repair it, then run the command again',
  explain: ({ node, output, facts: { services, runtimeLog } }) => {
    const state = services['containerd.service'];
    const isAwaited = state?.active === 'inactive' && output.some((line) => line.includes('containerd.sock'));
    if (!fails(state) && !isAwaited) return undefined;
    const last = runtimeLog.at(-1);
    return {
      what: `containerd does not run on ${node}${last === undefined ? '' : `: ${wordsOf(last)}`}`,
      seen: runtimeLog.slice(-3),
    };
  },
};

export const kubeletStoppedCause: CauseRule = {
  code: 'kubelet-stopped',
  fails: ['kubelet'],
  meaning: 'the kubelet does not run',
  remedy: 'see journalctl -u kubelet on the node, repair it, then run the command again',
  explain: ({ node, facts: { services, kubeletLog } }) => {
    const last = kubeletLog.at(-1);
    if (!fails(services['kubelet.service']) || last === undefined || WAITS_FOR_KUBEADM.test(last)) return undefined;
    return { what: `the kubelet does not run on ${node}: ${wordsOf(last)}`, seen: kubeletLog.slice(-3) };
  },
};

/** The error in a log line, without date, process and source position. */
export function wordsOf(line: string): string {
  const plain = line.replaceAll(/\\+"/g, '"');
  const [, said] = /"msg":"([^"]*)"/.exec(plain) ?? [];
  const [, why] = /"error":"([^"]*)"/.exec(plain) ?? [];
  // etcd writes JSON.
  if (said !== undefined) return why === undefined ? said : `${said}: ${why}`;
  const [, error] = /\b(?:err|error)="(.*?)"(?: \w+=|$)/.exec(plain) ?? [];
  const [, message] = /\bmsg="(.*?)"(?: \w+=|$)/.exec(plain) ?? [];
  return error ?? message ?? plain.replace(/^[A-Z]\d{4} [\d:.]+ +\d+ \S+\] /, '');
}

export const nodeNotReadyCause: CauseRule = {
  code: 'node-not-ready',
  fails: ['network', 'kubelet'],
  meaning: 'the kubelet of a node that others wait for reports that the node is not Ready',
  remedy: 'see journalctl -u kubelet on the node, repair what it names, then run the command again',
  explain: ({ node, output, facts: { conditions, services } }) => {
    // The run has reset this machine on purpose.
    if (services['kubelet.service']?.load === 'not-found') return undefined;
    // If a script failed on the node itself, the node is often not Ready yet. That is not the cause.
    const ready =
      output.length > 0
        ? undefined
        : conditions.find((condition) => condition.node === node && condition.type === 'Ready');
    if (ready === undefined) return undefined;
    return {
      what: `${node} is not Ready: ${ready.message}`,
      ...(ready.message.includes(NO_NETWORK) && { remedy: `if the cluster uses flannel, ${flannelRestart(node)}` }),
    };
  },
};
