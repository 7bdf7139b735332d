import { describe, expect, it } from 'vitest';
import { OWN_CONFIG_MAP } from '../../facts/adoption/adoption-state.ts';
import { ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT } from '../../facts/etcd-snapshots.ts';
import type { HostFacts, UnitFact } from '../../facts/host-facts.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { FAILED_UPLOAD, LAST_SNAPSHOT, LAST_UPLOAD, SNAPSHOT_STATE } from '../../shell/remote-paths.ts';
import { healthyInput, withCluster, withHost } from '../testing/healthy-snapshot.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import { etcdSnapshots } from './snapshots.ts';

const RUNNING: UnitFact = { load: 'loaded', active: 'active', enabled: 'enabled', mainPid: 1 };
const MISSING: UnitFact = { load: 'not-found', active: 'inactive', enabled: '', mainPid: 0 };

interface Node {
  readonly texts?: Readonly<Record<string, string>>;
  readonly units?: HostFacts['units'];
}

const ago = (hours: number): string =>
  new Date(healthyInput.now.getTime() - hours * 3_600_000).toISOString().replace('.000', '');
const taken = (hours: number) => ({ [LAST_SNAPSHOT]: `{"time":"${ago(hours)}","sizeBytes":5,"kept":1}\n` });
const uploaded = (hours: number) => ({ [LAST_UPLOAD]: `{"time":"${ago(hours)}","sizeBytes":5,"url":"https://s/b/o"}` });
const DENIED = { [FAILED_UPLOAD]: `{"time":"${ago(1)}","why":"the object store answered 403 AccessDenied"}` };
const STARTING = { [SNAPSHOT_STATE]: 'starting\n' };
const FULL = { [SNAPSHOT_STATE]: 'failed no snapshot fits\n' };

/** The last control plane differs from the others if `last` is given. */
function clusterOf(all: Node, last = all): VerifyInput {
  const hosts = Object.entries({ 'cp-1': all, 'cp-2': all, 'cp-3': last }).map(([name, { texts = {}, units }]) => {
    const files = Object.entries(texts).map(
      ([path, text]) => [path, { type: 'file', sha256: '', sizeBytes: 1, mode: '600', owner: '', text }] as const,
    );
    const { snapshot } = withHost(name, (host) => ({
      files: { ...host.files, ...Object.fromEntries(files) },
      units: { ...host.units, [SNAPSHOT_UPLOADS_UNIT]: RUNNING, ...units },
    }));
    return [name, snapshot.hosts[toHostId(name)]!] as const;
  });
  return { ...healthyInput, snapshot: { ...healthyInput.snapshot, hosts: Object.fromEntries(hosts) } };
}

const found = (input: VerifyInput): readonly string[] =>
  etcdSnapshots
    .check(input)
    .findings.map(({ severity, node = 'all', evidence }) => `${severity} ${node} ${evidence[0]}`);
const lines = (wanted: readonly string[]): readonly unknown[] =>
  wanted.map((line): unknown => expect.stringContaining(line));

describe('snapshots', () => {
  const bare = { units: { [ETCD_SNAPSHOTS_UNIT]: MISSING } };

  it.each<readonly [what: string, input: VerifyInput, wanted: readonly string[]]>([
    [
      'that no control plane takes',
      clusterOf(bare),
      ['error all cp-1: kubewright-etcd-snapshots.service is not installed'],
    ],
    ['that fail everywhere', clusterOf({ texts: FULL }), ['error all cp-1: the last attempt failed: no snapshot fits']],
    ['that are old everywhere', clusterOf({ texts: taken(49) }), ['error all cp-1: its last snapshot is of']],
    ['from the far future', clusterOf({ texts: taken(-9000) }), ['error all cp-1: its last snapshot is of']],
    ['that never succeeded', clusterOf({ texts: { [LAST_SNAPSHOT]: '' } }), ['error all cp-1: it has no snapshot']],
    ['that fail on one control plane', clusterOf({}, { texts: FULL }), ['warning cp-3 the last attempt failed']],
    [
      'with an unreadable reason',
      clusterOf({}, { texts: { [SNAPSHOT_STATE]: 'failed \u001b[2J' } }),
      ['gave no reason'],
    ],
    ['that have missed one day', clusterOf({ texts: taken(47) }), []],
    ['of a cluster that was off for a month', clusterOf({ texts: { ...taken(720), ...STARTING } }), []],
    ['that fail after a run', { ...clusterOf({ texts: FULL }), isAfterRun: true }, ['warning all']],
  ])('%s', (_what, input, wanted) => expect(found(input)).toEqual(lines(wanted)));

  it('that the file turns off are a notice', () => {
    const { snapshotsEveryHours: _hours, ...expected } = healthyInput.expected;
    expect(found({ ...clusterOf(bare), expected })).toEqual(['notice all spec.backup.everyHours is 0']);
  });

  it.each([
    ['converted', 'notice'],
    ['finished', 'error'],
  ])('that an adoption in the state %s lacks have the severity %s', (adoption, severity) => {
    const { cluster } = withCluster({ configMaps: foreignObjects({ [OWN_CONFIG_MAP]: { adoption } }) }).snapshot;
    const input = clusterOf(bare);
    expect(found({ ...input, snapshot: { ...input.snapshot, cluster } })).toEqual(lines([severity]));
  });

  it('of a control plane that does not answer are neither there nor missing', () => {
    const input = clusterOf({ texts: FULL });
    const hosts = { ...input.snapshot.hosts, [toHostId('cp-3')]: unknown('no answer') };
    expect(etcdSnapshots.check({ ...input, snapshot: { ...input.snapshot, hosts } })).toMatchObject({
      findings: [{ severity: 'warning' }, { severity: 'warning' }],
      unknown: [{ node: 'cp-3' }],
    });
  });
});

describe('uploads', () => {
  it.each<readonly [what: string, input: VerifyInput, wanted: readonly string[]]>([
    ['that work', clusterOf({ texts: uploaded(12) }), []],
    [
      'that the store denies',
      clusterOf({ texts: { ...uploaded(25), ...DENIED } }),
      ['error all cp-1: the last attempt'],
    ],
    ['that have stopped', clusterOf({ texts: uploaded(49) }), ['error all cp-1: its last upload is of']],
    ['without their service', clusterOf({ units: { [SNAPSHOT_UPLOADS_UNIT]: MISSING } }), ['is not installed']],
    ['that fail on one', clusterOf({ texts: uploaded(12) }, { texts: DENIED }), ['warning cp-3 the last attempt']],
    ['of a cluster that starts', clusterOf({ texts: { ...uploaded(720), ...DENIED, ...STARTING } }), []],
    ['of a new snapshot that still run', clusterOf({ texts: { ...uploaded(720), ...taken(0.25) } }), []],
  ])('%s', (_what, input, wanted) => {
    expect(found({ ...input, expected: { ...input.expected, uploadsTo: 's3://backups' } })).toEqual(lines(wanted));
  });
});
