import type { Severity } from '../../../rules/finding.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../facts/machine/programs.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn } from './evidence/machine.ts';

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
  why:
    'the API allows, logs or encrypts different things, depending on the API server that answers. ' +
    'With different encryption keys, an API server cannot read objects that another one wrote',
  fix:
    'if kubewright rotate encryption-key was interrupted, run it again. ' +
    'Otherwise compare the reported files, and put the right one on every control plane',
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
