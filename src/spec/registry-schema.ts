import * as z from 'zod';
import { isMirrorUrl, isNoProxyEntry, isProxyUrl, isRegistryUser } from './url-forms.ts';
import { PUBLIC_REGISTRIES } from '../model/image-name.ts';
import { secret } from './secret-schema.ts';
import { registryCaSchema } from './system-schema.ts';
import { form } from './value-schemas.ts';

export const proxy = z.strictObject({
  httpProxy: form('proxy-url-invalid', isProxyUrl).optional().describe('URL of the proxy for http'),
  httpsProxy: form('proxy-url-invalid', isProxyUrl).optional().describe('URL of the proxy for https'),
  noProxy: z
    .array(form('no-proxy-invalid', isNoProxyEntry))
    .default([])
    .describe(
      'names, domains, addresses and CIDRs that nodes reach without the proxy. kubewright adds those of the cluster',
    ),
});

export const registry = z.strictObject({
  mirrors: z
    .array(form('mirror-url-invalid', isMirrorUrl))
    .default([])
    .describe(
      'URLs of mirrors, which nodes and your workstation try in this order before the registry itself. A URL with a path must be the root of the API, so it contains /v2',
    ),
  unverifiedMirrors: z
    .array(form('mirror-url-invalid', isMirrorUrl))
    .optional()
    .describe('those of the mirrors whose certificates nodes do not check. Prefer ca'),
  server: form('mirror-url-invalid', isMirrorUrl)
    .optional()
    .describe('URL that nodes try after the mirrors, instead of the registry itself'),
  ca: registryCaSchema,
  credentials: z
    .strictObject({
      username: form('registry-user-invalid', isRegistryUser).describe('user name for the registry'),
      password: secret.describe('password or access token: { fromFile: PATH } or { fromEnv: NAME }'),
    })
    .optional()
    .describe('credentials of every node for this registry, also if it is the mirror of another one'),
});

export const distribution = z.strictObject({
  mode: z
    .enum(['push', 'pull'])
    .default('push')
    .describe(
      'push: your workstation sends binaries and images to the nodes. pull: each node downloads them itself, and uses only files with the planned digest',
    ),
  mirror: form('mirror-url-invalid', isMirrorUrl)
    .optional()
    .describe(
      'with pull: URL of a mirror for binaries, with the paths of dl.k8s.io and github.com below it. Only nodes use it. Default: fileMirror',
    ),
  fileMirror: form('mirror-url-invalid', isMirrorUrl)
    .optional()
    .describe(
      'URL of a mirror for binaries and the charts of presets, with folders such as dl.k8s.io and github.com. With this key or imageMirror, your workstation never asks upstream for what a mirror has',
    ),
  imageMirror: form('mirror-url-invalid', isMirrorUrl)
    .optional()
    .describe(
      `URL of a mirror with the registry's name in the path of each image. It counts for ${PUBLIC_REGISTRIES.join(', ')} unless they have their own mirrors, and for each empty entry of spec.registries`,
    ),
});
