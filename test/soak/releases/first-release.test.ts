import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import type { ReportJson } from '../../../src/contract/report.ts';
import { statusSchema } from '../../../src/contract/status.ts';
import { checkOutRelease } from '../../lab-support/earlier-release.ts';
import { listingChanges } from '../../lab-support/file-listing.ts';
import { plantForeignThings } from '../../lab-support/foreign-things.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { LEFT_BY_RESET, machineContents } from '../../lab-support/machine-contents.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { processStarts } from '../../lab-support/process-starts.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, machinesOf, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwfirst', subnet: '10.88.212.0/24', controlPlanes: 1, workers: 1 };
const [FROM, TO] = ['1.36.3', '1.36.8'] as const;

interface NodeJson {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly taints?: readonly object[] };
  readonly status: { readonly nodeInfo: { readonly kubeletVersion: string } };
}

/** Leaves out the API proxy and the kubelet, because the first apply changes their configurations. */
const lastingProcesses = async (machine: Machine): Promise<readonly string[]> =>
  (await processStarts(machine)).filter((line) => !/^(haproxy|kubelet) /.test(line));

describe('a lab and a cluster that kubewright 0.1.0 made', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  const bundle = join(directory, 'bundle');
  let machines: readonly Machine[] = [];
  let bare: ReadonlyMap<string, ReadonlyMap<string, string>>;

  /** Runs the current kubewright. Throws if it does not end with 0. */
  const run = async (...words: readonly string[]): Promise<string> =>
    (await mustKubewright([...words, '-f', clusterFile])).stdout;
  const lockText = (): Promise<string> => readFile(join(directory, 'cluster.lock'), 'utf8');
  const nodeOf = async (name: string): Promise<NodeJson> =>
    JSON.parse(
      await read(machines[0]!, `kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /api/v1/nodes/${name}`),
    ) as NodeJson;
  const setInSpec = async (path: readonly (string | number)[], value: unknown): Promise<void> => {
    const file = parseDocument(await readFile(clusterFile, 'utf8'));
    file.setIn(['spec', ...path], value);
    await writeFile(clusterFile, String(file));
  };

  beforeAll(() => mustKubewright(['artifacts', 'ensure', '--kubernetes', TO, '--source', 'go']));

  beforeAll(async () => {
    await clearLab(LAB);
    const old = await checkOutRelease('0.1.0', join(directory, 'first-release'));
    try {
      await old.run(
        'lab',
        'up',
        '--name',
        LAB.name,
        '--subnet',
        LAB.subnet,
        '--control-planes',
        String(LAB.controlPlanes),
        '--workers',
        String(LAB.workers),
      );
      machines = await machinesOf(LAB.name);
      await askEach(machines, plantForeignThings);
      bare = await askEach(machines, machineContents);
      await writeFile(clusterFile, await old.run('lab', 'cluster-file', '--name', LAB.name));
      await setInSpec(['kubelet', 'config', 'maxPods'], 120);
      await setInSpec(['kubeProxy', 'config', 'conntrack', 'tcpCloseWaitTimeout'], '30m');
      await setInSpec(['nodes', 1, 'labels'], { disk: 'fast', rack: 'a' });
      await setInSpec(['nodes', 1, 'taints'], ['example.com/dedicated=storage:PreferNoSchedule']);
      await old.run('apply', '-f', clusterFile, '--yes', '--source', 'go');
      await old.run('artifacts', 'bundle', '-f', clusterFile, '-o', bundle, '--link', '--source', 'go');
    } finally {
      await old.remove();
    }
  });

  afterAll(() => clearLab(LAB));

  it('status shows the nodes, and the last run from the old journal', async () => {
    expect(statusSchema.parse(JSON.parse(await run('status', '-o', 'json')))).toMatchObject({
      kubernetes: `v${FROM}`,
      nodes: ['cp-1', 'w-1'].map((name) => ({ name, ready: true, reached: true })),
      lastRun: { command: 'apply', result: 'succeeded', unfinished: [] },
      locks: [],
      unknown: [],
    });
  });

  it('verify misses only the snapshots before any change', async () => {
    const { stdout } = await kubewright(['verify', '-f', clusterFile, '-o', 'json']);
    const { findings, unknown } = JSON.parse(stdout) as ReportJson;
    const errors = findings.filter(({ severity }) => severity === 'error').map(({ code }) => code);
    expect({ errors, unknown }).toEqual({ errors: ['etcd-snapshots'], unknown: [] });
  });

  it('plan shows what is new, and accepts the old lock file', async () => {
    const { stdout, stderr } = await mustKubewright(['plan', '-f', clusterFile, '--details']);
    expect(stdout).toContain('kubewright-shutdown.service');
    expect(stderr).toContain('selected by the lock file');
    expect(stderr).not.toContain('differs from');
  });

  it('the first apply works with the old bundle, restarts no pod and keeps the lock file', async () => {
    const [processes, lock] = [await askEach(machines, lastingProcesses), await lockText()];
    await run('apply', '--yes', '--source', `bundle:${bundle}`);
    expect(await askEach(machines, lastingProcesses)).toEqual(processes);
    expect(await lockText()).toBe(lock);
    await run('plan', '--details', '--exit-code');
  });

  it('apply removes a label and a taint that 0.1.0 has set', async () => {
    await setInSpec(['nodes', 1, 'labels'], { disk: 'fast' });
    await setInSpec(['nodes', 1, 'taints'], []);
    await run('apply', '--yes', '--no-verify');
    const { metadata, spec } = await nodeOf('w-1');
    expect([metadata.labels['disk'], metadata.labels['rack'], spec.taints]).toEqual(['fast', undefined, undefined]);
  });

  it(`the upgrade to ${TO} ends with a verified cluster and an empty plan`, async () => {
    await setInSpec(['kubernetes', 'version'], TO);
    await run('apply', '--yes', '--no-verify');
    for (const { name } of machines) expect((await nodeOf(name)).status.nodeInfo.kubeletVersion).toBe(`v${TO}`);
    expect(JSON.parse(await lockText())).toMatchObject({ kubernetes: TO });
    expect(await read(machines[0]!, 'cat /etc/kubernetes/manifests/kube-apiserver.yaml')).not.toMatch(
      /--audit-log-path|--encryption-provider-config/,
    );
    expect(JSON.parse(await run('verify', '-o', 'json'))).toMatchObject({ ok: true, unknown: [] });
    await run('plan', '--details', '--exit-code');
  });

  it('the cluster adopts newer defaults, which write to a directory that the old ledger lacks', async () => {
    await setInSpec(['defaults'], 2);
    await run('apply', '--yes');
    expect(await read(machines[0]!, 'ls /var/log/kubernetes/audit')).toContain('audit.log');
    await run('plan', '--details', '--exit-code');
  });

  it('reset restores the machines from the old ledgers', async () => {
    await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
    const changes = await askEach(machines, async (machine) =>
      listingChanges(bare.get(machine.name)!, await machineContents(machine)).filter(
        (change) => !LEFT_BY_RESET.test(change),
      ),
    );
    expect(Object.fromEntries(changes)).toEqual({ 'cp-1': [], 'w-1': [] });
  });
});
