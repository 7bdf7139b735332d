import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { systemOn, type NodeSystem } from '../../model/node-system.ts';
import { isSysctlPattern } from '../../model/sysctl-patterns.ts';
import { complainOf, type Complaint } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const kernelSettingUnfit = definePreflightRule({
  code: 'kernel-setting-unfit',
  severity: 'error',
  grades: "it is a notice for settings that a container leaves out: the kernel and its modules are the host's",
  title: 'the kernel has no such setting',
  why: 'the step that prepares the machine would fail',
  fix: 'correct the name under os.sysctls, or add the module that has the setting to os.modules',
  judge: ({ nodes, snapshot }) =>
    nodes.flatMap(({ name, system }) => {
      const host = hostOfNode(snapshot, name);
      return system === undefined || host.state !== 'known' ? [] : judgeSystem(name, system, host.value);
    }),
});

/** Settings of the modules that kubewright loads on every node. */
const OF_OWN_MODULES = /^net\.(bridge|netfilter)\.|^net\.nf_conntrack_max$/;

function judgeSystem(node: string, system: NodeSystem, { platform, sysctls }: HostFacts): readonly Complaint[] {
  const own = systemOn(system, platform);
  const leftOut = [
    ...system.modules.filter((name) => !own.modules.includes(name)),
    ...Object.keys(system.sysctls).filter((name) => !Object.hasOwn(own.sysctls, name)),
  ];
  const isLoaded = (...names: readonly string[]): boolean =>
    names.every((name) => platform.kernelModules.includes(name));
  const mayCome = (name: string): boolean =>
    isSysctlPattern(name) ||
    !isLoaded(...own.modules) ||
    (OF_OWN_MODULES.test(name) && !isLoaded('br_netfilter', 'nf_conntrack'));
  const missing = Object.keys(own.sysctls).filter(
    (name) => Object.hasOwn(sysctls, name) && sysctls[name] === undefined && !mayCome(name),
  );
  const ofHost = {
    node,
    severity: 'notice',
    title: 'a container cannot change the kernel of its host',
    fix: 'set them on the host',
  } as const;
  return [
    ...complainOf(missing, { node }),
    ...complainOf(leftOut.length === 0 ? [] : [`kubewright leaves out ${leftOut.join(', ')}`], ofHost),
  ];
}
