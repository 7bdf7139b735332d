import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import type { StatusJson } from '../../../src/contract/status.ts';
import { SNAPSHOT_DIR } from '../../../src/shell/remote-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, askEach, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { ETCD_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const QUOTA_BYTES = 48 * 1024 ** 2;
/** Writes ConfigMaps of almost 1 MB under the same name. The old ones stay in etcd until it is compacted. */
const FILL = `for i in $(seq 1 200); do
  head -c 700000 /dev/urandom | base64 -w0 > /run/big
  ${KUBECTL} create configmap big --from-file=/run/big --dry-run=client -o json \
| ${KUBECTL} replace --force=false -f - 2> /run/complaint > /dev/null && continue
  grep -q 'database space exceeded' /run/complaint && exit 0
done
cat /run/complaint; exit 1`;

/** etcd fills up until the API rejects changes. One command makes it writable again. */
describe('a cluster whose etcd is full', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const status = async (): Promise<StatusJson> =>
    JSON.parse((await mustKubewright(['status', '-f', clusterFile, '-o', 'json'])).stdout) as StatusJson;
  const change = (name: string) => ask(machines[1]!, `${KUBECTL} create configmap ${name}`);

  beforeAll(async () => {
    await clearLab(ETCD_LAB);
    machines = await raiseLab(ETCD_LAB);
    await writeClusterFile(
      ETCD_LAB.name,
      clusterFile,
      {},
      {
        controlPlane: { etcd: { extraArgs: { 'quota-backend-bytes': QUOTA_BYTES } } },
        backup: { everyHours: 1, keep: 2 },
      },
    );
    await mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
    await read(machines[0]!, `${KUBECTL} create configmap big`);
  });

  afterAll(() => clearLab(ETCD_LAB));

  it('has a good snapshot on every control plane, which the status shows', async () => {
    const all = async () => {
      const { nodes } = await status();
      return nodes.every(({ lastSnapshot }) => lastSnapshot !== undefined) ? nodes : undefined;
    };
    const nodes = await pollUntil(all, { what: 'the first snapshots', deadlineMs: 180_000 });
    expect(nodes.map(({ lastSnapshot }) => lastSnapshot?.kept)).toEqual(machines.map(() => 1));
    const files = await askEach(machines, (machine) =>
      read(
        machine,
        `stat -c '%a %s' ${SNAPSHOT_DIR} ${SNAPSHOT_DIR}/*.db ${SNAPSHOT_DIR}/*.encryption.json | ` +
          "cut -d' ' -f1 | tr '\\n' ' '",
      ),
    );
    expect([...files.values()]).toEqual(machines.map(() => '700 600 600 '));
  });

  it('is seen, with the reason and the way out', async () => {
    await read(machines[0]!, FILL, { deadlineMs: 300_000 });
    expect((await change('rejected')).stderr).toContain('database space exceeded');
    const { etcd } = await status();
    expect(etcd.flatMap(({ alarms }) => alarms)).toContain('NOSPACE');
    expect(etcd.map(({ healthy, database }) => [healthy, database?.quotaBytes])).toEqual(
      machines.map(() => [true, QUOTA_BYTES]),
    );
    const { exitCode, stdout } = await kubewright(['audit', '-f', clusterFile]);
    expect({ exitCode, stdout }).toEqual({
      exitCode: 7,
      stdout: expect.stringContaining('run kubewright etcd defrag') as string,
    });
  });

  it('accepts changes again after etcd defrag, which handles the leader last', async () => {
    const leader = (await status()).etcd.find((member) => member.leader)?.name;
    const plan = JSON.parse(
      (await mustKubewright(['etcd', 'defrag', '--dry-run', '-f', clusterFile, '-o', 'json'])).stdout,
    ) as PlanJson;
    expect(plan.steps.map(({ id }) => id).at(-2)).toBe(`${leader}/defragment-etcd`);
    const { exitCode, stdout, stderr } = await kubewright(['etcd', 'defrag', '--yes', '-f', clusterFile]);
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr}`).toBe(0);
    expect((await change('accepted')).exitCode).toBe(0);
    const { etcd } = await status();
    expect(etcd.flatMap(({ alarms }) => alarms)).toEqual([]);
    for (const { database } of etcd) expect(database?.sizeBytes).toBeLessThan(QUOTA_BYTES / 2);
  });
});
