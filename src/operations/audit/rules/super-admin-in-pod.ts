import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { superAdminMounts } from './evidence/super-admin-files.ts';

/** Guides for virtual IP addresses from a static pod recommend this. */
export const superAdminInPod = defineAuditRule({
  code: 'super-admin-in-pod',
  severity: 'warning',
  title: 'a static pod uses super-admin.conf',
  why:
    'an attacker in that pod can do everything in the cluster, without any authorisation check. ' +
    'On control planes without the file, the pod does not start',
  fix:
    'give the pod a kubeconfig with the rights that it needs, ' +
    'at a path that every control plane has, and delete super-admin.conf',
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf(
        superAdminMounts(machine).map((where) => `${where} mounts super-admin.conf`),
        { node: machine.name },
      ),
    ),
});
