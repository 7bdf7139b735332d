import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const cloudSetupEnabled = defineMachineRule({
  code: 'cloud-setup-enabled',
  severity: 'warning',
  title: "NetworkManager's nm-cloud-setup is enabled",
  why:
    'it adds routing rules that come before the main table. ' +
    'Packets from the node to pods then go to the gateway of the cloud',
  fix: 'run systemctl disable --now nm-cloud-setup.service nm-cloud-setup.timer, and reboot',
  judgeMachine: ({ preflight: { cloudSetupUnits } }) => complainOf(cloudSetupUnits.map((unit) => `${unit} is enabled`)),
});
