import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const workloadRestartDue = defineAuditRule({
  code: 'workload-restart-due',
  severity: 'warning',
  title: 'a workload may still use an old configuration',
  why:
    'a repair changed a ConfigMap, but ended before it restarted the pods that read it. ' +
    'They still use the old content',
  fix: 'restart it with kubectl rollout restart, then remove the annotation kubewright.dev/restart-due',
  isRepaired: true,
  judge: ({ cluster }) =>
    Object.entries(cluster?.workloads ?? {}).flatMap(([workload, { restartDue }]) =>
      restartDue === undefined
        ? []
        : complainOf([`${workload}: it has the annotation kubewright.dev/restart-due`], {
            repair: { kind: 'restart-workload', workload, digest: restartDue },
          }),
    ),
});
