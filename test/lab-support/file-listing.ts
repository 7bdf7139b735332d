import { readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/**
 * Paths that the running cluster and services of the machine write all the time, each with its writer.
 * Everything else must stay unchanged.
 */
const WRITTEN_BY_OTHERS: Readonly<Record<string, string>> = {
  '/proc': 'the kernel',
  '/sys': 'the kernel',
  '/dev': 'the kernel and terminals',
  '/run': 'memory: what the bar leaves out',
  '/var/log': 'logs: what the bar leaves out',
  '/var/lib/etcd': 'etcd',
  '/var/lib/containerd': 'containerd: state of containers',
  '/var/lib/kubelet/pods': 'the kubelet: tokens and volumes of pods',
  '/var/lib/systemd/timers': 'systemd: when its timers last ran',
  '/var/lib/kubewright/renewal-result': 'the timer for certificates, every hour',
  '/var/lib/kubewright/snapshots': 'the service for snapshots, in the first minutes of a cluster',
  "'/tmp/runc-process*'": 'runc: a command that a probe runs in a container',
};

const PRUNED = Object.keys(WRITTEN_BY_OTHERS)
  .map((path) => `-path ${path}`)
  .join(' -o ');

/**
 * Every file, directory and link of a machine with size, inode, mode and times. `%C@` changes with any change, also of
 * name or mode. `/tmp` itself is left out, because it changes with each file of runc.
 * So is the folder in which the timer creates its result.
 */
export async function fileListing(machine: Machine): Promise<ReadonlyMap<string, string>> {
  const lines = await readLines(
    machine,
    `find / \\( ${PRUNED} \\) -prune -o -path /tmp -o -path /var/lib/kubewright -o ` +
      `-printf '%p\\t%y %s %i %m %T@ %C@\\n' 2>/dev/null; true`,
  );
  return new Map(lines.map((line) => [line.slice(0, line.indexOf('\t')), line.slice(line.indexOf('\t') + 1)]));
}

/** The differences between two listings, one a line. */
export function listingChanges(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): readonly string[] {
  const gone = [...before.keys()].filter((path) => !after.has(path)).map((path) => `gone: ${path}`);
  const changed = [...after]
    .filter(([path, state]) => before.get(path) !== state)
    .map(([path, state]) => `${before.has(path) ? 'changed' : 'new'}: ${path}: ${before.get(path) ?? ''} -> ${state}`);
  return [...gone, ...changed];
}
