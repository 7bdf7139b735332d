import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';

export const joinInsecure = defineAuditRule({
  code: 'join-insecure',
  severity: 'warning',
  title: 'a machine does not verify the API server',
  why:
    'an attacker who pretends to be the API server gets the credentials of the node or the administrator, ' +
    'and can run any pod there',
  fix:
    "join with the hash of the cluster's CA (--discovery-token-ca-cert-hash), " +
    'and put certificate-authority-data into the kubeconfig in place of insecure-skip-tls-verify',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        [
          ...facts.joinFiles.flatMap(({ path, skipsVerification }) =>
            skipsVerification === undefined
              ? []
              : [`${path}:${skipsVerification.line}: unsafeSkipCAVerification is true`],
          ),
          ...Object.entries(facts.kubeconfigs).flatMap(([path, { skipsVerification }]) =>
            skipsVerification ? [`${path}: insecure-skip-tls-verify is true`] : [],
          ),
        ],
        { node: name },
      ),
    ),
});
