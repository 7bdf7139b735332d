import { caSetting, issue } from '../../../test/lab-support/company-ca.ts';
import { readClusterFile, type LoadedCluster } from '../../app/files/cluster-file.ts';
import { clusterText, controlPlane } from '../../spec/testing/cluster-texts.ts';
import type { Edit, Operation, WorkloadHistory } from './any-workload-history.ts';
import { workerLine } from './small-file.ts';

/** What histories change in a cluster file. */
export interface WorkloadFile {
  readonly workers: readonly number[];
  readonly version: string;
  /** The place of its intermediate among those of the company. */
  readonly ca: number;
  readonly etcd?: string | undefined;
  readonly maxPods?: number;
  readonly request?: string;
  readonly reservation?: string;
  readonly issuer?: string;
  readonly audiences?: string;
}

export const FIRST_FILE: WorkloadFile = { workers: [1, 2], version: '1.36.3', ca: 0, etcd: '3.6.16' };
/** The machines that workers can get. */
export const MACHINES = [1, 2, 3, 4, 5];
export const INTERMEDIATES = 3;

const MEMORY = { request: { small: '512Mi', large: '2Gi' }, reservation: { small: '256Mi', large: '2Gi' } };

export const workerAt = ({ workers }: WorkloadFile, place: number): string => `w-${workers[place % workers.length]}`;

const COMMANDS: readonly Exclude<Operation, Edit>['is'][] = ['retry', 'older file', 'reboot', 'rotate', 'restore'];

export const isEdit = (event: Operation): event is Edit => COMMANDS.every((is) => is !== event.is);

/** `turn`: a number that no earlier edit had. `used`: the machines that have been in a file. */
export function edited(file: WorkloadFile, edit: Edit, turn: number, used: ReadonlySet<number>): WorkloadFile {
  const { workers, version } = file;
  switch (edit.is) {
    case 'issuer':
      return { ...file, issuer: `https://id-${turn}.example.com` };
    case 'audiences':
      return { ...file, audiences: `sts-${turn}.example.com` };
    case 'etcd patch':
      return file.etcd === undefined ? file : { ...file, etcd: file.etcd === '3.6.16' ? '3.6.18' : '3.6.19' };
    case 'join':
      return { ...file, workers: [...workers, ...MACHINES.filter((number) => !used.has(number)).slice(0, 1)] };
    case 'remove':
      return workers.length === 1 ? file : { ...file, workers: workers.toSpliced(edit.worker % workers.length, 1) };
    case 'kubelet setting':
      return { ...file, maxPods: 111 + turn };
    case 'request':
    case 'reservation':
      return { ...file, [edit.is]: MEMORY[edit.is][edit.size] };
    case 'upgrade':
      if (version.startsWith('1.37')) return { ...file, version: '1.37.3' };
      return edit.by === 'patch' ? { ...file, version: '1.36.8' } : { ...file, version: '1.37.2', etcd: undefined };
  }
}

export type LoadFile = (file: WorkloadFile, history: Omit<WorkloadHistory, 'events'>) => Promise<LoadedCluster>;

/** Writes the CAs of a company into the folder. */
export function fileLoader(folder: string): LoadFile {
  const issuer = issue(folder, 'root');
  // The simulation takes a name of this form for the issuer of its first certificates.
  const cas = Array.from({ length: INTERMEDIATES }, (_, index) =>
    caSetting(issue(folder, `ca-${index}`, { issuer, ...(index === 0 && { subject: '/CN=first of company' }) })),
  );
  return (file, { controlPlanes, limit }) => {
    const { version, maxPods, request, reservation } = file;
    const extraArgs = { 'service-account-issuer': file.issuer, 'api-audiences': file.audiences };
    const fields = {
      controlPlane: {
        ca: cas[file.ca],
        apiServer: { extraArgs, resources: request && { requests: { memory: request } } },
        etcd: { version: file.etcd },
      },
      kubelet: { config: { maxPods, systemReserved: reservation && { memory: reservation } } },
      rollout: { workers: { maxUnavailable: limit } },
    };
    const spec = Object.entries(fields).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    const planes = Array.from({ length: controlPlanes }, (_, index) => controlPlane(index + 1));
    const nodes = [...planes, ...file.workers.map((number) => workerLine(number))];
    const text = clusterText({ spec: spec.join('\n'), nodes, version });
    return readClusterFile('cluster.yaml', undefined, { secrets: true, text });
  };
}
