import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { knownRelease } from '../../../src/app/releases/settle-release.ts';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { INIT_MARK } from '../../../src/shell/remote-paths.ts';
import { controlPlaneTraits } from '../../lab-support/control-plane-traits.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { authorityOf, killApplyAt, runsKubeadm } from '../../lab-support/kill-tool.ts';
import { copyTo } from '../../lab-support/kubeadm/install-machine.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { eventsOf } from '../../lab-support/run-events.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { isControlPlane } from '../../lab-support/shared-cluster.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwfound', subnet: '10.88.171.0/24', controlPlanes: 3, workers: 1 };
const TO = '1.36.8';
const SOON = { timeout: 180_000, interval: 500 };
const SOURCE = ['--source', 'go'];

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
const APPLY = ['apply', '-f', clusterFile, '--yes', '-o', 'json', ...SOURCE];
let founders: readonly [Machine, Machine, Machine];

async function newMachines(): Promise<void> {
  await clearLab(LAB);
  founders = (await raiseLab(LAB)).filter(isControlPlane) as [Machine, Machine, Machine];
  await writeClusterFile(LAB.name, clusterFile, {}, { kubernetes: { version: '1.36.3' } });
}

const kubectl = (machine: Machine, words: string): Promise<string> =>
  read(machine, `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 20s ${words}`);
const power = (verb: 'cut' | 'start', { lab, name }: Machine): Promise<unknown> =>
  mustKubewright(['lab', verb, `${lab}/${name}`]);
const stageOf = async (machine: Machine): Promise<string> =>
  (await ask(machine, `head -n 1 ${INIT_MARK}`)).stdout.trim();
const stepsOf = (stdout: string): readonly string[] =>
  eventsOf(stdout).flatMap((event) => (event.type === 'step.started' ? event.step : []));

afterAll(() => clearLab(LAB));

/** Each test continues with the machines of the test before. */
describe('a new cluster with three control planes', () => {
  let byJoins: readonly unknown[];
  let authority: string;

  beforeAll(async () => {
    await newMachines();
    const whole = readFileSync(clusterFile, 'utf8');
    const file = parse(whole) as { readonly spec: { readonly nodes: readonly { readonly name: string }[] } };
    const nodes = file.spec.nodes.filter(({ name }) => name === 'cp-1' || name === 'w-1');
    writeFileSync(clusterFile, stringify({ ...file, spec: { ...file.spec, nodes } }));
    await mustKubewright([...APPLY, '--no-verify']);
    writeFileSync(clusterFile, whole);
    await mustKubewright([...APPLY, '--no-verify']);
    byJoins = await Promise.all(founders.map(controlPlaneTraits));
    await newMachines();
  });

  it('has not started anywhere if the workstation is killed during the preparation', async () => {
    const isPreparing = (line: string): boolean => line.includes('"action.started"') && line.includes('/keys-and-data');
    await killApplyAt(clusterFile, { line: isPreparing }, SOURCE);
    await vi.waitFor(async () => expect(await Promise.all(founders.map(stageOf))).toContain('prepared'), SOON);
    expect(await Promise.all(founders.map(stageOf))).not.toContain('started');
  });

  it('starts over, and serves with two if the third loses its power in kubeadm init', async () => {
    const [first, , third] = founders;
    const running = kubewright([...APPLY, '--no-verify']);
    await vi.waitFor(async () => expect(await stageOf(third)).toBe('started'), SOON);
    await power('cut', third);
    await vi.waitFor(() => kubectl(first, 'create configmap before --from-literal key=value'), SOON);
    authority = await authorityOf(first);
    await power('start', third);
    expect(stepsOf((await running).stdout).filter((step) => step.endsWith('/clean'))).not.toEqual([]);
    expect(await stageOf(third)).toBe('started');
  });

  it('continues though the workstation and all control planes die during the next attempt', async () => {
    await killApplyAt(clusterFile, { look: () => runsKubeadm(founders[2], 'init') }, SOURCE);
    await Promise.all(founders.toReversed().map((machine) => power('cut', machine)));
    for (const machine of founders) await power('start', machine);
    const steps = stepsOf((await mustKubewright(APPLY)).stdout);
    expect(steps.filter((step) => /\/(clean|init|join)$/.test(step))).toEqual(['cp-3/init', 'w-1/join']);
  });

  it('is one cluster, with what a user wrote before the kills', async () => {
    expect((await etcdMembers(founders[0])).map(({ name }) => name).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
    for (const machine of founders) {
      expect(await authorityOf(machine)).toBe(authority);
      expect(await kubectl(machine, 'get configmap before -o jsonpath={.data.key}')).toBe('value');
    }
    await mustKubewright(['plan', '-f', clusterFile, '--exit-code']);
    await mustKubewright(['audit', '-f', clusterFile]);
  });

  it('equals a cluster that was built by joins', async () => {
    expect(await Promise.all(founders.map(controlPlaneTraits))).toEqual(byJoins);
  });

  it('is upgraded by plain kubeadm', async () => {
    // The lab has no registry, so the images come with the binary.
    const names = ['kubeadm', 'images-control-plane', 'images-node'] as const;
    const artifacts = await ensureArtifacts((await knownRelease(TO))!, names, { signal: new AbortController().signal });
    const paths = names.map((name) => artifacts.get(name)!.path);
    const imports = paths.slice(1).map((path) => `ctr -n k8s.io images import --local ${basename(path)}`);
    const flags = '--ignore-preflight-errors SystemVerification --patches /etc/kubewright/patches';
    for (const machine of founders) {
      await copyTo(machine, 'root/downloads', paths);
      const verb = machine === founders[0] ? `apply v${TO} --yes` : 'node';
      const commands = ['cd /root/downloads', ...imports, `./kubeadm upgrade ${verb} ${flags}`];
      await read(machine, commands.join(' && '), { deadlineMs: 900_000 });
    }
    for (const machine of founders) {
      const own = `--server https://${machine.address}:6443`;
      expect(await kubectl(machine, `${own} get --raw /version`)).toContain(`"v${TO}"`);
      expect(await kubectl(machine, `${own} get configmap before -o jsonpath={.data.key}`)).toBe('value');
    }
  });
});
