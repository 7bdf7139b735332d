import { z } from 'zod';
import { isAgeRecipient } from './age-recipient.ts';
import type { ProblemCode } from './problem-codes.ts';
import { isBucketFolder, isMirrorUrl, isRegion } from './url-forms.ts';
import { secret } from './secret-schema.ts';
import { form } from './value-schemas.ts';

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
    .describe('login of the control planes for the object store, each part as { fromFile: PATH } or { fromEnv: NAME }'),
});

export const backup = z.strictObject({
  everyHours: z
    .int()
    .min(1, { error: 'hours-invalid' satisfies ProblemCode })
    .max(MOST_HOURS, { error: 'hours-invalid' satisfies ProblemCode })
    .default(24)
    .describe('hours between two snapshots'),
  keep: z
    .int()
    .min(1, { error: 'snapshots-invalid' satisfies ProblemCode })
    .max(MOST_SNAPSHOTS, { error: 'snapshots-invalid' satisfies ProblemCode })
    .default(7)
    .describe('number of snapshots that stay on each control plane'),
  upload: upload
    .optional()
    .describe(
      'every control plane also encrypts its snapshots and uploads them to an object store. ' +
        'Without it, they stay on its disk',
    ),
});
