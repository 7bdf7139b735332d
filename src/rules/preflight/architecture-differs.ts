import { architectureNamed } from '../../catalogue/architectures.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const architectureDiffers = defineMachineRule({
  code: 'architecture-differs',
  severity: 'error',
  title: 'the programs are for another processor architecture',
  why: 'no program would start on the machine',
  fix:
    'use an amd64 or arm64 machine. ' +
    'To add its architecture to a bundle, run kubewright artifacts bundle with --arch',
  judgeMachine: ({ host: { platform } }, { architectures }) => {
    const own = architectureNamed(platform.architecture);
    return own !== undefined && architectures.includes(own)
      ? []
      : [`it is ${own ?? platform.architecture}, artifacts are for ${architectures.join(' and ')}`];
  },
});
