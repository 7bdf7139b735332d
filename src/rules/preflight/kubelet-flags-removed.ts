import { componentOf } from '../../facts/machine/components.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const kubeletFlagsRemoved = definePreflightRule({
  code: 'kubelet-flags-removed',
  severity: 'error',
  title: 'the node has kubelet flags that the new release does not know',
  why: 'the new kubelet would not start',
  fix: 'remove the flags, usually from KUBELET_EXTRA_ARGS in /etc/default/kubelet or /etc/sysconfig/kubelet, and restart the kubelet',
  judge: ({ upgrade, kubeletFlags, snapshot }) =>
    Object.keys(upgrade?.facts ?? {}).flatMap((node) => {
      const host = hostOfNode(snapshot, node);
      const kubelet = host.state === 'known' ? componentOf(host.value, 'kubelet') : undefined;
      const flags = (kubelet?.settings ?? []).map(({ name }) => name);
      const evidence = [...new Set(flags)].filter((flag) => !kubeletFlags.includes(flag)).map((flag) => `kubelet --${flag}`);
      return evidence.length === 0 ? [] : [{ node, evidence }];
    }),
});
