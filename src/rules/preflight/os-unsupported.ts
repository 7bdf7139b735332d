import { familyOf, supportOf, supportedWords } from '../../catalogue/distributions.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const osUnsupported = defineMachineRule({
  code: 'os-unsupported',
  severity: 'error',
  title: 'the operating system is not supported',
  why: 'its packages are unknown or too old, so a deployment would fail halfway',
  fix: `use one of these: ${supportedWords}`,
  judgeMachine: ({ host: { platform }, preflight }) => {
    const name = platform.osName || platform.osId || 'a system without a name';
    const family = familyOf(platform);
    if (family === undefined || supportOf(platform) === 'unsupported') return [`it is ${name}`];
    return preflight.packageManagers.includes(family.packageManager)
      ? []
      : [`it is ${name} and has no ${family.packageManager === 'apt' ? 'apt-get' : family.packageManager}`];
  },
});
