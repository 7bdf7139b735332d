import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { SNAPSHOT_STATE } from '../../../src/shell/remote-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { followAdvice } from '../../lab-support/damage/follow-advice.ts';
import { KUBECTL } from '../../lab-support/damage/list-damages.ts';
import { checkOutRelease } from '../../lab-support/earlier-release.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { cachedKubectl } from '../../lab-support/operator-kubectl.ts';
import { PROBE_NAMESPACE, startProbePods } from '../../lab-support/probe-pods.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, readClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwdaily', subnet: '10.88.214.0/24', controlPlanes: 3, workers: 0 };
const CONTAINERS = `${KUBECTL} -n ${PROBE_NAMESPACE} get pods -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'`;
/** Without a kubelet, no member starts again while the others still have their data. */
const LOSE_DATA = `systemctl stop kubelet && crictl rm -f $(crictl ps -q --name '^etcd$') && rm -r /var/lib/etcd/member`;

/** Each test continues with the cluster of the test before. */
describe('a cluster from a file with only nodes and a version, made before snapshots were a default', () => {
  const directory = scratchDirectory();
  const file = join(directory, 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const onFirst = (shell: string): Promise<string> => read(machines[0]!, shell);

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    const ofLab = await readClusterFile(LAB.name);
    // The key for SSH is no setting of the cluster.
    const { nodes, ssh } = ofLab.spec as typeof ofLab.spec & { readonly ssh: unknown };
    await writeFile(file, stringify({ ...ofLab, spec: { kubernetes: { version: defaultVersion }, ssh, nodes } }));
    const old = await checkOutRelease('0.6.0', join(directory, 'old'));
    try {
      await old.run('apply', '-f', file, '--yes', '--no-verify', '--source', 'go');
      await old.run('kubeconfig', '-f', file, '--out', join(directory, 'kubeconfig'));
    } finally {
      await old.remove();
    }
    await startProbePods({ program: await cachedKubectl(), kubeconfig: join(directory, 'kubeconfig') });
    await onFirst(`${KUBECTL} create configmap before --from-literal=word=kept`);
  });
  afterAll(() => clearLab(LAB));

  it('fails verify, which advises apply', async () => {
    const { exitCode, stdout } = await kubewright(['verify', '-f', file, '-o', 'json']);
    const { findings, next } = JSON.parse(stdout) as ReportJson;
    expect(findings, stdout).toContainEqual(expect.objectContaining({ code: 'etcd-snapshots', severity: 'error' }));
    expect([exitCode === 0, next?.command]).toEqual([false, expect.stringContaining('kubewright apply')]);
  });

  it('gets the new defaults, no pod of a user restarts, and the next plan is empty', async () => {
    const containers = await onFirst(CONTAINERS);
    expect(containers.split(' ')).toHaveLength(machines.length);
    await mustKubewright(['apply', '-f', file, '--yes']);
    await mustKubewright(['plan', '-f', file, '--details', '--exit-code']);
    const states = await pollUntil(
      async () => {
        const all = [...(await askEach(machines, (machine) => read(machine, `cat ${SNAPSHOT_STATE}`))).values()];
        return all.includes('starting\n') ? undefined : all;
      },
      { what: 'the first snapshots', deadlineMs: 180_000, everyMs: 3000 },
    );
    expect(states).toEqual(machines.map(() => 'ok\n'));
    expect(await onFirst(CONTAINERS)).toBe(containers);
  });

  it('gets a ConfigMap back by the advice of verify, after all members have lost their data', async () => {
    await onFirst(`${KUBECTL} create configmap after`);
    await askEach(machines, (machine) => read(machine, LOSE_DATA));
    await askEach(machines, (machine) => read(machine, 'systemctl start kubelet'));
    const { commands, isHealthy, output } = await followAdvice(file);
    expect({ commands, isHealthy }, output).toEqual({
      commands: [expect.stringMatching(/^kubewright restore cp-\d:etcd-/)],
      isHealthy: true,
    });
    expect(await onFirst(`${KUBECTL} get configmap before -o 'jsonpath={.data.word}'`)).toBe('kept');
    expect(await onFirst(`${KUBECTL} get configmap after --ignore-not-found`)).toBe('');
  });
});
