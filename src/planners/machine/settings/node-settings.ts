import type { NodeSystem, DATA_DIRS } from '../../../model/node-system.ts';
import type { SettingCheck } from '../../../rules/verify/verify-input.ts';
import { entryFor } from '../../changes/changed-key.ts';
import { backup, uploadCredentials } from './backup.ts';
import { components } from './components.ts';
import { containerdConfig, dataFolders } from './containerd.ts';
import { hosts } from './hosts.ts';
import { modules, sysctls } from './kernel.ts';
import { kubeletFilter } from './kubelet-filter.ts';
import { kubelet } from './kubelet.ts';
import { labelsAndTaints } from './labels-and-taints.ts';
import { machines } from './machines.ts';
import { cniPrograms, kubeVip, workerPort } from './network.ts';
import type { Adoption, NodeSetting } from './node-setting.ts';
import { packages } from './packages.ts';
import { proxy } from './proxy.ts';
import { registrySettings } from './registries.ts';
import { renewalDays } from './renewal-days.ts';
import { trustedCAs } from './trusted-cas.ts';
import { userFiles } from './user-files.ts';

/** A new field of `NodeSystem` does not compile without its setting. Plans and findings have this order. */
export const NODE_SETTINGS: Readonly<Record<string, NodeSetting>> = {
  packages,
  modules,
  sysctls,
  containerdConfig,
  dataFolders,
  files: userFiles,
  trustedCAs,
  hosts,
  proxy,
  registries: registrySettings,
  backup,
  renewalDays,
  uploadCredentials,
  kubeVip,
  cniPrograms,
  workerPort,
  kubelet,
  kubeletFilter,
  machines,
  components,
  labelsAndTaints,
} satisfies Record<string, NodeSetting> &
  Record<Exclude<keyof NodeSystem, `${keyof typeof DATA_DIRS}DataDir`>, NodeSetting>;

export const allSettings = (): readonly NodeSetting[] => Object.values(NODE_SETTINGS);

/** For rules, which cannot import planners. */
export const settingChecks = (): readonly SettingCheck[] =>
  allSettings().flatMap(({ check }) => (check === 'drift' ? [] : check));

/** Undefined if the key is no setting of nodes. */
export function aboutKey(key: string): { readonly effect: string; readonly adoption: Adoption } | undefined {
  const table = allSettings().flatMap(({ keys, effect }) =>
    Object.entries(keys).map(([own, adoption]) => [own, { effect, adoption }] as const),
  );
  const found = entryFor(key, table);
  return found && { ...found, effect: typeof found.effect === 'string' ? found.effect : found.effect(key) };
}
