import { familyOf } from '../../catalogue/distributions.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

const USED_FOR: Readonly<Record<string, string>> = {
  overlay: 'file systems of containers',
  br_netfilter: 'services between pods of one node',
  nf_conntrack: 'services',
};

export const kernelFeatureMissing = defineMachineRule({
  code: 'kernel-feature-missing',
  severity: 'error',
  title: 'the kernel lacks features that containers need',
  why: 'containers do not start, or pods cannot reach services and other nodes, without an error message',
  fix: "install the distribution's full kernel instead of a cloud or minimal one, and reboot",
  judgeMachine: ({ host: { platform }, preflight }, { parts }) => {
    const usedFor = { ...USED_FOR, ...parts.network.kernelFeatures };
    const needed = Object.keys(usedFor);
    const unsure = needed.filter((name) => preflight.kernelFeatures[name] === undefined || (platform.container !== 'none' && preflight.kernelFeatures[name] === false));
    const missing = needed.filter((name) => preflight.kernelFeatures[name] === false && !unsure.includes(name));
    const why =
      platform.container === 'none' ? 'the kernel has no directory of modules in which kubewright could look' : `in a container (${platform.container}) the kernel is the host's`;
    const fix = familyOf(platform)?.remedies.fullKernel;
    const evidence = missing.map((name) => `${name} is neither built in nor available as a module: ${usedFor[name] ?? ''}`);
    return [...complainOf(evidence, fix === undefined ? {} : { fix }), ...(unsure.length === 0 ? [] : [{ what: `kernel features ${unsure.join(', ')}`, why }])];
  },
});
