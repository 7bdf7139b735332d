import { workloadWords, type AllowList } from '../../app/consents/allow.ts';

/** A repair may restart a kubelet, which admits its pods again. */
export const auditAllows: AllowList = {
  commands: ['audit --fix'],
  words: workloadWords.filter(({ code }) => code === 'pod-loss'),
};
