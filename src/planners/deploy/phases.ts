import type { Deployment } from './deployment.ts';
import type { Reached } from './milestones.ts';
import { clearEtcd, disarmEtcd } from './phases/clear-etcd.ts';
import { create, finishFounding, prepare } from './phases/create.ts';
import { endDnsCache, startDnsCache } from './phases/dns-cache.ts';
import { finishNodes } from './phases/finish-nodes.ts';
import { finishRollouts } from './phases/finish-rollouts.ts';
import { closeFirewalls, openFirewalls } from './phases/firewalls.ts';
import { holdAddress } from './phases/hold-address.ts';
import { installAddons, installBuiltIns, installNetworkAddons } from './phases/install-addons.ts';
import { join } from './phases/join.ts';
import { runKubeVip } from './phases/kube-vip.ts';
import { patchEtcd } from './phases/patch-etcd.ts';
import { recordAuthors } from './phases/record-authors.ts';
import { settleDefaults, tryDefaults } from './phases/record-defaults.ts';
import { announceMoves, rejoin } from './phases/rejoin.ts';
import { remove, removeDead } from './phases/remove.ts';
import { renewKubelets } from './phases/renew-kubelets.ts';
import { proveCreators, serveApi } from './phases/serve-api.ts';
import {
  changeSettings,
  encryptSecrets,
  narrowKubeletFilters,
  switchKubeProxy,
  widenKubeletFilters,
} from './phases/settings.ts';
import { settle } from './phases/settle.ts';
import { upgrade } from './phases/upgrade.ts';
import { connectHeld } from './phases/connect-held.ts';

/**
 * Runs phases in order. Each gets what the earlier ones have reached, so a phase that comes too early does not compile.
 */
class Phases<Before extends object> {
  readonly #deployment: Deployment;
  readonly reached: Before;

  constructor(deployment: Deployment, reached: Before) {
    this.#deployment = deployment;
    this.reached = reached;
  }

  next<Added extends object>(phase: (deployment: Deployment, reached: Before) => Added): Phases<Before & Added> {
    return new Phases(this.#deployment, { ...this.reached, ...phase(this.#deployment, this.reached) });
  }
}

/** Drafts all steps of a deployment. Steps of different phases run at the same time unless one needs the other. */
export function planPhases(deployment: Deployment): Reached<'unstarted'> {
  if (deployment.founding !== undefined) return finishFounding(deployment, deployment.founding);
  const machines = new Phases(deployment, {})
    .next(clearEtcd)
    .next(removeDead)
    .next(openFirewalls)
    .next(widenKubeletFilters)
    .next(prepare);
  // A cluster that cannot be observed may still exist, so nothing more is known.
  if (!deployment.isRunning && deployment.creators.length === 0) return machines.reached;
  return machines
    .next(create)
    .next(serveApi)
    .next(disarmEtcd)
    .next(tryDefaults)
    .next(renewKubelets)
    .next(connectHeld)
    .next(installBuiltIns)
    .next(proveCreators)
    .next(installNetworkAddons)
    .next(startDnsCache)
    .next(changeSettings)
    .next(switchKubeProxy)
    .next(announceMoves)
    .next(upgrade)
    .next(patchEtcd)
    .next(join)
    .next(rejoin)
    .next(finishNodes)
    .next(holdAddress)
    .next(runKubeVip)
    .next(remove)
    .next(encryptSecrets)
    .next(settle)
    .next(finishRollouts)
    .next(installAddons)
    .next(recordAuthors)
    .next(endDnsCache)
    .next(narrowKubeletFilters)
    .next(closeFirewalls)
    .next(settleDefaults).reached;
}
