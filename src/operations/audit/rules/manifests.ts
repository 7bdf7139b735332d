import { manifestSettings, type MachineComponent } from '../../../facts/machine/components.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { CONTROL_PLANE_PROGRAM_NAMES, type ComponentName } from '../../../facts/machine/programs.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import type { Severity } from '../../../rules/finding.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { foreignInManifest } from './api-addresses.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { applyFirst, isManaged, RESTORES_FLAGS } from './evidence/apply-first.ts';
import { bindFaultOf } from './evidence/bind-address-faults.ts';
import { lastErrorLines } from './evidence/last-error.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { samePodManifests } from './evidence/same-pod-manifests.ts';

export const manifestBroken = defineAuditRule({
  code: 'manifest-broken',
  severity: 'error',
  title: 'a file in the static pod directory is not a pod',
  why: 'the kubelet cannot read it. Its pod does not run, or stops at the next restart of the kubelet. A copy that an editor left may start an old pod instead of the right one',
  fix: 'correct the file, or move it out of the directory',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        facts.manifests.flatMap((manifest) =>
          manifest.type === 'broken' ? [`${manifest.path}: ${manifest.why}`] : [],
        ),
        { node: name },
      ),
    ),
});

export const manifestTwice = defineAuditRule({
  code: 'manifest-twice',
  severity: 'error',
  title: 'two files describe one static pod',
  why: 'the kubelet reads every file in the directory whose name does not start with a dot, and runs only one of the two. Changes and upgrades of the other have no lasting effect',
  fix: 'move the copy out of the directory',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        [...samePodManifests(facts.manifests)].map(([pod, paths]) => `${paths.join(' and ')} describe the pod ${pod}`),
        { node: name },
      ),
    ),
});

const READ_KUBELET_LOG =
  'read the log of the kubelet: journalctl -u kubelet. If the manifest is right, move it out of its directory and back, so that the kubelet applies it again';

/** The running process counts. The manifest shows what will run after the next restart. */
export const manifestNotRunning = defineAuditRule({
  code: 'manifest-not-running',
  severity: 'warning',
  title: 'a process does not match its manifest',
  why: 'the manifest has a fault, or the kubelet has not applied it. The component fails now, or starts with other flags or not at all after the next restart of the machine',
  fix: READ_KUBELET_LOG,
  grades: 'an error if the component does not run at all, or if its probes cannot reach it',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      CONTROL_PLANE_PROGRAM_NAMES.flatMap((name) => {
        const component = componentOn(machine, name);
        return component === undefined ? [] : judge(view, machine, component);
      }),
    ),
});

function judge(view: AuditView, machine: Machine, component: MachineComponent): readonly Complaint[] {
  const { name, manifest, process } = component;
  if (manifest === undefined) return [];
  // The rule `manifest-twice` names the cause.
  if (process !== undefined && samePodManifests(machine.facts?.manifests ?? []).has(manifest.name)) return [];
  const evidence =
    process === undefined
      ? [`${manifest.path} exists, but no ${name} runs`, ...lastErrorLines(view, machine.name, name)]
      : differencesFromProcess(component, toldOn(machine, component));
  const fault = bindFaultOf(view, machine, component);
  const common = { node: machine.name, fix: applyFirst(view, RESTORES_FLAGS, fault?.byHand ?? READ_KUBELET_LOG) };
  if (fault === undefined && process !== undefined) return complainOf(evidence, common);
  const title = fault?.title ?? 'a component of the control plane does not run';
  return complainOf([...evidence, ...(fault?.evidence ?? [])], { ...common, severity: 'error', title });
}

/** Another rule reports a foreign advertise address. */
function toldOn(machine: Machine, { name }: MachineComponent): string | undefined {
  return name === 'kube-apiserver' ? foreignInManifest(machine)?.where : undefined;
}

/** `told`: the line of the manifest that another rule reports. */
function differencesFromProcess(
  { name, process, manifest }: MachineComponent,
  told: string | undefined,
): readonly string[] {
  const running = flagPairs(process?.args ?? []);
  const written = manifestSettings(manifest);
  const missing = written.filter(
    (setting) => !running.some(([flag, value]) => flag === setting.name && value === setting.value),
  );
  const extra = running.filter(
    ([flag, value]) => !written.some((setting) => setting.name === flag && setting.value === value),
  );
  return [
    ...missing
      .filter(({ where }) => where !== told)
      .map(
        (setting) =>
          `${setting.where}: --${setting.name}=${setting.value}; ${name} runs with ${shownOf(running, setting.name)}`,
      ),
    ...extra
      .filter(([flag]) => !missing.some((setting) => setting.name === flag))
      .map(
        ([flag, value]) =>
          `${name}, process ${process?.pid ?? ''}: --${flag}=${value}, which ${manifest?.path ?? ''} does not have`,
      ),
  ];
}

function shownOf(running: readonly (readonly [string, string])[], flag: string): string {
  const values = running.filter(([name]) => name === flag).map(([, value]) => value);
  return values.length === 0 ? `no --${flag}` : `--${flag}=${values.join(',')}`;
}

type StaticComponent = Exclude<ComponentName, 'kubelet' | 'kube-proxy'>;
const COMPONENTS: readonly StaticComponent[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'];

/** Flags that other rules judge. */
const TOLD_ELSEWHERE: ReadonlySet<string> = new Set(['etcd-servers', 'initial-cluster', 'initial-cluster-state']);

const CHOOSE_VALUE =
  'decide which value is right. Write it into extraArgs of the ConfigMap kube-system/kubeadm-config and into the manifests that lack it';

/** `apply` would undo manual edits. */
const IN_THE_FILE = `run kubewright apply, which ${RESTORES_FLAGS}. To keep a value, write it into that file first. If the file gives the nodes different values, make them equal there`;

export const manifestsDiffer = defineAuditRule({
  code: 'manifests-differ',
  severity: 'warning',
  title: 'control planes run one component with different flags',
  why: 'the cluster behaves differently, depending on the control plane that answers or leads. Faults come and go with the leader, and an upgrade overwrites manual changes',
  fix: CHOOSE_VALUE,
  judge: (view) => {
    const fix = isManaged(view) ? IN_THE_FILE : CHOOSE_VALUE;
    return COMPONENTS.flatMap((component) => complainOf(differencesBetweenNodes(view, component), { fix }));
  },
});

function differencesBetweenNodes(view: AuditView, component: StaticComponent): readonly string[] {
  const machines = view.controlPlanes.flatMap((machine) => {
    const found = componentOn(machine, component);
    return found === undefined ? [] : [{ machine, found }];
  });
  const flags = new Set(machines.flatMap(({ found }) => found.settings.map(({ name }) => name)));
  return [...flags].sort().flatMap((flag) => {
    if (TOLD_ELSEWHERE.has(flag) || classifyFlag(component, flag).scope === 'node') return [];
    const values = machines.map(({ machine, found }) => {
      const given = found.settings.filter(({ name }) => name === flag).map(({ value }) => value);
      return {
        machine: machine.name,
        shown: given.length === 0 ? 'not set' : given.join(' and '),
        plain: given.map((value) => withoutOwn(value, [machine.name, ...machine.addresses])).join('\n'),
      };
    });
    const isOne = (of: (value: (typeof values)[number]) => string): boolean => new Set(values.map(of)).size < 2;
    return isOne(({ shown }) => shown) || isOne(({ plain }) => plain)
      ? []
      : [`${component} --${flag}: ${values.map(({ machine, shown }) => `${machine} ${shown}`).join(', ')}`];
  });
}

/** A machine's own name and addresses in a value may differ. */
function withoutOwn(value: string, own: readonly string[]): string {
  return own.filter((word) => word !== '').reduce((text, word) => text.replaceAll(word, '<own>'), value);
}

const BREAKS: ReadonlySet<string> = new Set(['encryption-provider-config']);

interface FileOfFlag {
  readonly flag: string;
  readonly component: string;
  readonly machine: string;
  readonly path: string;
  readonly sha256: string;
}

/** Judges files that every control plane must have and that a flag names. */
export const controlPlaneFilesDiffer = defineAuditRule({
  code: 'control-plane-files-differ',
  severity: 'warning',
  title: 'a file that must be the same on all control planes differs',
  why: 'the API allows, logs or encrypts different things, depending on the API server that answers. With different encryption keys, an API server cannot read objects that another one wrote',
  fix: 'if kubewright rotate encryption-key was interrupted, run it again. Otherwise compare the reported files, and put the right one on every control plane',
  grades: 'an error for encryption keys',
  judge: (view) => {
    const files = filesOf(view);
    return [...new Set(files.map(({ component, flag }) => `${component} --${flag}`))].flatMap((name) => {
      const of = files.filter(({ component, flag }) => `${component} --${flag}` === name);
      if (new Set(of.map(({ sha256 }) => sha256)).size < 2) return [];
      const severity: Severity = BREAKS.has(of[0]?.flag ?? '') ? 'error' : 'warning';
      return [
        {
          severity,
          evidence: of.map(
            ({ machine, path, sha256 }) => `${machine}: ${name}=${path} has sha256 ${sha256.slice(0, 16)}`,
          ),
        },
      ];
    });
  },
});

function filesOf({ controlPlanes }: AuditView): readonly FileOfFlag[] {
  return controlPlanes.flatMap((machine) =>
    CONTROL_PLANE_PROGRAM_NAMES.flatMap((component) =>
      (componentOn(machine, component)?.settings ?? []).flatMap(({ name: flag, value: path }) => {
        const file = machine.facts?.files[path];
        const isShared = classifyFlag(component, flag).names === 'file';
        return isShared && file?.type === 'file' && file.sha256 !== undefined
          ? [{ flag, component, machine: machine.name, path, sha256: file.sha256 }]
          : [];
      }),
    ),
  );
}
