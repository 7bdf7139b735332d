import type { Deployment } from './deployment.ts';
import type { Reached } from './milestones.ts';
import { announceMoves } from './phases/announce-moves.ts';
import { changeSettings } from './phases/change-settings.ts';
import { clearEtcd } from './phases/clear-etcd.ts';
import { create } from './phases/create.ts';
import { encryptSecrets } from './phases/encrypt-secrets.ts';
import { finishNodes } from './phases/finish-nodes.ts';
import { openFirewalls, closeFirewalls } from './phases/firewalls.ts';
import { installBuiltIns } from './phases/install-built-ins.ts';
import { installNetworkAddons, installAddons } from './phases/install-addons.ts';
import { join } from './phases/join.ts';
import { prepare } from './phases/prepare.ts';
import { rejoin } from './phases/rejoin.ts';
import { removeDead } from './phases/remove-dead.ts';
import { remove } from './phases/remove.ts';
import { serveApi } from './phases/serve-api.ts';
import { settle } from './phases/settle.ts';
import { switchKubeProxy } from './phases/switch-kube-proxy.ts';
import { upgrade } from './phases/upgrade.ts';
import { holdAddress } from './phases/hold-address.ts';
import { disarmEtcd } from './phases/disarm-etcd.ts';
import { recordAuthors } from './phases/record-authors.ts';
import { renewKubelets } from './phases/renew-kubelets.ts';
import { narrowKubeletFilters, widenKubeletFilters } from './phases/kubelet-filters.ts';
import { runKubeVip } from './phases/run-kube-vip.ts';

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
  const machines = new Phases(deployment, {})
    .next(clearEtcd)
    .next(removeDead)
    .next(openFirewalls)
    .next(widenKubeletFilters)
    .next(prepare);
  // A cluster that cannot be observed may still exist, so nothing more is known.
  if (!deployment.isRunning && deployment.creator === undefined) return machines.reached;
  return machines
    .next(create)
    .next(serveApi)
    .next(disarmEtcd)
    .next(renewKubelets)
    .next(installBuiltIns)
    .next(installNetworkAddons)
    .next(changeSettings)
    .next(switchKubeProxy)
    .next(announceMoves)
    .next(upgrade)
    .next(join)
    .next(rejoin)
    .next(finishNodes)
    .next(holdAddress)
    .next(runKubeVip)
    .next(remove)
    .next(encryptSecrets)
    .next(settle)
    .next(installAddons)
    .next(recordAuthors)
    .next(narrowKubeletFilters)
    .next(closeFirewalls).reached;
}
