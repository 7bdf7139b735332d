import { AppError } from '../../errors/app-error.ts';
import { operationAllows } from '../../operations/allow.ts';
import { preflightRules } from '../../rules/preflight/preflight-rules.ts';
import { suggest } from '../../spec/suggest.ts';
import {
  applyAllows,
  formOf,
  lockAllows,
  needsName,
  planAllows,
  resetAllows,
  type AllowList,
  type AllowWord,
} from './allow.ts';
import { wordsOfConsent } from './consent-words.ts';
import type { Consent } from './consents.ts';

export const allowRegistry: readonly AllowList[] = [
  applyAllows,
  planAllows,
  resetAllows,
  lockAllows,
  ...operationAllows,
];

/** The rules of preflight that can give a warning. Nobody can allow an error. */
export const preflightWords: readonly AllowWord[] = preflightRules
  .filter(({ severity, grades = '' }) => severity === 'warning' || grades.includes('a warning'))
  .map(({ code, title }) => ({ code, takes: '[=NODE]', meaning: `continue although ${title}` }));

export const isOfPreflight = ({ code }: Consent): boolean => preflightRules.some((rule) => rule.code === code);

/** The words to propose to a user. */
export const wordsOf = ({ words, hasPreflight }: AllowList): readonly AllowWord[] =>
  hasPreflight === true ? [...words, ...preflightWords] : words;

/** Throws `usage` unless the list has this word, and the word has the name that it needs. */
export function checkWord(list: AllowList, consent: Consent): void {
  if (list.ignored?.includes(consent.code) === true) return;
  const word = list.words.find(({ code }) => code === consent.code);
  // Any rule counts, because it may have been a warning in an earlier release.
  const isRule = list.hasPreflight === true && isOfPreflight(consent);
  if (word === undefined && !isRule) throw unknownWordError(list, consent);
  if (word !== undefined && needsName(word) && consent.node === undefined && list.ignoresBareWords !== true)
    throw new AppError('usage', `--allow ${word.code} needs a name`, { hint: `write --allow ${formOf(word)}` });
}

function unknownWordError(list: AllowList, consent: Consent): AppError {
  const words = wordsOf(list);
  const codes = words.map(({ code }) => code);
  const choices =
    list.hasPreflight === true
      ? { hint: 'use the code from the plan or the report, or one of these', details: words.map(formOf) }
      : { hint: `use one of ${codes.join(', ')}` };
  const owners = allowRegistry
    .filter((other) => wordsOf(other).some(({ code }) => code === consent.code))
    .flatMap(({ commands }) => commands);
  if (owners.length > 0)
    return new AppError('usage', `--allow ${consent.code} is only for ${owners.join(', ')}`, choices);
  const message = `no check of this command has the code ${JSON.stringify(consent.code)}`;
  const nearest = suggest(consent.code, codes);
  const meant = words.find(({ code }) => code === nearest);
  if (meant === undefined) {
    // The second name of `remove=w-1,w-2` arrives here as a code.
    const looksLikeNode = consent.node === undefined && /\d/.test(consent.code);
    const aboutNames = looksLikeNode ? '. For several names, repeat the code: CODE=a,CODE=b' : '';
    return new AppError('usage', message, { ...choices, hint: choices.hint + aboutNames });
  }
  const lacksName = needsName(meant) && consent.node === undefined;
  const value = lacksName ? formOf(meant) : wordsOfConsent({ ...consent, code: meant.code });
  return new AppError('usage', message, { hint: `did you mean --allow ${value}?` });
}
