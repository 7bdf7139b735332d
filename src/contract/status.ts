import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';
import { findingSchema } from './report.ts';

const component = z.strictObject({
  name: z.string(),
  version: z.string().optional().describe('absent if unknown'),
  running: z.boolean().nullable().describe('null if the machine is unreachable'),
});

const certificate = z.strictObject({
  path: z.string(),
  notAfter: z.iso.datetime(),
  daysLeft: z.int().describe('whole days; negative once it has expired'),
});

const snapshot = z.strictObject({
  time: z.iso.datetime(),
  sizeBytes: z.int(),
  kept: z.int().describe('snapshots on the disk of the control plane'),
});

const upload = z.strictObject({
  time: z.iso.datetime().describe('when the snapshot in it was taken'),
  sizeBytes: z.int(),
  name: z.string().describe('of the file in the object store'),
});

const failedUpload = z.strictObject({ time: z.iso.datetime(), why: z.string() });

const renewalRun = z.strictObject({
  time: z.iso.datetime(),
  result: z.enum(['not-due', 'renewed', 'waiting', 'failed']),
  why: z.string().optional().describe('why it waits or has failed'),
  renewedAt: z.iso.datetime().optional().describe('when the timer last renewed the certificates'),
});

const disk = z.strictObject({
  mountPoint: z.string(),
  paths: z.array(z.string()).readonly().describe('the folders on it that the node needs'),
  sizeBytes: z.number(),
  freeBytes: z.number(),
  lacks: z.enum(['space', 'inodes']).optional().describe('only if it is full, or nearly so'),
});

const resources = z.strictObject({
  system: z.string(),
  kernel: z.string(),
  architecture: z.string(),
  cpus: z.number(),
  load: z.number().describe('average of the last minute'),
  memoryBytes: z.number(),
  freeMemoryBytes: z.number(),
  pods: z.number().describe('that the kubelet has a folder for'),
  disks: z.array(disk).readonly(),
});

const node = z.strictObject({
  name: z.string(),
  role: z.enum(['control-plane', 'worker']),
  address: z.string().optional(),
  inFile: z.boolean(),
  ready: z.boolean().nullable().describe('from its Node object; null if there is none, or if unknown'),
  notReadyBecause: z
    .enum(['silent', 'network'])
    .optional()
    .describe(
      'silent: its kubelet has stopped reporting; network: its network plugin is not ready. Absent for other reasons',
    ),
  joinedByOthers: z.literal(true).optional().describe('a worker that kubewright has not joined, and leaves alone'),
  held: z.literal(true).optional().describe('the cluster file has hold: true for the node'),
  schedulable: z
    .boolean()
    .nullable()
    .describe('false for a cordoned node; null if there is no Node object, or if unknown'),
  conditions: z.array(z.string()).readonly().describe('conditions that keep pods away, such as DiskPressure'),
  reached: z.boolean().describe('whether the machine itself answered'),
  slow: z
    .literal(true)
    .optional()
    .describe('the machine accepted the connection, but did not answer within the ten seconds of status'),
  rebootFor: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('packages and kernels that take effect only after a reboot; absent if the machine needs none'),
  resources: resources.optional().describe('absent if the machine did not answer'),
  components: z.array(component).readonly(),
  lastSnapshot: snapshot
    .optional()
    .describe('the last good snapshot of etcd that this control plane took; absent if there is none'),
  lastUpload: upload
    .optional()
    .describe('the last snapshot that this control plane has uploaded; absent if there is none'),
  failedUpload: failedUpload.optional().describe('why the last upload failed; absent if it did not'),
  renewalTimer: z
    .strictObject({
      active: z.boolean(),
      last: renewalRun.optional().describe('absent before its first run'),
      warning: z.string().optional().describe('only if the last result is old, or a later run failed without one'),
    })
    .optional()
    .describe('the timer that renews the certificates of this control plane; absent if there is none, or if unknown'),
  firstToExpire: certificate.nullable().describe('its certificate that expires first'),
});

const member = z.strictObject({
  id: z.string(),
  name: z.string(),
  address: z.string().optional().describe('only for a member that has not started, and therefore has no name'),
  leader: z.boolean(),
  learner: z.boolean(),
  healthy: z.boolean(),
  database: z
    .strictObject({
      sizeBytes: z.int(),
      usedBytes: z.int().describe('the rest is free pages, which kubewright etcd defrag gives back'),
      quotaBytes: z.int().optional().describe('at this size, etcd accepts no more changes'),
    })
    .optional()
    .describe('absent if unknown'),
  alarms: z
    .array(z.enum(['NOSPACE', 'CORRUPT']))
    .readonly()
    .describe('that this member has raised. Each concerns the whole cluster'),
});

const lastRun = z.strictObject({
  startedAt: z.iso.datetime(),
  command: z.string().nullable().describe('the command; null for a run of an earlier version'),
  result: z
    .enum(['succeeded', 'failed', 'refused', 'cancelled'])
    .nullable()
    .describe('null while it runs, or if it was killed'),
  stepsRun: z.int().nonnegative().nullable(),
  unfinished: z.array(z.string()).readonly().describe('steps that started and have no known end'),
  failedChecks: z.array(z.string()).readonly().optional().describe('only if the checks after the run did not pass'),
  journal: z.string(),
});

const script = z.strictObject({ node: z.string(), step: z.string() });
const lock = z.strictObject({
  node: z.string(),
  owner: z.string(),
  runId: z.string(),
  since: z.string(),
  expires: z.string(),
  ended: z
    .literal(true)
    .optional()
    .describe('the run was on this workstation and has ended. The lock expires by itself'),
});
const addon = z.strictObject({
  name: z.string(),
  type: z.enum(['chart', 'manifests']),
  namespace: z.string(),
  version: z.string().describe('of the installed chart; empty for manifests'),
  inFile: z.boolean(),
  state: z.enum(['healthy', 'unhealthy', 'unfinished', 'absent', 'handed-over', 'unknown']),
  problems: z.array(z.string()).readonly(),
});
const unseen = z.strictObject({ node: z.string().optional(), what: z.string(), why: z.string() });

/** The answer of `status`. */
export const statusSchema = z.strictObject({
  ...headerOf('Status'),
  cluster: z.string(),
  time: z.iso.datetime(),
  kubernetes: z.string().nullable().describe('version of the API server that answered'),
  via: z.string().nullable().describe('control plane that reported the state of the cluster'),
  endpoint: z.strictObject({
    server: z.string(),
    apiServers: z.array(z.string()).readonly().describe('ready ones, by node name or address'),
    virtualAddress: z
      .strictObject({
        address: z.string(),
        heldBy: z.array(z.string()).readonly().describe('machines that answered and have it; one is right'),
      })
      .optional()
      .describe('absent if the cluster file has none'),
    external: z.string().optional().describe('from the cluster file: HOST:PORT'),
  }),
  nodes: z.array(node).readonly(),
  etcd: z.array(member).readonly(),
  addons: z
    .array(addon)
    .readonly()
    .optional()
    .describe('charts and manifests; absent if there are none, or if the API does not answer'),
  snapshotsEveryHours: z.int().optional().describe('from the cluster file; absent if control planes take no snapshots'),
  uploadsTo: z.string().optional().describe('from the cluster file: where control planes upload their snapshots'),
  lastRun: lastRun.nullable().describe('of this user on this workstation; null if there is none, or if unknown'),
  lastRunUnread: z.string().optional().describe('why the last run is unknown: its journal cannot be read'),
  locks: z.array(lock).readonly().describe('current locks'),
  working: z.array(script).readonly().describe('scripts that are running on machines'),
  timedOut: z
    .strictObject({
      seconds: z.number(),
      hidesCluster: z.boolean().describe('nothing is known about the API for this reason'),
      hint: z.string(),
    })
    .optional()
    .describe('only if the time of this command ran out before an answer came'),
  faults: z.array(findingSchema).readonly().optional().describe('causes of what is broken; absent if none was found'),
  unknown: z.array(unseen).readonly(),
});

export type StatusJson = z.infer<typeof statusSchema>;
export type StatusNodeJson = StatusJson['nodes'][number];

export function statusJson(fields: Omit<StatusJson, 'apiVersion' | 'kind'>): StatusJson {
  return { apiVersion: API_VERSION, kind: 'Status', ...fields };
}
