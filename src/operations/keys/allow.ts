import { cutOffWord, workloadWords, type AllowList, type AllowWord } from '../../app/consents/allow.ts';

/** What a rotation may leave behind. */
export const exceptionWords = [
  { code: 'unreachable', takes: '=NODE', meaning: 'continue without this worker, which is down' },
  { code: 'old-pods', takes: '=NAMESPACE.NAME', meaning: 'continue although this workload keeps old pods' },
  cutOffWord,
] as const satisfies readonly AllowWord[];

export const selfSignedWord = {
  code: 'self-signed',
  takes: '=CLUSTER',
  meaning: "replace your company's intermediate with a self-signed CA",
} as const satisfies AllowWord;

export const rotateCaAllows: AllowList = {
  commands: ['rotate ca'],
  words: [
    { code: 'rotate-ca', takes: '=CLUSTER', meaning: 'confirm the new CAs, with --yes' },
    selfSignedWord,
    ...exceptionWords,
    ...workloadWords,
  ],
};

export const rotateSaKeyAllows: AllowList = {
  commands: ['rotate sa-key'],
  words: [
    { code: 'rotate-sa-key', takes: '=CLUSTER', meaning: 'confirm the new key, with --yes' },
    ...exceptionWords,
    ...workloadWords,
  ],
};
