import { parseConsent } from '../../app/consents/consent-words.ts';
import { proposeCheckCodes } from '../completion/proposals.ts';
import { fileAliases } from './flags.ts';

export const allowFlag = {
  allow: {
    kind: 'parsed',
    parse: parseConsent,
    proposeCompletions: proposeCheckCodes,
    optional: true,
    variadic: ',',
    placeholder: 'CODE[=NODE]',
    brief: 'continue despite this warning, for all nodes or for one',
  },
} as const;

export const yesFlag = {
  yes: { kind: 'boolean', optional: true, withNegated: false, brief: 'do not ask before changing nodes' },
} as const;

/** For commands with a cluster file and `--yes`. */
export const yesAliases = { ...fileAliases, y: 'yes' } as const;
