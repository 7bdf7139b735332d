import { workloadWords, type AllowList } from '../../app/consents/allow.ts';

export const rotateCaAllows: AllowList = {
  commands: ['rotate ca'],
  words: [{ code: 'rotate-ca', takes: '=CLUSTER', meaning: 'confirm the new CAs, with --yes' }, ...workloadWords],
};

export const rotateSaKeyAllows: AllowList = {
  commands: ['rotate sa-key'],
  words: [{ code: 'rotate-sa-key', takes: '=CLUSTER', meaning: 'confirm the new key, with --yes' }, ...workloadWords],
};
