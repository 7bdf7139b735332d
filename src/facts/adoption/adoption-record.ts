import { z } from 'zod';
import { ADOPTION_RECORD } from '../../shell/adoption-paths.ts';
import type { HostFacts } from '../host-facts.ts';

const recordSchema = z.object({
  /** Digest of the cluster file with which the adoption has started. */
  desired: z.string(),
  /** The old server of each kubeconfig, by its path. */
  servers: z.record(z.string(), z.string()),
  /** etcd ran as a unit. */
  hadEtcdUnit: z.boolean(),
});

/** What a node was like before its adoption. It has no secrets. */
export type AdoptionRecord = z.infer<typeof recordSchema>;

export const recordProbe = { probe: 'file', path: ADOPTION_RECORD, text: true } as const;

/** Undefined if the node has none, or if it cannot be read. */
export function recordOn({ files }: Pick<HostFacts, 'files'>): AdoptionRecord | undefined {
  const file = files[ADOPTION_RECORD];
  if (file?.type !== 'file' || file.text === undefined) return undefined;
  try {
    return recordSchema.safeParse(JSON.parse(file.text)).data;
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

/** A line in `/etc/hosts` of an adopted node. Its older pods do not have the endpoint's name, and do not use it. */
export const ADOPTED_REMARK = '# kubewright has adopted this node';
