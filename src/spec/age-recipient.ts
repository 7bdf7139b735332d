const ALPHABET = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
/** `age`, expanded as in BIP 173. */
const PREFIX = [3, 3, 3, 0, 1, 7, 5];
const RECIPIENT = new RegExp(`^age1[${ALPHABET}]{58}$`);

/**
 * Whether a text is a public key that `age-keygen` prints.
 * Its checksum shows typing errors, which otherwise only the nodes would notice (BIP 173, Bech32).
 */
export function isAgeRecipient(text: string): boolean {
  if (!RECIPIENT.test(text)) return false;
  const values = [...PREFIX, ...Array.from(text.slice('age1'.length), (letter) => ALPHABET.indexOf(letter))];
  return values.reduce(checksum, 1) === 1;
}

function checksum(sum: number, value: number): number {
  const next = ((sum & 0x1ffffff) << 5) ^ value;
  return GENERATOR.reduce((mixed, polynomial, bit) => ((sum >>> (25 + bit)) & 1 ? mixed ^ polynomial : mixed), next);
}
