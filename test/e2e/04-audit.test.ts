import { beforeAll, describe, expect, it } from 'vitest';
import { audited, auditedFrom, type Audited } from '../lab-support/audit.ts';
import { corruptionTests } from '../lab-support/corruptions/corruption-tests.ts';
import { corruptionNamed } from '../lab-support/corruptions/corruptions.ts';
import { fileListing, listingChanges } from '../lab-support/file-listing.ts';
import { askEach, read } from '../lab-support/on-machine.ts';
import { processStarts } from '../lab-support/process-starts.ts';
import { untilPodsSettled } from '../lab-support/settled-pods.ts';
import { isControlPlane, sharedCluster, type SharedCluster } from '../lab-support/shared-cluster.ts';

/**
 * On a healthy cluster of kubewright, the audit finds nothing and changes nothing.
 * `make soak` also tests five control planes.
 */
describe('the audit of a healthy cluster of ours', () => {
  let cluster: SharedCluster;
  let seen: Audited;
  let files: readonly (readonly [machine: string, changes: readonly string[]])[];
  let starts: {
    readonly before: ReadonlyMap<string, readonly string[]>;
    readonly after: ReadonlyMap<string, readonly string[]>;
  };

  beforeAll(async () => {
    cluster = sharedCluster();
    const { machines } = cluster;
    await untilPodsSettled(cluster);
    const before = { files: await askEach(machines, fileListing), starts: await askEach(machines, processStarts) };
    seen = await auditedFrom(machines.find(isControlPlane)!);
    const after = await askEach(machines, fileListing);
    files = machines.map(({ name }) => [name, listingChanges(before.files.get(name)!, after.get(name)!)]);
    starts = { before: before.starts, after: await askEach(machines, processStarts) };
  });

  it('finds nothing, and has seen everything', () =>
    expect({ exitCode: seen.exitCode, ...seen.report }).toMatchObject({
      exitCode: 0,
      ok: true,
      findings: [],
      unknown: [],
    }));

  it('finds the same with the cluster file', async () =>
    expect((await audited(['-f', cluster.clusterFile])).report).toEqual(seen.report));

  it('writes no file on any machine', () => expect(files).toEqual(cluster.machines.map(({ name }) => [name, []])));

  it('starts no process anew', () => expect(starts.after).toEqual(starts.before));
});

/** A machine that rejects the login. Other tests cover a control plane without power. */
describe('the audit of a cluster of which one machine refuses SSH', () => {
  const KEYS = '/root/.ssh/authorized_keys';

  it('completes, and says what it could not see', async () => {
    const { machines } = sharedCluster();
    const closed = machines.find((machine) => !isControlPlane(machine))!;
    // Opens this connection first, because it is needed to allow the login again.
    await read(closed, `mv ${KEYS} ${KEYS}.away`);
    try {
      const { exitCode, report } = await auditedFrom(machines.find(isControlPlane)!);
      expect({ exitCode, ok: report.ok, findings: report.findings }).toEqual({ exitCode: 4, ok: false, findings: [] });
      expect(report.unknown.map(({ node }) => node)).toContain(closed.name);
      expect(report.unknown.map(({ why }) => why).join('\n')).toContain('rejected the login');
    } finally {
      await read(closed, `mv ${KEYS}.away ${KEYS}`);
    }
  });
});

/** `make soak` tests all corruptions. */
describe('one broken thing is found by name on machines, and nothing else is reported', () => {
  corruptionTests([corruptionNamed('advertise-address in kubeadm-config')]);
});
