// Runs kube-bench on a new cluster with default settings. docs/security.md has a table of its result.
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EXCEPTIONS } from '../../../scripts/docs/cis-exceptions.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { command } from '../../../src/shell/quote.ts';
import { keepFigures } from '../../lab-support/figures.ts';
import { ensureGoTool } from '../../lab-support/go-tool.ts';
import { copyTo } from '../../lab-support/kubeadm/install-machine.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { cachedKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type TestLab } from '../../lab-support/test-lab.ts';

/** With two nodes, both have pods of CoreDNS, and so the files of a CNI plugin. */
const LAB: TestLab = { name: 'kwcis', subnet: '10.88.147.0/24', controlPlanes: 1, workers: 1 };
const TOOL = { module: 'github.com/aquasecurity/kube-bench', version: 'v0.17.0', keeps: ['cfg'] };
const BENCHMARK = 'cis-2.0';
const ON_NODES = 'var/tmp/kube-bench';
/** Some checks are written for bash, and pass without a look if `sh` is dash. */
const WITH_BASH = ['unshare', '--mount', 'sh', '-c', 'mount --bind /bin/bash /bin/sh && exec "$@"', 'sh'];

interface Result {
  readonly test_number: string;
  readonly status: string;
  readonly type: string;
}

const kubeBench = (folder: string, targets: string): string =>
  command(
    ...[...WITH_BASH, join(folder, 'kube-bench'), 'run', '--json', `--benchmark=${BENCHMARK}`, `--targets=${targets}`],
    ...[`--config-dir=${folder}/cfg`, `--config=${folder}/cfg/config.yaml`],
  );

function resultsIn(json: string): readonly Result[] {
  const { Controls } = JSON.parse(json) as { Controls: { tests: { results: Result[] }[] }[] };
  return Controls.flatMap(({ tests }) => tests.flatMap(({ results }) => results));
}

const directory = scratchDirectory();
let results: readonly Result[];
beforeAll(async () => {
  const [clusterFile, kubeconfig] = [join(directory, 'cluster.yaml'), join(directory, 'kubeconfig')];
  await clearLab(LAB);
  const machines = await raiseLab(LAB);
  await writeClusterFile(LAB.name, clusterFile);
  await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', '-f', clusterFile]);
  await mustKubewright(['kubeconfig', '--out', kubeconfig, '-f', clusterFile]);
  const folder = await ensureGoTool(TOOL, new AbortController().signal);
  const ofNodes = machines.map(async (machine) => {
    await copyTo(machine, ON_NODES, [join(folder, 'kube-bench'), join(folder, 'cfg')]);
    const targets = machine.role === 'control-plane' ? 'master,etcd,controlplane,node' : 'node';
    return read(machine, kubeBench(`/${ON_NODES}`, targets));
  });
  // These checks need jq, and only the API.
  const env = { KUBECONFIG: kubeconfig, PATH: `${dirname(await cachedKubectl())}:${process.env['PATH']}` };
  const ofCluster = runProgram('sh', ['-c', kubeBench(folder, 'policies')], { env, deadlineMs: 600_000 });
  results = (await Promise.all([...ofNodes, ofCluster.then(({ stdout }) => stdout)])).flatMap(resultsIn);
}, 1_800_000);
afterAll(() => clearLab(LAB));

it('passes each check on every node, or has a reason for the exception', () => {
  const idsOf = (isWanted: (result: Result) => boolean): readonly string[] => [
    ...new Set(results.filter(isWanted).map(({ test_number }) => test_number)),
  ];
  const unjudged = idsOf(({ type }) => type === 'manual');
  const open = results.filter(({ status, type }) => status !== 'PASS' && type !== 'manual');
  const exceptions = Object.fromEntries(open.map(({ test_number, status }) => [test_number, status]));
  const passed = idsOf(({ status, test_number }) => status === 'PASS' && !(test_number in exceptions));
  expect(Object.keys(exceptions).sort()).toEqual(Object.keys(EXCEPTIONS).sort());
  keepFigures('kube-bench', { version: TOOL.version, benchmark: BENCHMARK, passed, exceptions, unjudged });
});
