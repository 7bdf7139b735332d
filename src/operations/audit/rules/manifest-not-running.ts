import { manifestSettings, type MachineComponent } from '../../../facts/machine/components.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../facts/machine/programs.ts';
import { complainOf } from '../../../rules/rule.ts';
import { foreignInManifest } from './advertise-address-foreign.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { samePodManifests } from './evidence/same-pod-manifests.ts';

/** The running process counts. The manifest shows what will run after the next restart. */
export const manifestNotRunning = defineAuditRule({
  code: 'manifest-not-running',
  severity: 'warning',
  title: 'a process does not match its manifest',
  why:
    'the kubelet has not applied the manifest, or could not. ' +
    'After the next restart of the machine, the component starts with other flags, or not at all',
  fix:
    'read the log of the kubelet: journalctl -u kubelet. ' +
    'If the manifest is right, move it out of its directory and back, so that the kubelet applies it again',
  grades: 'an error if the component does not run at all',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      CONTROL_PLANE_PROGRAM_NAMES.flatMap((name) => {
        const component = componentOn(machine, name);
        if (component?.manifest === undefined) return [];
        if (component.process === undefined)
          return complainOf([`${component.manifest.path} exists, but no ${name} runs`], {
            node: machine.name,
            severity: 'error',
            title: 'a component of the control plane does not run',
          });
        // The rule `manifest-twice` names the cause.
        if (samePodManifests(machine.facts.manifests).has(component.manifest.name)) return [];
        // Another rule reports that address.
        const told = name === 'kube-apiserver' ? foreignInManifest(machine)?.where : undefined;
        return complainOf(differences(component, told), { node: machine.name });
      }),
    ),
});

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
