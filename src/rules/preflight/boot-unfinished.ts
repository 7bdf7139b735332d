import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const bootUnfinished = defineMachineRule({
  code: 'boot-unfinished',
  severity: 'notice',
  title: 'the machine has not completed its first boot',
  why: 'its name, network and packages may not be those that its user data asks for',
  fix: 'apply waits for it, up to --boot-timeout. To see what it does, run cloud-init status --long there',
  judgeMachine: ({ preflight: { bootWork, hasCloudInitFailed } }) => {
    if (bootWork !== undefined) return [`it waits for ${bootWork}`];
    return complainOf(hasCloudInitFailed === true ? ['cloud-init has failed'] : [], {
      fix: 'read /var/log/cloud-init-output.log there',
    });
  },
});
