import type { Consent } from './consents.ts';
import { AppError } from '../../errors/app-error.ts';

/** The value of `--allow` for a consent. */
export function wordsOfConsent({ code, node }: Consent): string {
  return node === undefined ? code : `${code}=${node}`;
}

const FORM = /^([a-z][a-z0-9-]*)(?:=([a-z0-9][-a-z0-9.]*))?$/;

/** Reads `CODE` or `CODE=NODE`. Throws `usage`. */
export function parseConsent(input: string): Consent {
  const [, code, node] = FORM.exec(input) ?? [];
  if (code === undefined) throw new AppError('usage', `--allow ${JSON.stringify(input)}: write CODE or CODE=NODE`);
  return { code, ...(node !== undefined && { node }) };
}
