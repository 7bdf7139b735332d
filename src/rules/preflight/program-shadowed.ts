import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const programShadowed = defineMachineRule({
  code: 'program-shadowed',
  severity: 'error',
  title: "programs of an earlier installation take precedence over kubewright's",
  why:
    '/usr/local/sbin comes before /usr/local/bin in the PATH of systemd. ' +
    'containerd and kubeadm would run the old programs',
  fix: 'remove the programs',
  judgeMachine: ({ preflight: { leftovers } }) =>
    complainOf(leftovers.shadows, { fix: `rm ${leftovers.shadows.join(' ')}` }),
});
