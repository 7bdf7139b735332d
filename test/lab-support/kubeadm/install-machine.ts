import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { Release } from '../../../src/catalogue/release.ts';
import { machinePaths } from '../../../src/lab/lab-paths.ts';
import { sshArguments } from '../../../src/lab/lab-ssh.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { command, quote } from '../../../src/shell/quote.ts';
import { mustKubewright } from '../kubewright.ts';
import { read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';
import { STABLE_ENDPOINT, machineFiles, type MachineFile } from './machine-files.ts';

const RUNTIME = ['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc'];
const PROGRAMS = ['crictl', 'kubeadm', 'kubelet', 'kubectl'];
/** Path below the root of the machine that imports the images. */
const IMPORTED_FROM = 'var/lib/images';
const CNI_PLUGINS = [
  'cni-bridge',
  'cni-loopback',
  'cni-host-local',
  'cni-portmap',
  'cni-bandwidth',
  'cni-firewall',
  'cni-tuning',
];

/** How a user or a tool sets machines up before kubeadm. */
export interface Installation {
  /** Below the root of a machine. */
  readonly programFolder: string;
  readonly ofControlPlanes: readonly string[];
  readonly files: (machine: Machine, controlPlanes: readonly Machine[], pauseImage: string) => readonly MachineFile[];
  /** Serves `STABLE_ENDPOINT` on each machine. */
  readonly hasBalancer: boolean;
  /** The machines have containerd 1 and runc already, and containerd does not run. */
  readonly hasPackagedRuntime?: true;
  /** Default: that of the tested release. */
  readonly pauseImage?: string;
}

const WITH_BALANCER: Installation = {
  programFolder: 'usr/bin',
  ofControlPlanes: ['etcdctl'],
  files: machineFiles,
  hasBalancer: true,
};

/** The release that the tests install. */
export function testedRelease(): Release {
  return release(defaultVersion);
}

/** Paths of artifacts in the cache, by name. */
export type CachedArtifacts = ReadonlyMap<string, string>;

export async function cachedArtifacts(): Promise<CachedArtifacts> {
  const { stdout } = await mustKubewright(['artifacts', 'list', '-o', 'json']);
  const { artifacts } = JSON.parse(stdout) as {
    readonly artifacts: readonly { readonly name: string; readonly path?: string }[];
  };
  return new Map(artifacts.flatMap(({ name, path }) => (path === undefined ? [] : [[name, path] as const])));
}

/**
 * Installs on machines what a user installs before kubeadm: runtime, programs, images, the kubelet's unit and a load
 * balancer on each machine. Nothing comes from kubewright. The files of lab machines are on this host, so large ones
 * are copied there. One machine imports the images, and the others get a copy of its runtime's directory.
 * A virtual machine imports its own.
 */
export async function installMachines(
  machines: readonly Machine[],
  artifacts: CachedArtifacts,
  how: Installation = WITH_BALANCER,
): Promise<void> {
  const [first, ...others] = machines.filter(({ isVirtual }) => !isVirtual);
  if (first === undefined) return;
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const importers = machines.filter((machine) => !others.includes(machine));
  await Promise.all([
    ...importers.map((machine) => importImages(machine, artifacts, controlPlanes, how)),
    ...others.map((machine) => prepare(machine, artifacts, controlPlanes, how)),
  ]);
  await Promise.all(others.map((machine) => copyInto(join(runtimeOf(machine), '..'), [runtimeOf(first)])));
  await Promise.all(
    machines.map((machine) =>
      read(machine, `systemctl enable -q --now containerd${how.hasBalancer ? ' haproxy' : ''}`),
    ),
  );
}

/** Installs programs and files, and starts nothing. */
async function prepare(
  machine: Machine,
  artifacts: CachedArtifacts,
  controlPlanes: readonly Machine[],
  how: Installation,
): Promise<void> {
  const programs = [
    ...(how.hasPackagedRuntime ? [] : RUNTIME),
    ...PROGRAMS,
    ...(machine.role === 'control-plane' ? how.ofControlPlanes : []),
  ];
  await copyTo(
    machine,
    how.programFolder,
    programs.map((name) => pathOf(artifacts, name)),
  );
  await copyTo(
    machine,
    'opt/cni/bin',
    CNI_PLUGINS.map((name) => pathOf(artifacts, name)),
  );
  const files = how
    .files(machine, controlPlanes, how.pauseImage ?? testedRelease().images.pause)
    .map(({ path, text }) => `mkdir -p "$(dirname ${quote(path)})"\nprintf %s ${quote(text)} > ${quote(path)}`);
  const units = ['systemctl daemon-reload', 'sysctl -q --system 2> /dev/null || true', 'systemctl enable -q kubelet'];
  await read(
    machine,
    [
      'set -e',
      ...files,
      ...(how.hasBalancer ? [`echo '127.0.0.1 ${STABLE_ENDPOINT.host}' >> /etc/hosts`] : []),
      ...units,
    ].join('\n'),
  );
}

/** Imports the images on one machine, and stops its runtime. */
async function importImages(
  machine: Machine,
  artifacts: CachedArtifacts,
  controlPlanes: readonly Machine[],
  how: Installation,
): Promise<void> {
  await prepare(machine, artifacts, controlPlanes, how);
  const isOnlyWorker = machine.isVirtual && machine.role === 'worker';
  const archives = [...(isOnlyWorker ? [] : ['images-control-plane']), 'images-node'].map((name) =>
    pathOf(artifacts, name),
  );
  await copyTo(machine, IMPORTED_FROM, archives);
  const imports = archives.map(
    (path) =>
      'ctr -n k8s.io images import ' +
      `${how.hasPackagedRuntime ? '' : '--local '}/${IMPORTED_FROM}/${basename(path)} > /dev/null`,
  );
  await read(
    machine,
    ['set -e', 'systemctl start containerd', ...imports, `rm -r /${IMPORTED_FROM}`, 'systemctl stop containerd'].join(
      '\n',
    ),
    { deadlineMs: 300_000 },
  );
}

function pathOf(artifacts: CachedArtifacts, name: string): string {
  const path = artifacts.get(name);
  if (path === undefined) throw new Error(`the artifact cache has no ${name}`);
  return path;
}

export const rootOf = ({ lab, name }: Machine): string => machinePaths(lab, name).root;
const runtimeOf = ({ lab, name }: Machine): string => join(machinePaths(lab, name).data, 'containerd');

/** `folder` is below the root of the machine. */
export async function copyTo(machine: Machine, folder: string, paths: readonly string[]): Promise<void> {
  if (!machine.isVirtual) return copyInto(join(rootOf(machine), folder), paths);
  const pack = command('tar', '-c', ...paths.flatMap((path) => ['-C', dirname(path), basename(path)]));
  const unpack = command('ssh', ...sshArguments(machine, [`mkdir -p /${folder} && tar -x -C /${folder}`]));
  await runProgram('sh', ['-c', `${pack} | ${unpack}`], { deadlineMs: 20 * 60_000 });
}

async function copyInto(directory: string, paths: readonly string[]): Promise<void> {
  await mkdir(directory, { recursive: true });
  await runProgram('cp', ['-a', '--reflink=auto', ...paths, directory]);
}
