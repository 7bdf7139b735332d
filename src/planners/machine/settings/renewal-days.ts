import { RENEWAL_DAYS } from '../../../model/certificates.ts';
import { RENEW_CERTIFICATES } from '../../../shell/remote-paths.ts';
import { differenceOf } from '../../changes/changed-key.ts';
import { actionAt, textAt } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

/** A value in the script of the renewal timer. */
export const renewalDays: NodeSetting = {
  keys: { 'controlPlane.certificateRenewalDays': 'applied' },
  effect: 'changes when the timer renews certificates',
  actions: 'elsewhere',
  revealed(member) {
    // Up to kubewright 0.3.0, the variable is in lower case.
    const found = /^days=(\d{1,3})$/im.exec(textAt(member, RENEW_CERTIFICATES))?.[1];
    if (found === undefined || actionAt(member, RENEW_CERTIFICATES) === undefined) return [];
    const wanted = member.wide.renewalDays ?? RENEWAL_DAYS;
    return differenceOf('spec.controlPlane.certificateRenewalDays', Number(found), wanted);
  },
  check: 'drift',
};
