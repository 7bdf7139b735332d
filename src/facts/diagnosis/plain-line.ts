import { secretPatterns } from '../../util/secret-patterns.ts';

const LONGEST_LINE = 600;

/** A text from a node as one line of limited length. Everything that looks like a secret is removed. */
export function plainLine(text: string): string {
  const line = withoutSecrets(text.replaceAll(/\s+/g, ' ').trim());
  return line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line;
}

/** Removes everything that looks like a secret. */
export function withoutSecrets(text: string): string {
  return secretPatterns.reduce((rest, { redacted }) => rest.replace(redacted, '$1[redacted]'), text);
}
