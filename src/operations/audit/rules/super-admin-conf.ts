import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { superAdminFiles, superAdminMounts } from './evidence/super-admin-files.ts';

/** `kubeadm init` leaves it only on the node where it ran. */
export const superAdminConf = defineAuditRule({
  code: 'super-admin-conf',
  severity: 'warning',
  title: 'super-admin.conf is on a machine',
  why:
    'its key bypasses all authorisation, and nobody can revoke it without replacing the CA. ' +
    'It also makes one control plane differ from the others',
  fix: 'delete the file. If you ever need it, kubeadm init phase kubeconfig super-admin creates it again',
  isRepaired: true,
  judge: (view) => {
    const files = seenMachines(view).flatMap((machine) =>
      superAdminMounts(machine).length > 0
        ? []
        : superAdminFiles(machine).map((path) => ({ node: machine.name, path })),
    );
    const [first, ...others] = files;
    return complainOf(
      files.map(({ node, path }) => `${node}: ${path} exists`),
      {
        ...(first !== undefined && others.length === 0 && { node: first.node }),
        repair: { kind: 'remove-files', files },
      },
    );
  },
});
