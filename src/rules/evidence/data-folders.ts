import type { HostFacts } from '../../facts/host-facts.ts';
import { foreignDropIns, runtimeRootOf } from '../../facts/machine/runtime-config.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { DATA_DIRS, type NodeSystem } from '../../model/node-system.ts';
import { kubeletDataOf, kubeletDataProbe } from '../../facts/machine/kubelet-data.ts';

const RUNTIME_UNIT = '/etc/systemd/system/containerd.service';

export const dataFolderProbes = [
  { probe: 'runtime' },
  { probe: 'file', path: RUNTIME_UNIT, text: true },
  kubeletDataProbe,
] as const satisfies readonly ProbeRequest[];

/**
 * Data folders that differ from the cluster file.
 * If the file names none, a folder in other software's files is accepted, because kubewright leaves these as they are.
 */
export function otherDataFolders(
  { containerdDataDir, kubeletDataDir }: NodeSystem,
  host: HostFacts,
): readonly string[] {
  const compared = [
    ['containerd', containerdDataDir, runtimeFolder(host, containerdDataDir !== undefined)],
    ['kubelet', kubeletDataDir, kubeletFolder(host, kubeletDataDir !== undefined)],
  ] as const;
  return compared.flatMap(([program, wanted = DATA_DIRS[program], found]) =>
    found === undefined || found === wanted
      ? []
      : [`${program}.dataDir is ${wanted} in the cluster file, and ${found} on the node`],
  );
}

function textOf({ files }: HostFacts, path: string): string | undefined {
  const file = files[path];
  return file?.type === 'file' ? file.text : undefined;
}

/** Undefined if the node does not show it. If kubewright's drop-in is lost, its unit still names the folder. */
function runtimeFolder(host: HostFacts, isNamed: boolean): string | undefined {
  if (!isNamed && runtimeRootOf({ runtime: foreignDropIns(host) }) !== undefined) return undefined;
  const ofUnit = /^# Written by kubewright\..*^RequiresMountsFor=(\S+)/ms.exec(textOf(host, RUNTIME_UNIT) ?? '')?.[1];
  return runtimeRootOf(host) ?? ofUnit ?? ((host.runtime ?? []).length === 0 ? undefined : DATA_DIRS.containerd);
}

/** Undefined if the node does not show it. The last flag of the process counts. */
function kubeletFolder(host: HostFacts, isNamed: boolean): string | undefined {
  const ofUnit = kubeletDataOf(host);
  if (!isNamed) return ofUnit;
  const kubelet = host.processes.find(({ name }) => name === 'kubelet');
  const ofProcess = /^.*\n--root-dir[=\n]([^\n]+)/s.exec(kubelet?.args.join('\n') ?? '')?.[1];
  return ofProcess ?? ofUnit ?? (kubelet === undefined ? undefined : DATA_DIRS.kubelet);
}
