import type { StatusNodeJson } from '../contract/status.ts';

/** Services that a node needs to run pods. The table of versions shows which others are stopped. */
const SERVICES: readonly string[] = ['kubelet', 'containerd', 'api-proxy'];

/** The state as `kubectl get nodes` shows it, then the problems of the node and its machine. */
export function nodeStateWords(status: StatusNodeJson, isApiSeen: boolean): readonly string[] {
  const { ready, schedulable, conditions, reached, slow, inFile } = status;
  const node = ready === null ? (isApiSeen ? 'not in the cluster' : 'unknown') : ready ? 'Ready' : 'NotReady';
  const fullDisks = status.resources?.disks.filter(({ lacks }) => lacks !== undefined) ?? [];
  return [
    node,
    ...(status.held === true ? ['on hold'] : []),
    ...(schedulable === false ? ['SchedulingDisabled'] : []),
    ...conditions,
    ...fullDisks.map(({ mountPoint }) => `disk ${mountPoint} is full`),
    ...(status.rebootFor === undefined ? [] : ['waits for a reboot']),
    ...(ready === null ? [] : causesOf(status)),
    ...(inFile ? [] : [outsideWords(status)]),
    ...(reached || !inFile ? [] : [slow === true ? 'machine slow' : 'machine unreachable']),
  ];
}

function outsideWords({ reached, joinedByOthers }: StatusNodeJson): string {
  if (joinedByOthers === true) return 'joined by others';
  return reached ? 'removed, but its machine runs again' : 'not in the cluster file';
}

const REASONS = { silent: 'kubelet does not report', network: 'network plugin is not ready' } as const;

/** What the cluster sees counts only if the machine shows no cause. */
function causesOf({ components, notReadyBecause, reached, inFile }: StatusNodeJson): readonly string[] {
  const stopped = components
    .filter(({ name, running }) => running === false && SERVICES.includes(name))
    .map(({ name }) => `${name} is stopped`);
  const isExplained = stopped.length > 0 || (inFile && !reached);
  return isExplained || notReadyBecause === undefined ? stopped : [REASONS[notReadyBecause]];
}
