import * as z from 'zod';
import { DEFAULT_SCHEDULE } from '../model/snapshot-schedule.ts';
import type { ProblemCode } from './problem-codes.ts';
import { secret } from './secret-schema.ts';
import { isBucketFolder, isMirrorUrl, isRegion } from './url-forms.ts';
import { form } from './value-schemas.ts';

const ALPHABET = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
/** `age`, expanded as in BIP 173. */
const PREFIX = [3, 3, 3, 0, 1, 7, 5];
const RECIPIENT = new RegExp(`^age1[${ALPHABET}]{58}$`);

/**
 * Whether a text is a public key that `age-keygen` prints.
 * Its checksum shows typing errors, which otherwise only the nodes would notice (BIP 173, Bech32).
 */
function isAgeRecipient(text: string): boolean {
  if (!RECIPIENT.test(text)) return false;
  const values = [...PREFIX, ...Array.from(text.slice('age1'.length), (letter) => ALPHABET.indexOf(letter))];
  return values.reduce(checksum, 1) === 1;
}

function checksum(sum: number, value: number): number {
  const next = ((sum & 0x1ffffff) << 5) ^ value;
  return GENERATOR.reduce((mixed, polynomial, bit) => ((sum >>> (25 + bit)) & 1 ? mixed ^ polynomial : mixed), next);
}

/** One week, and the snapshots of one week. */
const [MOST_HOURS, MOST_SNAPSHOTS] = [168, 168];

const NO_RECIPIENT = { error: 'recipient-invalid' satisfies ProblemCode };

const upload = z.strictObject({
  to: form('bucket-invalid', isBucketFolder).describe('where the backups go: s3://BUCKET or s3://BUCKET/FOLDER'),
  recipients: z
    .array(form('recipient-invalid', isAgeRecipient), NO_RECIPIENT)
    .min(1, NO_RECIPIENT)
    .describe('public keys of age (age1...). Only the owners of their secret keys can read the backups'),
  endpoint: form('store-url-invalid', isMirrorUrl).optional().describe('URL of the object store. By default, AWS'),
  region: form('region-invalid', isRegion).default('us-east-1').describe('region of the bucket'),
  credentials: z
    .strictObject({
      accessKeyId: secret.default({ fromEnv: 'AWS_ACCESS_KEY_ID' }).describe('ID of the access key'),
      secretAccessKey: secret
        .default({ fromEnv: 'AWS_SECRET_ACCESS_KEY' })
        .describe('the secret part of the access key'),
    })
    .prefault({})
    .describe(
      'credentials of the control planes for the object store, each as { fromFile: PATH } or { fromEnv: NAME }',
    ),
});

export const backup = z.strictObject({
  everyHours: z
    .int()
    .min(0, { error: 'hours-invalid' satisfies ProblemCode })
    .max(MOST_HOURS, { error: 'hours-invalid' satisfies ProblemCode })
    .default(DEFAULT_SCHEDULE.everyHours)
    .describe('hours between two snapshots. 0 turns snapshots off'),
  keep: z
    .int()
    .min(1, { error: 'snapshots-invalid' satisfies ProblemCode })
    .max(MOST_SNAPSHOTS, { error: 'snapshots-invalid' satisfies ProblemCode })
    .optional()
    .describe(
      `number of snapshots that stay on each control plane. Without it, ${DEFAULT_SCHEDULE.keep} stay, or fewer if space is short`,
    ),
  upload: upload
    .optional()
    .describe(
      'every control plane also encrypts its snapshots and uploads them to an object store. Without it, they stay on its disk',
    ),
});
