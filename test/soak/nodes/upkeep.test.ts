import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { everythingOf } from '../../lab-support/attempts.ts';
import { auditedFrom } from '../../lab-support/audit.ts';
import { membersServe, writerFor } from '../../lab-support/control-plane-watch.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { hostPace } from '../../lab-support/host-pace.ts';
import { apiEndpoints } from '../../lab-support/kubeadm/story.ts';
import { failuresOf, nameInPods } from '../../lab-support/kubeadm/story-tests.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { argumentsOf } from '../../lab-support/process-starts.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { offerName, startProbePods } from '../../lab-support/probe-pods.ts';
import { eventsOf } from '../../lab-support/run-events.ts';
import { allGood, sampleDuring } from '../../lab-support/samples.ts';
import { isControlPlane, operatorOf, sharedCluster } from '../../lab-support/shared-cluster.ts';
import { takeBackup } from '../../lab-support/take-backup.ts';
import { SHARED_LAB, raiseLab, readClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { admissionOf, expectSidecar, installTestWebhook } from '../../lab-support/test-webhook.ts';

const WELL_WITHIN_MS = 120_000;
const AFTERWARDS = 'made-afterwards';
const QUOTA_BYTES = 6_442_450_944;

/** The life of a cluster after its first day. Each test continues with the cluster of the test before. */
describe('a running cluster', () => {
  let file: string;
  let first: Machine;
  let machines: readonly Machine[];
  let members: readonly Machine[];
  let observer: Machine;
  let operator: OperatorKubectl;

  beforeAll(async () => {
    const cluster = sharedCluster();
    file = cluster.clusterFile;
    machines = await raiseLab({ ...SHARED_LAB, controlPlanes: SHARED_LAB.controlPlanes + 1 });
    members = cluster.machines.filter(isControlPlane);
    first = members[0]!;
    observer = members.find(({ name }) => name !== first.name)!;
    operator = { ...(await operatorOf(cluster)), server: `https://${observer.address}:6443` };
  });

  it(
    'changes a flag of etcd while a control plane joins: ' +
      'two members always serve, and a write succeeds in every 5 s',
    async () => {
      const joining = machines.find(
        (machine) => isControlPlane(machine) && !members.some(({ name }) => name === machine.name),
      )!;
      const document = parseDocument(readFileSync(file, 'utf8'));
      document.setIn(['spec', 'controlPlane', 'etcd', 'extraArgs', 'quota-backend-bytes'], QUOTA_BYTES);
      document.addIn(
        ['spec', 'nodes'],
        (await readClusterFile(SHARED_LAB.name)).spec.nodes.find((node) => node['name'] === joining.name),
      );
      writeFileSync(file, String(document));
      const controlPlanes = [members[0]!, ...members.slice(1), joining] as const;
      // Writes to an API server that is not ready yet pile up, and on a busy host they keep it from starting.
      const writer = writerFor(operator.kubeconfig, members);
      const attempts = { write: writer.send, members: await membersServe(2, controlPlanes) };

      const { result, samples } = await sampleDuring(
        () => mustKubewright(['apply', '-f', file, '--yes', '--no-verify', '-o', 'json']),
        500,
        attempts,
      );

      const [{ accepted, longestGapMs }, looks] = [writer.report(), samples.get('members')!];
      console.log(
        `${Math.round(result.seconds)} s; ${accepted} writes accepted, longest gap ${longestGapMs} ms; ` +
          `${looks.length} looks at the members`,
      );
      expect(looks.filter(({ isGood }) => !isGood)).toEqual([]);
      expect(longestGapMs).toBeLessThan(5000);
      const steps = [...members.map(({ name }) => `${name}/etcd`), `${joining.name}/join`];
      const turns = eventsOf(result.stdout).flatMap((event) =>
        (event.type === 'step.started' || event.type === 'step.finished') && steps.includes(event.step)
          ? [event.step]
          : [],
      );
      expect(turns).toEqual(steps.flatMap((step) => [step, step]));
      for (const machine of controlPlanes)
        expect((await argumentsOf(machine, 'etcd')).flat()).toContain(`--quota-backend-bytes=${QUOTA_BYTES}`);
    },
  );

  it('loses the first control plane, while kubectl, the API by its service, names and metrics go on', async () => {
    const others = machines.filter(({ name }) => name !== first.name);
    const remaining = { machines: others, operator, pods: await startProbePods(operator) };
    await allGood(everythingOf(remaining), WELL_WITHIN_MS);

    const remove = [
      'node',
      'remove',
      first.name,
      '-f',
      file,
      '--yes',
      '--allow',
      `remove=${first.name}`,
      '--no-verify',
    ];
    const { samples } = await sampleDuring(() => mustKubewright(remove), 500 * hostPace(), everythingOf(remaining));

    expect(failuresOf(samples)).toEqual([]);
    await offerName(operator, AFTERWARDS);
    await allGood({ ...everythingOf(remaining), ...nameInPods(remaining, AFTERWARDS) }, WELL_WITHIN_MS);
    const left = others.filter(isControlPlane);
    expect((await etcdMembers(observer)).map(({ name }) => name)).toEqual(left.map(({ name }) => name).toSorted());
    expect(await apiEndpoints(operator)).toEqual(left.map(({ address }) => address).toSorted());
    const { report } = await auditedFrom(observer);
    expect(report.findings.filter(({ code }) => /^shared-|-of-one-node$|^kubernetes-endpoints/.test(code))).toEqual([]);
  });

  it('gets back the contents of a backup with its webhooks, and nothing from after it', async () => {
    const { directory } = sharedCluster();
    await kubectl(operator, 'create', 'secret', 'generic', 'password', '--from-literal=word=xyzzy');
    await installTestWebhook(observer, directory);
    const admission = await admissionOf(observer);
    const backup = await takeBackup(file, directory);
    await kubectl(operator, 'delete', 'secret', 'password');
    await kubectl(operator, 'create', 'namespace', 'later');

    const allowed = ['restore', 'replace'].flatMap((code) => ['--allow', `${code}=${SHARED_LAB.name}`]);
    await mustKubewright(['restore', ...backup, '-f', file, '--yes', ...allowed]);

    expect(atob(await kubectl(operator, 'get', 'secret', 'password', '-o', 'jsonpath={.data.word}'))).toBe('xyzzy');
    expect(await kubectl(operator, 'get', 'namespace', 'later', '--ignore-not-found')).toBe('');
    await expectSidecar(observer);
    expect(await admissionOf(observer)).toBe(admission);
    await mustKubewright(['plan', '--exit-code', '-f', file]);
  });
});
