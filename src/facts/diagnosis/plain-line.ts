const LONGEST_LINE = 600;

/** Patterns for secrets in the output of any program. The first group is kept. */
const SECRETS: readonly RegExp[] = [
  /()\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g,
  /()\beyJ[\w-]+\.[\w-]+\.[\w-]*/g,
  // Up to the end of the key, or of the text if the key was cut.
  /()-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  // The start of any PEM block in base64, as in kubeconfigs.
  /()\bLS0tLS1CRUdJTi[\w+/=]+/g,
  /()\bAGE-SECRET-KEY-\w+/g,
  /([?&](?:X-Amz-(?:Signature|Credential)|sig(?:nature)?)=)[^\s&"']+/gi,
  /(\b(?:Bearer|Basic)\s+)[\w.~+/=-]{8,}/gi,
  /(:\/\/)[^\s/"]+(?=@(?!sha256:))/g,
  /(\/\/)[^\s/@":]+:[^\s/@"]+(?=@)/g,
  new RegExp(
    String.raw`((?:password|passwd|secret|token|\bauth|` +
      String.raw`(?:api|access|certificate|private)[-_]?key)\\?["']?\s*[=:]\s*\\?["']?)[^\s"'\\,;&]{6,}`,
    'gi',
  ),
];

/** A text from a node as one line of limited length. Everything that looks like a secret is removed. */
export function plainLine(text: string): string {
  const line = withoutSecrets(text.replaceAll(/\s+/g, ' ').trim());
  return line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line;
}

/** Removes everything that looks like a secret. */
export function withoutSecrets(text: string): string {
  return SECRETS.reduce((rest, secret) => rest.replace(secret, '$1[redacted]'), text);
}
