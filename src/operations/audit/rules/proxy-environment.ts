import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { KUBE_PROXY_WORKLOAD } from '../../../facts/shared-names.ts';

/** kubeadm copies the proxy variables of the shell that it runs in (kubeadm, util/env.go). */
export const proxyEnvironment = defineAuditRule({
  code: 'proxy-environment',
  severity: 'warning',
  title: "components of the cluster have the proxy variables of someone's shell",
  why:
    'kube-proxy and the control plane send traffic inside the cluster through that proxy, and fail if it fails. ' +
    'They do not reach nodes and services that were missing in NO_PROXY at that time',
  fix:
    'remove the variables from the DaemonSet kube-system/kube-proxy and from the reported manifests. ' +
    'From now on, run kubeadm with an empty environment (env -i)',
  isRepaired: true,
  judge: (view) => {
    const workloads = Object.entries(view.cluster?.workloads ?? {}).filter(
      ([name, { environment }]) => name === KUBE_PROXY_WORKLOAD && environment.length > 0,
    );
    const manifests = seenMachines(view).flatMap(({ name, facts }) =>
      facts.manifests.flatMap((manifest) =>
        manifest.type === 'pod' && manifest.environment.length > 0
          ? [{ node: name, path: manifest.path, environment: manifest.environment }]
          : [],
      ),
    );
    const evidence = [
      ...workloads.flatMap(([name, { environment }]) =>
        environment.map((variable) => `${name}: ${variable.name}=${variable.value}`),
      ),
      ...manifests.flatMap(({ node, path, environment }) =>
        environment.map(({ name, value, line }) => `${node}: ${path}:${line}: ${name}=${value}`),
      ),
    ];
    const variables = [
      ...new Set(
        [
          ...workloads.flatMap(([, { environment }]) => environment),
          ...manifests.flatMap(({ environment }) => environment),
        ].map(({ name }) => name),
      ),
    ].sort();
    return complainOf(evidence, {
      repair: {
        kind: 'drop-environment',
        workloads: workloads.map(([name]) => name),
        manifests: manifests.map(({ node, path }) => ({ node, path })),
        variables,
      },
    });
  },
});
