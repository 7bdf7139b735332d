/** One kind of secret. A false match costs more in some places than in others, so it has up to three patterns. */
interface SecretPattern {
  readonly what: string;
  /** What is removed from output, also in doubt. The first group is kept. */
  readonly redacted: RegExp;
  /** Keeps a text from a node out of plans. */
  readonly likely?: RegExp;
  /** Exact enough to reject a value of the user. */
  readonly certain?: RegExp;
}

const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

/** Any PEM block in base64, as in kubeconfigs. */
export const PEM_IN_BASE64 = /()\bLS0tLS1CRUdJTi[\w+/=]+/g;

export const secretPatterns: readonly SecretPattern[] = [
  {
    what: 'a private key',
    // Up to the end of the key, or of the text if the key was cut.
    redacted: /()-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
    likely: PRIVATE_KEY,
    certain: PRIVATE_KEY,
  },
  {
    what: 'a bootstrap token',
    redacted: /()\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g,
    likely: /\b[a-z0-9]{6}\.[a-z0-9]{16}\b/,
    certain: /(?<![\w.-])[a-z0-9]{6}\.[a-z0-9]{16}(?![\w.-])/,
  },
  {
    what: 'a bearer token',
    redacted: /()\beyJ[\w-]+\.[\w-]+\.[\w-]*/g,
    likely: /\beyJ[\w-]{8,}\.eyJ[\w-]{8,}\./,
    certain: /\beyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]{8,}/,
  },
  { what: 'a PEM block in base64', redacted: PEM_IN_BASE64 },
  { what: 'an age key', redacted: /()\bAGE-SECRET-KEY-\w+/g, certain: /\bAGE-SECRET-KEY-1[0-9A-Z]{20,}/i },
  { what: 'a signed URL', redacted: /([?&](?:X-Amz-(?:Signature|Credential)|sig(?:nature)?)=)[^\s&"']+/gi },
  {
    what: 'a header with a login',
    redacted: /(\b(?:Bearer|Basic)\s+)[\w.~+/=-]{8,}/gi,
    likely: /\b(Bearer|Basic) +\S/,
  },
  { what: 'a cloud access key', redacted: /()\bAKIA[0-9A-Z]{16}\b/g, certain: /\bAKIA[0-9A-Z]{16}\b/ },
  { what: 'a URL with a login', redacted: /(:\/\/)[^\s/"]+(?=@(?!sha256:))/g },
  {
    what: 'a URL with a password',
    redacted: /(\/\/)[^\s/@":]+:[^\s/@"]+(?=@)/g,
    certain: /\b[a-z][a-z0-9+.-]*:\/\/[^\s/@:]+:[^\s/@]+@/i,
  },
  {
    what: 'a value with the name of a secret',
    redacted: new RegExp(
      String.raw`((?:password|passwd|secret|token|\bauth|` +
        String.raw`(?:api|access|certificate|private)[-_]?key)\\?["']?\s*[=:]\s*\\?["']?)[^\s"'\\,;&]{6,}`,
      'gi',
    ),
  },
];
