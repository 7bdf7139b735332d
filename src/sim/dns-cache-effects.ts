import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_WORKLOAD } from '../model/dns-cache.ts';
import { COREDNS_WORKLOAD } from '../parts/addons/coredns/coredns-objects.ts';
import { ScriptFailed, type Effect } from './work.ts';

export const dnsCacheEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'dns-cache-answers': (_action, { world, machine }) => {
    const workloads = world.cluster?.workloads ?? {};
    if (!(DNS_CACHE_WORKLOAD in workloads && COREDNS_WORKLOAD in workloads && world.isReady(machine.name)))
      throw new ScriptFailed('timed out waiting for: the DNS cache');
  },
  'dns-cache-unused': (_action, { machine }) => {
    if (machine.text(KUBELET_CONFIG).includes(DNS_CACHE_ADDRESS) || machine.facts.dnsCacheUsers !== undefined)
      throw new ScriptFailed('timed out waiting for: the last pod that uses the DNS cache');
  },
};
