import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import {
  ETCD_SNAPSHOTS_UNIT,
  isCatchingUp,
  lastSnapshotOn,
  SNAPSHOT_UPLOADS_UNIT,
  uploadsOn,
  whySnapshotFailed,
} from '../../facts/etcd-snapshots.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { FAILED_UPLOAD, LAST_SNAPSHOT, LAST_UPLOAD, SNAPSHOT_STATE } from '../../shell/remote-paths.ts';
import { defineRule, type Complaint, type Verdict } from '../rule.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

const HOUR_MS = 3_600_000;
/** Time for the upload of a new snapshot. */
const UPLOAD_MS = HOUR_MS / 2;

/** Why a control plane does not do its part. `apply` cures it unless the node's own attempts fail. */
interface Lapse {
  readonly what: string;
  readonly needsApply: boolean;
}

/** The work of one service on all control planes. */
interface Duty {
  readonly lapseOn: (host: HostFacts) => Lapse | undefined;
  readonly titleOfOne: string;
  readonly titleOfAll: string;
  readonly fix: string;
}

/** The clock of a node may be ahead. A time far in the future must not count as recent for ever. */
const isWithin = (time: string | undefined, ms: number, now: Date): boolean =>
  time !== undefined && Math.abs(now.getTime() - Date.parse(time)) <= ms;

function stopped({ units }: HostFacts, unit: string): Lapse | undefined {
  if (units[unit]?.active === 'active') return undefined;
  const isInstalled = units[unit]?.load === 'loaded';
  return { what: `${unit} ${isInstalled ? 'does not run' : 'is not installed'}`, needsApply: true };
}

const failed = (why: string | undefined): Lapse | undefined =>
  why === undefined ? undefined : { what: `the last attempt failed: ${why}`, needsApply: false };

/** One interval may be missed, as `status` allows it. */
function overdue(what: string, time: string | undefined, everyHours: number, now: Date): Lapse | undefined {
  if (isWithin(time, 2 * everyHours * HOUR_MS, now)) return undefined;
  return { what: time === undefined ? `it has no ${what}` : `its last ${what} is of ${time}`, needsApply: false };
}

const snapshots = (everyHours: number, now: Date): Duty => ({
  titleOfOne: 'the control plane takes no snapshots of etcd',
  titleOfAll: 'no control plane takes snapshots of etcd',
  fix: `fix the cause, which journalctl -u ${ETCD_SNAPSHOTS_UNIT} shows on the node. The node tries again every ten minutes`,
  lapseOn: (host) =>
    stopped(host, ETCD_SNAPSHOTS_UNIT) ??
    failed(whySnapshotFailed(host)) ??
    (isCatchingUp(host) ? undefined : overdue('snapshot', lastSnapshotOn(host)?.time, everyHours, now)),
});

const uploads = (everyHours: number, now: Date): Duty => ({
  titleOfOne: 'the control plane uploads no snapshots',
  titleOfAll: 'no control plane uploads its snapshots',
  fix: `fix the cause, which journalctl -u ${SNAPSHOT_UPLOADS_UNIT} shows on the node. For a new access key, run kubewright apply. The node tries again every ten minutes`,
  lapseOn: (host) => {
    const { lastUpload, failedUpload } = uploadsOn(host);
    const isUploading = isWithin(lastSnapshotOn(host)?.time, UPLOAD_MS, now);
    const ofAttempts =
      failed(failedUpload?.why) ?? (isUploading ? undefined : overdue('upload', lastUpload?.time, everyHours, now));
    return stopped(host, SNAPSHOT_UPLOADS_UNIT) ?? (isCatchingUp(host) ? undefined : ofAttempts);
  },
});

const APPLY = { fix: 'run kubewright apply', command: 'kubewright apply' };

/** One control plane that works is enough. A run has not failed because its cluster lacks snapshots. */
function judgeDuty(duty: Duty, { expected, snapshot, isAfterRun }: VerifyInput): readonly Verdict[] {
  const hosts = controlPlanesOf(expected).map(({ name }) => ({ node: name, host: hostOfNode(snapshot, name) }));
  const lapses = hosts.flatMap(({ node, host }) => {
    const lapse = host.state === 'known' ? duty.lapseOn(host.value) : undefined;
    return lapse === undefined ? [] : [{ node, ...lapse }];
  });
  const adviceFor = (some: readonly Lapse[]): Pick<Complaint, 'fix' | 'command'> =>
    some.some(({ needsApply }) => needsApply) ? APPLY : { fix: duty.fix };
  if (lapses.length === hosts.length) {
    const evidence = lapses.map(({ node, what }) => `${node}: ${what}`);
    return [{ title: duty.titleOfAll, severity: isAfterRun ? 'warning' : 'error', evidence, ...adviceFor(lapses) }];
  }
  return [
    ...hosts.flatMap(({ node, host }) => (host.state === 'known' ? [] : [{ node, what: 'snapshots', why: host.why }])),
    ...lapses.map((lapse): Complaint => ({
      node: lapse.node,
      title: duty.titleOfOne,
      severity: 'warning',
      evidence: [lapse.what],
      ...adviceFor([lapse]),
    })),
  ];
}

const skipped = (why: string, fix: string): readonly Verdict[] => [
  { severity: 'notice', title: 'the control planes take no snapshots of etcd', evidence: [why], fix },
];

export const etcdSnapshots: VerifyRule = defineRule({
  code: 'etcd-snapshots',
  severity: 'error',
  grades:
    'a warning if another control plane does that work, or in the checks after a run. A notice if the file turns snapshots off, or during an adoption',
  title: 'no control plane takes snapshots of etcd, or none uploads them',
  why: 'if all etcd members lose their data, only a snapshot or a backup brings the objects of the cluster back',
  fix: 'run kubewright apply if the service is missing. Otherwise, fix the cause that the finding names',
  probes: ({ role }) =>
    role === 'worker'
      ? []
      : [
          ...[ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT].map((unit) => ({ probe: 'unit', unit }) as const),
          ...[SNAPSHOT_STATE, LAST_SNAPSHOT, LAST_UPLOAD, FAILED_UPLOAD].map(
            (path) => ({ probe: 'file', path, text: true }) as const,
          ),
        ],
  judge: (input: VerifyInput) => {
    const { expected, snapshot, now } = input;
    const { snapshotsEveryHours: hours, uploadsTo } = expected;
    if (hours === undefined)
      return skipped('spec.backup.everyHours is 0', 'take backups in another way, such as kubewright backup');
    const adoption = snapshot.cluster.state === 'known' ? adoptionStateOf(snapshot.cluster.value) : 'none';
    if (adoption !== 'none' && adoption !== 'finished')
      return skipped('they start with the first apply', 'run kubewright apply after adopt --finish');
    const duties = [snapshots(hours, now), ...(uploadsTo === undefined ? [] : [uploads(hours, now)])];
    return duties.flatMap((duty) => judgeDuty(duty, input));
  },
});
