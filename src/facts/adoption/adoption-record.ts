import * as z from 'zod';
import { ADOPTION_RECORD, ETCD_MOVE_MARK } from '../../shell/adoption-paths.ts';
import type { HostFacts } from '../host-facts.ts';

const recordSchema = z.object({
  /** Digest of the cluster file with which the adoption has started. */
  desired: z.string(),
  /** The old server of each kubeconfig, by its path. */
  servers: z.record(z.string(), z.string()),
  /** The name that `audit --fix` had written into `/etc/hosts`. */
  endpoint: z.string().optional(),
  /** etcd ran as a unit. */
  hadEtcdUnit: z.boolean(),
  /** `joins`: a control plane without a member of etcd. `leaves`: a worker with one. */
  etcd: z.enum(['joins', 'leaves']).optional(),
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

export const moveMarkProbe = { probe: 'file', path: ETCD_MOVE_MARK, text: false } as const;

/** Whether this node has changed the members of etcd. */
export const hasMovedEtcd = ({ files }: Pick<HostFacts, 'files'>): boolean => files[ETCD_MOVE_MARK]?.type === 'file';

/** A line in `/etc/hosts` of an adopted node. Its older pods do not have the endpoint's name, and do not use it. */
export const ADOPTED_REMARK = '# kubewright has adopted this node';

/** Ends the line of `/etc/hosts` that keeps another name of the endpoint from `audit --fix`. */
export const EARLIER_ENDPOINT_REMARK = '# the API endpoint before the adoption';

/** Needs the text of `/etc/hosts`. */
export function isAdopted({ files }: Pick<HostFacts, 'files'>): boolean {
  const hosts = files['/etc/hosts'];
  return hosts?.type === 'file' && hosts.text?.includes(ADOPTED_REMARK) === true;
}
