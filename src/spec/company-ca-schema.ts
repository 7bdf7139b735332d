import * as z from 'zod';
import { fileSource } from './access-schema.ts';
import { secret } from './secret-schema.ts';

export const companyCaSchema = z
  .strictObject({
    certificate: fileSource.describe(
      'PEM file with the intermediate, followed by its issuers up to the root. A path on your workstation, or { content: TEXT }',
    ),
    key: secret
      .optional()
      .describe('its private key, as PEM. kubewright reads it only to create the cluster, and to start rotate ca'),
  })
  .optional()
  .describe(
    "the cluster's CA: an intermediate of your company that serves only this cluster. Without it, the CA is self-signed. Only kubewright rotate ca changes the CA of a running cluster",
  );
