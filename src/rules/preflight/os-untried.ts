import { supportOf, supportedWords } from '../../catalogue/distributions.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const osUntried = defineMachineRule({
  code: 'os-untried',
  severity: 'warning',
  grades: 'it is a notice on Ubuntu, whose traits the tests imitate',
  title: 'kubewright was never tested on this operating system',
  why: 'names and versions of packages, and paths, may differ from the documentation, so a deployment may fail halfway',
  fix: `continue with --allow, on machines that you do not need yet, or use one of these: ${supportedWords}`,
  judgeMachine: ({ host: { platform } }) => {
    const name = platform.osName || platform.osId;
    const support = supportOf(platform);
    if (support === 'imitated')
      return [
        {
          severity: 'notice',
          evidence: [`it is ${name}. The tests use an imitation of it, made of Debian's packages`],
          fix: 'nothing to do',
        },
      ];
    if (support === 'recorded')
      return [`it is ${name}, which is untested: kubewright knows its packages and paths, but was never run on it`];
    return support === 'untried'
      ? [`it is ${name}, which is unknown: kubewright knows only a related system or another release`]
      : [];
  },
});
