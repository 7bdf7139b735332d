import * as z from 'zod';
import type { ControlPlaneFileKey } from '../model/control-plane-files.ts';
import { isIPv4Address } from '../model/ranges.ts';
import type { ProblemCode } from './problem-codes.ts';
import { parseExternal } from './resolve-endpoint.ts';
import { isUsablePath } from './value-forms.ts';
import { kubeVipSchema } from './kube-vip-schema.ts';

const form = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

export const endpointSchema = z.strictObject({
  mode: z.literal('local').default('local').describe('local: a proxy on every node forwards to healthy control planes'),
  workerPort: z
    .literal(6443)
    .optional()
    .describe(
      'workers also serve the API at 127.0.0.1:6443, as with Kubespray. Network plugins that replace kube-proxy may use that address',
    ),
  virtualAddress: form('virtual-address-invalid', isIPv4Address)
    .optional()
    .describe(
      'virtual IP (VIP) for external clients: a free IPv4 address in the network of the control planes. One control plane with a ready API server holds it',
    ),
  kubeVip: kubeVipSchema,
  external: form('external-invalid', (text) => parseExternal(text) !== undefined)
    .optional()
    .describe(
      'your DNS name or load balancer for the API, as HOST or HOST:PORT. The default port is 6443. Certificates and kubewright kubeconfig use it',
    ),
});

export const fileSource = z.union(
  [
    form('file-path-invalid', isUsablePath),
    z.strictObject({ content: z.string().describe('the text itself, if it contains no secret') }),
  ],
  {
    error: 'file-path-invalid' satisfies ProblemCode,
  },
);
const file = (what: string): z.ZodOptional<typeof fileSource> => fileSource.optional().describe(what);

export const filesSchema = z.strictObject({
  authentication: file('AuthenticationConfiguration: identity providers and anonymous access'),
  authorization: file('AuthorizationConfiguration. It must keep the authorizers Node and RBAC'),
  oidcCA: file('CA of the identity provider in the flag oidc-issuer-url, as PEM'),
  tokenWebhook: file('kubeconfig of a webhook that checks tokens'),
  auditPolicy: file("audit policy, instead of kubewright's"),
  auditWebhook: file('kubeconfig of a webhook that receives audit events'),
  admission: file('AdmissionConfiguration: settings of admission plugins'),
  tracing: file('TracingConfiguration of the API servers'),
  scheduler: file('KubeSchedulerConfiguration'),
} satisfies Record<ControlPlaneFileKey, z.ZodType>);
