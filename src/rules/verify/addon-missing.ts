import { KUBEADM_ADDONS, missingParts } from '../../facts/kubeadm-addons.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** CoreDNS and kube-proxy exist. Each may be missing if the user owns it. */
export const addonMissing: VerifyRule = defineRule({
  code: 'addon-missing',
  severity: 'error',
  title: 'CoreDNS or kube-proxy is missing',
  why:
    'without CoreDNS, pods do not find each other by name. ' +
    'Without kube-proxy, services do not work on new nodes and for new pods',
  fix: 'run kubewright apply, which creates it again',
  command: 'kubewright apply',
  judge: ({ snapshot, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'CoreDNS and kube-proxy' }, (cluster) => [
      ...complainOf(
        (parts.workloads.some(({ name }) => name === KUBEADM_ADDONS.coredns.workload)
          ? missingParts(cluster, 'coredns')
          : []
        ).map((name) => `${name} is absent`),
        { title: 'CoreDNS is missing' },
      ),
      ...(parts.workloads.every(({ name }) => name !== KUBEADM_ADDONS['kube-proxy'].workload)
        ? []
        : complainOf(
            missingParts(cluster, 'kube-proxy').map((name) => `${name} is absent`),
            { title: 'kube-proxy is missing' },
          )),
    ]),
});
