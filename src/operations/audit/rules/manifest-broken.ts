import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';

export const manifestBroken = defineAuditRule({
  code: 'manifest-broken',
  severity: 'error',
  title: 'a file in the static pod directory is not a pod',
  why:
    'the kubelet cannot read it. Its pod does not run, or stops at the next restart of the kubelet. ' +
    'A copy that an editor left may start an old pod instead of the right one',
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
