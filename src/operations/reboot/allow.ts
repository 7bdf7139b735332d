import { rolloutWords, workloadWords, type AllowList } from '../../app/consents/allow.ts';

export const maintenanceAllows: AllowList = {
  commands: ['node reboot', 'node drain', 'os update'],
  words: [
    ...workloadWords,
    ...rolloutWords,
    {
      code: 'dead-package-source',
      takes: '[=NODE]',
      meaning: 'let os update continue without a package source that fails',
    },
  ],
};
