import { componentOf } from '../../facts/machine/components.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { definePreflightRule } from './preflight-rule.ts';

/** kubeadm writes it for nodes that join with 1.34 or older, and its upgrade to 1.35 removes it (kubernetes 133778). */
const REMOVED_BY_KUBEADM = 'pod-infra-container-image';

export const kubeletFlagsRemoved = definePreflightRule({
  code: 'kubelet-flags-removed',
  severity: 'error',
  title: 'the node has kubelet flags that the new release does not know',
  why: 'the new kubelet would not start',
  fix:
    'remove the flags, usually from KUBELET_EXTRA_ARGS in /etc/default/kubelet or /etc/sysconfig/kubelet, ' +
    'and restart the kubelet',
  judge: ({ upgrade, kubeletFlags, snapshot }) =>
    Object.keys(upgrade?.facts ?? {}).flatMap((node) => {
      const host = hostOfNode(snapshot, node);
      const kubelet = host.state === 'known' ? componentOf(host.value, 'kubelet') : undefined;
      const flags = (kubelet?.settings ?? []).map(({ name }) => name);
      const evidence = [...new Set(flags)]
        .filter(
          (flag) =>
            !kubeletFlags.includes(flag) && (flag !== REMOVED_BY_KUBEADM || upgrade?.to.startsWith('1.35.') !== true),
        )
        .map((flag) => `kubelet --${flag}`);
      return evidence.length === 0 ? [] : [{ node, evidence }];
    }),
});
