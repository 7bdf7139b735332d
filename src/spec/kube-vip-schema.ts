import * as z from 'zod';
import type { KubeVipEnv } from '../model/kube-vip.ts';
import { secret } from './secret-schema.ts';
import { form } from './value-schemas.ts';

const name = form('kube-vip-invalid', (text) => /^[A-Za-z]\w*$/.test(text));
const env = z.record(name, z.union([z.string(), z.int(), z.boolean()])).default({});

/** `spec.endpoint.kubeVip`. */
export const kubeVipSchema = z
  .strictObject({
    image: form('kube-vip-invalid', (text) => /^\w[\w.:/@-]*$/.test(text)).describe(
      'image with its tag. Control planes pull it',
    ),
    env: env.describe('variables of kube-vip. $(NODE_ADDRESS) stands for the address of each control plane'),
    secretEnv: z
      .record(name, secret)
      .default({})
      .describe('variables with passwords, each as { fromFile: PATH } or { fromEnv: NAME }'),
  })
  .optional()
  .describe(
    'kube-vip as a static pod on every control plane. adopt writes it. A virtualAddress with the same address replaces it',
  );

/** `spec.nodes[].kubeVip`. */
export const nodeKubeVipSchema = z
  .strictObject({ env: env.describe('variables with precedence over spec.endpoint.kubeVip.env') })
  .optional()
  .describe('node scope: kube-vip on this control plane');

export const envTexts = (values: Readonly<Record<string, unknown>> = {}): KubeVipEnv =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, String(value)]));
