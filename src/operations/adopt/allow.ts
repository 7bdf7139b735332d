import { cutOffWord, newerRecordWord, workloadWords, type AllowList } from '../../app/consents/allow.ts';

export const adoptAllows: AllowList = {
  commands: ['adopt'],
  words: [
    {
      code: 'adopt-untried',
      takes: '[=NODE]',
      meaning: 'convert a kind of cluster that was tested only in a simulation',
    },
    { code: 'api-pause', takes: '[=NODE]', meaning: 'let the API pause while etcd or the API server restarts' },
    { code: 'readiness-pause', takes: '[=NODE]', meaning: 'let pods be unready after their kubelet restarts' },
    { code: 'move-etcd', takes: '[=NODE]', meaning: 'move etcd to the control planes, which cannot be undone' },
    { code: 'take-over', takes: '=ADDON', meaning: 'with --hand-over, accept that its objects change' },
    newerRecordWord,
    cutOffWord,
    ...workloadWords,
  ],
  hasPreflight: true,
};
