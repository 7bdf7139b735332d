import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';
import { unseenSchema } from './report.ts';

const certificate = z.strictObject({
  node: z.string(),
  path: z.string().describe('file with the certificate: PEM or kubeconfig'),
  subject: z.string(),
  notAfter: z.iso.datetime(),
  startsAt: z.iso.datetime().optional().describe('only if it is not valid yet'),
  daysLeft: z.int().describe('whole days; negative once it has expired'),
});

/** The answer of `certs`. */
export const certificateListSchema = z.strictObject({
  ...headerOf('CertificateList'),
  cluster: z.string(),
  time: z.iso.datetime(),
  certificates: z.array(certificate).readonly().describe('the first to expire comes first'),
  missing: z
    .array(z.strictObject({ node: z.string(), path: z.string() }))
    .readonly()
    .describe('files that a node of its role has, and that hold no readable certificate here'),
  damaged: z
    .array(z.strictObject({ node: z.string(), path: z.string() }))
    .readonly()
    .optional()
    .describe('certificates, keys and kubeconfigs that a node needs and cannot read; absent if there are none'),
  unknown: z.array(unseenSchema).readonly().describe('nodes that could not be seen'),
});

export type CertificateListJson = z.infer<typeof certificateListSchema>;
export type CertificateJson = CertificateListJson['certificates'][number];

export function certificateListJson(fields: Omit<CertificateListJson, 'apiVersion' | 'kind'>): CertificateListJson {
  return { apiVersion: API_VERSION, kind: 'CertificateList', ...fields };
}
