import { applyAllows, workloadWords, type AllowList } from '../../app/consents/allow.ts';

export const restoreAllows: AllowList = {
  commands: ['restore'],
  words: [
    { code: 'restore', takes: '=CLUSTER', meaning: 'confirm the restore, with --yes' },
    { code: 'replace', takes: '=CLUSTER', meaning: 'replace the cluster that is on the machines' },
    { code: 'webhook', takes: '=NAME', meaning: 'start the restored pods without this webhook if it does not answer' },
    ...applyAllows.words.filter(({ code }) => code !== 'replace'),
  ],
  hasPreflight: true,
  ignoresBareWords: true,
};

export const recoverAllows: AllowList = {
  commands: ['recover'],
  words: [
    { code: 'recover', takes: '=CLUSTER', meaning: 'confirm the recovery, with --yes' },
    ...workloadWords.filter(({ code }) => code !== 'blocked-drain' && code !== 'webhook-outage'),
  ],
  ignored: ['blocked-drain'],
};
