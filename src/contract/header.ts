import * as z from 'zod';

export const API_VERSION = 'kubewright.dev/v1alpha1';

/** The first fields of every value in the stable JSON. */
export function headerOf<const K extends string>(
  kind: K,
): { readonly apiVersion: z.ZodLiteral<typeof API_VERSION>; readonly kind: z.ZodLiteral<K> } {
  return { apiVersion: z.literal(API_VERSION), kind: z.literal(kind) };
}
