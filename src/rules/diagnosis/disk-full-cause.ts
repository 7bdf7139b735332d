import type { DiskRoom, TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule, Explanation } from './cause.ts';
import { findWords } from './text-cause.ts';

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
  return (
    `the disk at ${mountPoint} of ${node} is full: ` +
    `${mebibytes(availableBytes)} of ${mebibytes(sizeBytes)} are free`
  );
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
    what:
      `the kubelet of ${node} takes no pods, because it reports DiskPressure, ` +
      `although each disk now has ${percent}% free or more`,
    remedy:
      'a kubelet keeps this state for five minutes after space was freed: wait, then run the command again. ' +
      'If it stays, compare df and df -i with its eviction limits',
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
