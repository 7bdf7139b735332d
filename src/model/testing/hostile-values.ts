import * as fc from 'fast-check';

/**
 * Part of every hostile value. If a test finds it somewhere, a part of that value got there. Base64 cannot contain it.
 */
export const MARK = 'EV~IL';

/** Additions that must not get through: lines, ends of documents, quotes, control and bidirectional characters. */
const ADDITIONS = [
  `\n${MARK}`,
  `\r\n---\n${MARK}: true`,
  `\n  server ${MARK} 192.0.2.66:6443`,
  `"; ${MARK}; "`,
  `'; ${MARK} #`,
  `$(${MARK})`,
  `\`${MARK}\``,
  `\u0000${MARK}`,
  `\u001B[2J${MARK}`,
  `\u202E${MARK}`,
  `\u2066${MARK}\u2069`,
  `\u2028${MARK}`,
  ` ${MARK}`,
  `/${MARK}`,
  `,https://${MARK}:1`,
];

/** A text that is valid for no kind, made from a valid one. */
export function hostileText(valid: string): fc.Arbitrary<string> {
  const addition = fc.constantFrom(...ADDITIONS);
  return fc.oneof(
    addition.map((text) => `${valid}${text}`),
    addition.map((text) => `${text}${valid}`),
    fc
      .tuple(addition, fc.nat({ max: valid.length }))
      .map(([text, at]) => `${valid.slice(0, at)}${text}${valid.slice(at)}`),
    fc.constant(`${valid}${MARK.repeat(100_000)}`),
  );
}

/** Also returns values of types that the JSON should not have there. */
export function hostileValue(valid: string): fc.Arbitrary<unknown> {
  const wrong = fc.constantFrom<unknown>({ [MARK]: MARK }, [MARK], [valid, MARK], null, 7, true);
  return fc.oneof({ weight: 5, arbitrary: hostileText(valid) }, wrong);
}
