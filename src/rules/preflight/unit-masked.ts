import { defineMachineRule } from './preflight-rule.ts';

export const unitMasked = defineMachineRule({
  code: 'unit-masked',
  severity: 'notice',
  title: "one of kubewright's units is masked or linked. The plan replaces the link",
  why:
    'systemd does not start a masked unit. ' +
    'kubewright writes its own unit file there, and a reset puts the link back',
  fix: 'nothing to do',
  judgeMachine: ({ preflight: { leftovers } }) =>
    leftovers.unitFiles
      .filter(({ path, target }) => target !== '' && path.startsWith('/etc/systemd/system/') && !path.endsWith('.conf'))
      .map(({ path, target }) => `${path} is a link to ${target}`),
});
