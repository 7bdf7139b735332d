import type { Consent } from './consents.ts';
import { AppError } from '../../errors/app-error.ts';

/** The value of `--allow` for a consent. */
export function wordsOfConsent({ code, node }: Consent): string {
  return node === undefined ? code : `${code}=${node}`;
}

/** Consents as the user types them: `--allow a --allow b=w-1`. */
export const allowFlags = (...consents: readonly Consent[]): string =>
  consents.map((consent) => `--allow ${wordsOfConsent(consent)}`).join(' ');

/** Each consent once, in the order of their first appearance. */
export const distinctConsents = (consents: readonly Consent[]): readonly Consent[] => [
  ...new Map(consents.map((consent) => [wordsOfConsent(consent), consent])).values(),
];

const FORM = /^([a-z][a-z0-9-]*)(?:=([a-z0-9][-a-z0-9.]*))?$/;

/** Reads `CODE` or `CODE=NODE`. Throws `usage`. */
export function parseConsent(input: string): Consent {
  const [, code, node] = FORM.exec(input) ?? [];
  if (code === undefined) throw malformedError(input);
  return { code, ...(node !== undefined && { node }) };
}

function malformedError(input: string): AppError {
  const tidied = input
    .trim()
    .toLowerCase()
    .replaceAll('_', '-')
    .replace('.sha256:', '.')
    .replace(/ *[:=] */, '=')
    .replace(/^(old-pods=[^/]*)\/(?:.*\/)?/, '$1.');
  const advice = FORM.test(tidied) ? { hint: `did you mean --allow ${tidied}?` } : {};
  return new AppError('usage', `--allow ${JSON.stringify(input)}: write CODE or CODE=NODE`, advice);
}
