import { defineAuditRule } from './audit-rule.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBE_PROXY, KUBE_PROXY_WORKLOAD } from '../../../facts/shared-names.ts';

const OWN_NAME = '--hostname-override=$(NODE_NAME)';

/** Usually a warning: kubeadm's DaemonSet gives each kube-proxy its own name by a flag, which takes precedence. */
export const hostnameOverrideShared = defineAuditRule({
  code: 'hostname-override-shared',
  severity: 'warning',
  title: 'the shared kube-proxy configuration contains the name of one node',
  why:
    'a kube-proxy with the name of another node sends traffic for local endpoints to the wrong place and reports ' +
    "the health of that node. A flag in kubeadm's DaemonSet hides this, until someone changes the DaemonSet",
  fix: 'set hostnameOverride to an empty text in config.conf of the ConfigMap kube-system/kube-proxy',
  isRepaired: true,
  grades: 'an error if the DaemonSet does not give each kube-proxy its own name',
  judge: (view) => {
    const override = sharedValueAt(view, KUBE_PROXY, 'hostnameOverride');
    if (override === undefined || override.value === '') return [];
    const daemonSet = view.cluster?.workloads[KUBE_PROXY_WORKLOAD];
    const isHidden = daemonSet?.args.includes(OWN_NAME) === true;
    return [
      {
        severity: isHidden ? 'warning' : 'error',
        evidence: [
          `${override.where} is ${override.value}`,
          isHidden
            ? `DaemonSet kube-proxy passes ${OWN_NAME}, which takes precedence`
            : `DaemonSet kube-proxy passes no ${OWN_NAME}`,
        ],
        repair: { kind: 'shared-value', shared: [override.place], to: '' },
      },
    ];
  },
});
