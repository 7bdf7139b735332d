import { join } from 'node:path';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { quote } from '../../../src/shell/quote.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { ASIDE, PROCEDURES, shell, type Nodes } from '../../lab-support/damage/procedures.ts';
import { kubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read, readLines } from '../../lab-support/on-machine.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
const OBJECTS = `kubectl get configmap/orders -o 'jsonpath={.metadata.uid} {.data}'
kubectl get nodes,deployments -o 'jsonpath={range .items[*]} {.metadata.uid} {.metadata.labels.owner}{end}'`;

let machines: readonly Machine[];
let nodes: Nodes;
/** After a failed case, the next one restores the lab. */
let isHealthy = false;

/** A drain evicts its pod, but a node that is NotReady keeps it. */
function deploymentOn({ name }: Machine): object {
  const labels = { shop: name };
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': name },
    tolerations: [
      { operator: 'Exists', key: 'node-role.kubernetes.io/control-plane' },
      { operator: 'Exists', effect: 'NoExecute' },
    ],
    containers: [{ name: 'shop', image: release(defaultVersion).images.agnhost, args: ['pause'] }],
  };
  return {
    ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: `shop-${name}` } },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

beforeEach(async () => {
  if (!isHealthy) {
    machines = await startSavedCluster(clusterFile);
    const [cp1, cp2, cp3] = machines.filter(({ role }) => role === 'control-plane');
    nodes = { cp1: cp1!, cp2: cp2!, cp3: cp3!, worker: machines.find(({ role }) => role === 'worker')! };
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: machines.map(deploymentOn) });
    await shell(
      nodes.cp1,
      `printf %s ${quote(list)} | kubectl create -f -`,
      'kubectl create configmap orders --from-literal=open=7; kubectl label nodes --all owner=shop',
    );
  }
  isHealthy = false;
  await askEach(machines, (machine) => read(machine, `rm -rf ${ASIDE}; mkdir -p ${ASIDE}`));
  await shell(nodes.cp1, 'kubectl wait deployments --all --for=condition=Available --timeout=100s');
});

afterAll(stopSavedCluster);

async function linesOfAll(script: string): Promise<readonly string[]> {
  const answers = await askEach(machines, (machine) => readLines(machine, script));
  return [...answers].flatMap(([name, lines]) => lines.map((line) => `${name} ${line}`));
}

/** The runtime also answers while the API is down. */
const containers = (): Promise<readonly string[]> => linesOfAll("crictl --timeout 20s ps -q --name '^shop$'");

async function apply(title: string): Promise<number | null> {
  const { child, ended } = startKubewright(['apply', '--yes', '-f', clusterFile]);
  onTestFinished(() => void child.kill());
  const { exitCode, stdout, stderr, seconds } = await ended;
  console.log(`${title}\n${stderr}${stdout}apply ended with ${exitCode} after ${Math.round(seconds)} s`);
  return exitCode;
}

async function untilHealthy(): Promise<void> {
  await askEach([nodes.cp1, nodes.cp2, nodes.cp3], (machine) =>
    shell(machine, `await 'kubectl --server https://${machine.address}:6443 --request-timeout 5s get --raw /readyz'`),
  );
  const verify = async (): Promise<true | undefined> => {
    const { exitCode, stdout, stderr } = await kubewright(['verify', '-f', clusterFile]);
    if (exitCode !== 0) console.log(`${stderr}${stdout}verify ended with ${exitCode}`);
    return exitCode === 0 || undefined;
  };
  await pollUntil(verify, { what: 'verify to pass', deadlineMs: 120_000, everyMs: 3000 });
}

it.each(PROCEDURES.map((procedure) => [procedure.name, procedure] as const))(
  'apply does no harm while an administrator is halfway to %s',
  { timeout: 600_000 },
  async (name, { manual, begin, edits = ':', finish }) => {
    const work = async () => ({
      files: await linesOfAll(`find ${ASIDE} -type f -exec cksum {} + | sort`),
      edits: await shell(nodes.cp1, edits),
      containers: await containers(),
    });
    const objects = await shell(nodes.cp1, OBJECTS);
    expect(await containers()).toHaveLength(machines.length);
    await begin(nodes);
    const halfway = await work();

    const exitCode = await apply(`${name}: ${manual}`);
    // It may skip what is broken, but must not reject the whole file.
    expect([0, 4]).toContain(exitCode);
    expect(await work()).toEqual(halfway);

    await finish(nodes);
    await untilHealthy();
    expect(await shell(nodes.cp1, OBJECTS)).toBe(objects);
    // A kubelet that was stopped ends a deleted pod only now.
    expect(await containers()).toEqual(expect.arrayContaining([...halfway.containers]));
    isHealthy = true;
  },
);
