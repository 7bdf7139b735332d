import { manifestSettings, type MachineComponent } from '../../../facts/machine/components.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../facts/machine/programs.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { foreignInManifest } from './advertise-address-foreign.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { applyFirst, RESTORES_FLAGS } from './evidence/apply-first.ts';
import { bindFaultOf } from './evidence/bind-address-faults.ts';
import { lastErrorLines } from './evidence/last-error.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { samePodManifests } from './evidence/same-pod-manifests.ts';

const BY_HAND =
  'read the log of the kubelet: journalctl -u kubelet. ' +
  'If the manifest is right, move it out of its directory and back, so that the kubelet applies it again';

/** The running process counts. The manifest shows what will run after the next restart. */
export const manifestNotRunning = defineAuditRule({
  code: 'manifest-not-running',
  severity: 'warning',
  title: 'a process does not match its manifest',
  why:
    'the manifest has a fault, or the kubelet has not applied it. ' +
    'The component fails now, or starts with other flags or not at all after the next restart of the machine',
  fix: BY_HAND,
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
      : differences(component, toldOn(machine, component));
  const fault = bindFaultOf(view, machine, component);
  const common = { node: machine.name, fix: applyFirst(view, RESTORES_FLAGS, fault?.byHand ?? BY_HAND) };
  if (fault === undefined && process !== undefined) return complainOf(evidence, common);
  const title = fault?.title ?? 'a component of the control plane does not run';
  return complainOf([...evidence, ...(fault?.evidence ?? [])], { ...common, severity: 'error', title });
}

/** Another rule reports a foreign advertise address. */
function toldOn(machine: Machine, { name }: MachineComponent): string | undefined {
  return name === 'kube-apiserver' ? foreignInManifest(machine)?.where : undefined;
}

/** `told`: the line of the manifest that another rule reports. */
function differences({ name, process, manifest }: MachineComponent, told: string | undefined): readonly string[] {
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
