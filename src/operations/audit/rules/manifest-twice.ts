import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { samePodManifests } from './evidence/same-pod-manifests.ts';

export const manifestTwice = defineAuditRule({
  code: 'manifest-twice',
  severity: 'error',
  title: 'two files describe one static pod',
  why:
    'the kubelet reads every file in the directory whose name does not start with a dot, ' +
    'and runs only one of the two. Changes and upgrades of the other have no lasting effect',
  fix: 'move the copy out of the directory',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        [...samePodManifests(facts.manifests)].map(([pod, paths]) => `${paths.join(' and ')} describe the pod ${pod}`),
        { node: name },
      ),
    ),
});
