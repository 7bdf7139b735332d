import { formOf, needsName, type AllowList } from '../../app/consents/allow.ts';
import { parseConsent, wordsOfConsent } from '../../app/consents/consent-words.ts';
import type { Consent } from '../../app/consents/consents.ts';
import { fileAliases } from './flags.ts';

/** Loaded only for a value of `--allow`, because it needs all rules of preflight. */
const loadRegistry = () => import('../../app/consents/allow-registry.ts');

async function parseAllowed(list: AllowList, input: string): Promise<Consent> {
  const consent = parseConsent(input);
  const { checkWord } = await loadRegistry();
  checkWord(list, consent);
  return consent;
}

/** `--allow` for a command with these words. A wrong word ends the command before it starts. */
export const allowFlag = (list: AllowList) =>
  ({
    allow: {
      kind: 'parsed',
      parse: (input: string) => parseAllowed(list, input),
      proposeCompletions: async (): Promise<readonly string[]> => {
        const { wordsOf } = await loadRegistry();
        return wordsOf(list).map((word) => (needsName(word) ? `${word.code}=` : word.code));
      },
      optional: true,
      variadic: ',',
      placeholder: 'CODE[=NAME]',
      brief: briefOf(list),
    },
  }) as const;

/** The help explains a short list. For a longer one, the plan reports the words that it needs. */
const MOST_EXPLAINED = 4;

function briefOf({ words, hasPreflight }: AllowList): string {
  if (words.length > MOST_EXPLAINED || hasPreflight === true)
    return 'permit a risk that the plan reports; the error lists each code that the run needs';
  return words.map((word) => `${formOf(word)}: ${word.meaning}`).join('; ');
}

export const yesFlag = {
  yes: { kind: 'boolean', optional: true, withNegated: false, brief: 'do not ask before changing nodes' },
} as const;

/** For commands with a cluster file and `--yes`. */
export const yesAliases = { ...fileAliases, y: 'yes' } as const;

/**
 * `--allow` flags for the next proposed command, each with a leading space.
 * Leaves out the one that permits a reset, because users must give it again each time.
 */
export function consentWords(allow: readonly Consent[]): string {
  const words = new Set(allow.filter(({ code }) => code !== 'reset').map((consent) => wordsOfConsent(consent)));
  return [...words].map((word) => ` --allow ${word}`).join('');
}
