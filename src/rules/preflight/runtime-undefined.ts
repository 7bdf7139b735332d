import { DROP_INS_DIR, foreignDropIns, runtimeFile, type RuntimeFile } from '../../facts/machine/runtime-config.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { complainOf, type Complaint } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';

/** As kubewright writes it into its drop-in. */
const DEFAULT_RUNTIME = /^default_runtime_name = "(.+)"$/m;

/** Only a warning, because a package or a pod may bring or replace a drop-in later. */
export const runtimeUndefined = definePreflightRule({
  code: 'runtime-undefined',
  severity: 'warning',
  grades: 'another cgroup driver is a notice',
  title: 'the default runtime of containerd is not defined, or a drop-in breaks it',
  why: 'after its next start, containerd does not serve the kubelet as it should. A run may stop at this node',
  fix:
    'correct containerd.defaultRuntime in the cluster file, or write the runtime under containerd.runtimes. ' +
    `Correct or remove a reported file in ${DROP_INS_DIR}`,
  judge: ({ nodes, snapshot }) =>
    nodes.flatMap(({ name: node, system }) => {
      const host = hostOfNode(snapshot, node);
      if (host.state !== 'known') return [];
      const dropIns = foreignDropIns(host.value);
      const complaints = [...judgeDefault(system?.containerdConfig ?? '', dropIns), ...judgeDropIns(dropIns)];
      return complaints.map((complaint) => ({ ...complaint, node }));
    }),
});

function judgeDefault(config: string, dropIns: readonly RuntimeFile[]): readonly Complaint[] {
  const wanted = DEFAULT_RUNTIME.exec(config)?.[1] ?? 'runc';
  const files = [runtimeFile('', config.split('\n')), ...dropIns];
  if (wanted === 'runc' || files.some(({ runtimes }) => runtimes.includes(wanted))) return [];
  return complainOf([`the default runtime ${wanted} is neither in the cluster file nor in ${DROP_INS_DIR}`], {
    title: 'the default runtime of containerd is not defined',
    fix: 'correct containerd.defaultRuntime in the cluster file, or write the runtime under containerd.runtimes',
  });
}

/** containerd does not start if it cannot parse a drop-in. For each key, the last file that sets it counts. */
function judgeDropIns(dropIns: readonly RuntimeFile[]): readonly Complaint[] {
  const invalid = dropIns.flatMap(({ path, invalidLine }) =>
    invalidLine === undefined ? [] : [`line ${invalidLine} of ${path} is not valid TOML, so containerd cannot start`],
  );
  const last = dropIns.findLast(({ hasSystemdCgroup }) => hasSystemdCgroup !== undefined);
  const driver =
    last?.hasSystemdCgroup === false
      ? [`${last.path} sets SystemdCgroup = false for runc, but kubewright configures the cgroup driver systemd`]
      : [];
  const fix = 'correct or remove the file, and check the result with containerd config dump';
  return [
    ...complainOf(invalid, { title: 'a drop-in breaks the configuration of containerd', fix }),
    // The kubelet asks containerd for the driver, so such a node can work.
    ...complainOf(driver, { severity: 'notice', title: 'a drop-in changes the cgroup driver of containerd', fix }),
  ];
}
