import { DAMAGE_TEXTS } from '../../../rules/damage/damage-findings.ts';
import { missingLeaders } from '../../../rules/damage/shared-damage.ts';
import { ignoredPolicies } from '../../../rules/evidence/ignored-policies.ts';
import { POLICIES_NOT_ENFORCED, apiUnservedTexts } from '../../../rules/evidence/shared-texts.ts';
import { complainOf, judgeSeen, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-view.ts';

export const noLeader = defineAuditRule({
  code: 'no-leader',
  severity: 'error',
  ...DAMAGE_TEXTS['no-leader'],
  fix: 'read the log of the component on a control plane, and remove what keeps it from renewing its lease',
  judge: ({ inspections, leasesVia = '' }) => {
    const fact = inspections?.[leasesVia];
    if (fact === undefined) return [];
    return judgeSeen(fact, { what: 'the leaders of the controller manager and the scheduler' }, (inspection) =>
      missingLeaders({ inspections: new Map([[leasesVia, inspection]]) }).map(({ title, evidence, fix }) => ({
        title,
        evidence,
        fix: fix.text,
      })),
    );
  },
});

/** See gatekeeper 725: the service was removed, but its webhook configuration remained. */
export const webhookUnserved = defineAuditRule({
  code: 'webhook-unserved',
  severity: 'error',
  title: 'a webhook that must approve new pods does not answer',
  why: 'the API server rejects every request that the webhook would judge. If it judges pods, running pods stay, but a pod that ends is not replaced',
  fix: 'repair the service of the webhook. If its software was removed, delete the reported configuration with kubectl delete',
  grades: 'a warning if the webhook judges other objects than pods',
  judge: ({ cluster }) =>
    (cluster?.webhooks ?? [])
      .filter(({ isServed }) => !isServed)
      .flatMap(({ configuration, name, service, judgesPods }): readonly Complaint[] =>
        complainOf(
          [
            `${configuration}: webhook ${name} has failurePolicy Fail, and its service ${service} has no ready endpoint`,
          ],
          judgesPods ? {} : { severity: 'warning', title: 'a webhook that must approve changes does not answer' },
        ),
      ),
});

const DAY_MS = 86_400_000;
const LEAST_DAYS = 14;

export const webhookAuthorityExpired = defineAuditRule({
  code: 'webhook-authority-expired',
  severity: 'warning',
  title: 'the CA of a webhook expires within two weeks',
  why: 'from then on the API server cannot verify the webhook, and rejects every object that the webhook would judge',
  fix: 'renew the certificate of the webhook and the caBundle in its configuration, as the documentation of its software describes',
  grades: 'an error if it has expired',
  judge: ({ cluster, now }) =>
    (cluster?.webhooks ?? []).flatMap(({ configuration, name, authorityEnds }) => {
      if (authorityEnds === undefined) return [];
      const days = (Date.parse(authorityEnds) - now.getTime()) / DAY_MS;
      if (days >= LEAST_DAYS) return [];
      const evidence = [`${configuration}: the caBundle of webhook ${name} expires at ${authorityEnds}`];
      return complainOf(evidence, days < 0 ? { severity: 'error', title: 'the CA of a webhook has expired' } : {});
    }),
});

export const apiUnserved = defineAuditRule({
  ...apiUnservedTexts,
  judge: ({ cluster }) =>
    (cluster?.unservedApis ?? []).flatMap(({ name, why }) =>
      complainOf([`apiservice/${name} is not available: ${why}`]),
    ),
});

const COREDNS = /coredns|kube-dns/;

export const corednsOnOneNode = defineAuditRule({
  code: 'coredns-on-one-node',
  severity: 'warning',
  title: "the cluster's DNS depends on one machine",
  why: 'when that machine fails, no name resolves in the whole cluster for five minutes or more',
  fix: 'when two nodes are Ready, restart the reported Deployment with kubectl rollout restart. If it has only one replica, scale it to two first',
  isRepaired: true,
  grades: 'an error if no pod is ready',
  judge: ({ cluster }) => {
    if (cluster === undefined || Object.keys(cluster.nodes).length < 2) return [];
    return Object.entries(cluster.workloads).flatMap(([name, { labels, podNodes, desired, ready }]) => {
      if (
        !name.includes('/Deployment/') ||
        !(COREDNS.test(name) || labels['k8s-app'] === 'kube-dns') ||
        /autoscaler/.test(name)
      )
        return [];
      const hosts = [...new Set(podNodes)].filter((node) => node in cluster.nodes);
      if (ready === 0) return complainOf([`${name}: 0 of ${desired} pods are ready`], { severity: 'error' });
      if (hosts.length > 1) return [];
      const evidence = [
        `${name}: ${podNodes.length === 1 ? 'its one pod runs' : `all ${podNodes.length} pods run`} ` +
          `on ${hosts.join(', ') || 'no node'}`,
      ];
      // Without a second pod or a second Ready node, a restart would only interrupt DNS.
      const canSpread = desired > 1 && Object.values(cluster.nodes).filter(({ isReady }) => isReady).length > 1;
      return complainOf(evidence, canSpread ? { repair: { kind: 'restart-workload', workload: name } } : {});
    });
  },
});

const CONTROLLER = 'kube-system/DaemonSet/kube-router-netpol';
/**
 * kubewright applies and deletes it together with the controller.
 * If it exists alone, someone else deleted the controller.
 */
const COMPANION = 'kube-system/kube-router-netpol';

/** An audit has no cluster file, which could say `policy: disabled`. */
const NO_CONTROLLER = {
  severity: 'warning',
  fix: 'review kubectl get networkpolicies --all-namespaces, because they will cut traffic. Then install a policy controller. If kubewright manages the cluster, set spec.network.policy: enabled',
} as const;

export const networkPoliciesNotEnforced = defineAuditRule({
  code: 'network-policies-not-enforced',
  severity: 'error',
  grades: 'a warning if flannel runs without a policy controller, because that may be on purpose',
  title: 'network policies are not enforced on every node',
  ...POLICIES_NOT_ENFORCED,
  judge: ({ cluster }) => {
    if (cluster === undefined) return [];
    const controller = cluster.workloads[CONTROLLER];
    if (controller === undefined)
      return COMPANION in cluster.configMaps
        ? complainOf([`${CONTROLLER} is absent`])
        : ignoredPolicies({ ...cluster, workloads: cluster.daemonSets ?? {} }, NO_CONTROLLER);
    const without = Object.keys(cluster.nodes).filter((node) => !controller.podNodes.includes(node));
    if (without.length > 0) return complainOf([`${CONTROLLER} has no pod on ${without.join(', ')}`]);
    return controller.ready < controller.desired
      ? complainOf([`${CONTROLLER}: ${controller.ready} of ${controller.desired} pods are ready`])
      : [];
  },
});

export const workloadRestartDue = defineAuditRule({
  code: 'workload-restart-due',
  severity: 'warning',
  title: 'a workload may still use an old configuration',
  why: 'a repair changed a ConfigMap, but ended before it restarted the pods that read it. They still use the old content',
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
