import { familyOf } from '../../catalogue/distributions.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const packagesOutOfReach = defineMachineRule({
  code: 'packages-out-of-reach',
  severity: 'error',
  title: 'the machine lacks packages that the bundle does not have',
  why: 'a deployment from a bundle uses no package mirror, so the first step on the machine would fail',
  fix: 'install them, or make the bundle with packages and use machines with the release of these packages',
  judgeMachine: ({ host }, { packages: { from } }) => {
    const missing = (familyOf(host.platform)?.hostPackages ?? []).filter((name) => host.packages[name] === undefined);
    if (from === 'mirror' || missing.length === 0) return [];
    if (from === 'nowhere') return [`it lacks ${missing.join(', ')}, and the bundle has no packages`];
    const { osId, osVersion, osName } = host.platform;
    return osId === from.osId && osVersion === from.osVersion
      ? []
      : [
          `it lacks ${missing.join(', ')}; ` +
            `it is ${osName}, and the bundle's packages are for ${from.osId} ${from.osVersion}`,
        ];
  },
});
