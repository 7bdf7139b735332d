import { familyOf } from '../../catalogue/distributions.ts';
import { missingFeatures } from '../../facts/preflight/kernel-features.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const kernelFeatureMissing = defineMachineRule({
  code: 'kernel-feature-missing',
  severity: 'error',
  title: 'the kernel lacks features that containers need',
  why: 'containers do not start, or pods cannot reach services and other nodes, without an error message',
  fix: "install the distribution's full kernel instead of a cloud or minimal one, and reboot",
  judgeMachine: ({ host: { platform }, preflight }, { wide: { machines }, parts: { kernelFeatures: needed } }) => {
    const isContainer = platform.container !== 'none';
    const isUnsure = (name: string): boolean =>
      preflight.kernelFeatures[name] === undefined || (isContainer && preflight.kernelFeatures[name] === false);
    const unsure = Object.keys(needed).filter(isUnsure);
    const why = isContainer
      ? `in a container (${platform.container}) the kernel is the host's`
      : 'the kernel has no directory of modules in which kubewright could look';
    const family = familyOf(platform);
    const extra = family?.extraModules?.(platform.kernel);
    const isInstalledLater = extra !== undefined && machines?.kernelModules === 'install';
    const missing = isContainer || isInstalledLater ? [] : missingFeatures(preflight, needed);
    const fix =
      extra === undefined
        ? family?.remedies.fullKernel
        : `set spec.machines.kernelModules: install, or run dnf install ${extra}. ` +
          'If the package sources no longer have it, update the kernel and reboot first';
    const evidence = missing.map(
      (name) => `${name} is neither built in nor available as a module: ${needed[name] ?? ''}`,
    );
    return [
      ...complainOf(evidence, fix === undefined ? {} : { fix }),
      ...(unsure.length === 0 ? [] : [{ what: `kernel features ${unsure.join(', ')}`, why }]),
    ];
  },
});
