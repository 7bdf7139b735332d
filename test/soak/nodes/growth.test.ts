import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { changeVerified, type RandomKill } from '../../lab-support/random-kills.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { argumentsOf } from '../../lab-support/process-starts.ts';
import { addSecondAddress } from '../../lab-support/second-address.ts';
import { logSsh } from '../../lab-support/ssh-log.ts';
import { clearLab, raiseLab, readClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const CONTROL_PLANES_LAB: TestLab = { name: 'kwplanes', subnet: '10.88.253.0/24', controlPlanes: 5, workers: 0 };
const WORKERS_LAB: TestLab = { name: 'kwworkers', subnet: '10.88.254.0/24', controlPlanes: 1, workers: 7 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const IN_PREPARATION: RandomKill = { after: /\/prepare$/, withinMs: 15_000 };
const IN_JOIN: RandomKill = { after: /\/join$/, withinMs: 15_000 };
const IN_DRAIN: RandomKill = { after: /\/drain$/, withinMs: 10_000 };
const IN_DEPARTURE: RandomKill = { after: /\/leave-etcd$/, withinMs: 6000 };

interface Grown {
  readonly complaints: readonly string[];
  readonly nodes: readonly string[];
}

/** A cluster with fewer nodes than its lab has machines. */
class Growing {
  readonly file = join(scratchDirectory(), 'cluster.yaml');
  machines: readonly Machine[] = [];
  readonly lab: TestLab;
  #names: readonly string[] = [];

  constructor(lab: TestLab) {
    this.lab = lab;
  }

  async begin(...names: readonly string[]): Promise<void> {
    await clearLab(this.lab);
    this.machines = await raiseLab(this.lab);
    await this.#write(names);
    await mustKubewright(['apply', '-f', this.file, '--yes', '--no-verify', '--source', 'go']);
  }

  machine(name: string): Machine {
    return this.machines.find((each) => each.name === name)!;
  }

  /** Writes these nodes into the file, and applies it once for each kill and then to the end. */
  async become(names: readonly string[], kills: readonly RandomKill[]): Promise<Grown> {
    const allowed = this.#names
      .filter((name) => !names.includes(name))
      .flatMap((name) => ['--allow', `remove=${name}`]);
    await this.#write(names);
    const complaints = await changeVerified(this.file, ['apply', ...allowed], kills);
    const { stdout } = await this.ask(`${KUBECTL} get nodes -o jsonpath='{.items[*].metadata.name}'`);
    return { complaints, nodes: stdout.trim().split(' ').toSorted() };
  }

  async ask(script: string): Promise<{ readonly stdout: string }> {
    const via = this.#names.find((name) => name.startsWith('cp-'))!;
    return { stdout: await read(this.machine(via), script) };
  }

  async #write(names: readonly string[]): Promise<void> {
    const whole = await readClusterFile(this.lab.name);
    await writeFile(
      this.file,
      stringify({
        ...whole,
        spec: { ...whole.spec, nodes: whole.spec.nodes.filter(({ name }) => names.includes(String(name))) },
      }),
    );
    this.#names = names;
  }
}

describe('a cluster gets more control planes, and fewer; two runs of each change are killed', () => {
  const cluster = new Growing(CONTROL_PLANES_LAB);
  beforeAll(() => cluster.begin('cp-1'));
  afterAll(() => clearLab(cluster.lab));

  it.each([
    ['from one to three', ['cp-1', 'cp-2', 'cp-3'], [IN_PREPARATION, IN_JOIN]],
    ['to five', ['cp-1', 'cp-2', 'cp-3', 'cp-4', 'cp-5'], [IN_JOIN, IN_JOIN]],
    ['to three others than at first', ['cp-3', 'cp-4', 'cp-5'], [IN_DRAIN, IN_DEPARTURE]],
  ])('%s', async (_what, names, kills) => {
    expect(await cluster.become(names, kills)).toEqual({ complaints: [], nodes: names });
    expect((await etcdMembers(cluster.machine('cp-3'))).map(({ name }) => name).toSorted()).toEqual(names);
  });

  it('and one leaves whose kubelet has stopped while its etcd member still runs', async () => {
    await read(cluster.machine('cp-5'), 'systemctl stop kubelet');
    await cluster.ask(`${KUBECTL} wait --for=condition=Ready=Unknown --timeout=120s node/cp-5`);
    expect(await cluster.become(['cp-3', 'cp-4'], [])).toEqual({ complaints: [], nodes: ['cp-3', 'cp-4'] });
  });
});

describe('a cluster gets more workers', () => {
  const cluster = new Growing(WORKERS_LAB);
  beforeAll(() => cluster.begin('cp-1', 'w-1', 'w-2'));
  afterAll(() => clearLab(cluster.lab));

  it('from two to six in one run', async () => {
    const names = ['cp-1', 'w-1', 'w-2', 'w-3', 'w-4', 'w-5', 'w-6'];
    expect(await cluster.become(names, [])).toEqual({ complaints: [], nodes: names });
  });

  it('one more is added: only it and the control plane are connected to', async () => {
    const { address } = cluster.machine('w-7');
    const log = logSsh(scratchDirectory());
    const { exitCode, stdout, stderr, seconds } = await kubewright(
      ['node', 'add', `w-7=${address}`, '-f', cluster.file, '--yes'],
      { env: log.env },
    );
    console.log(`one worker more: ${seconds.toFixed(1)} s`);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    expect(Object.keys(log.roundTrips()).toSorted()).toEqual([cluster.machine('cp-1').address, address].toSorted());
  });

  it('a removal that a budget blocks is rejected before anything changes', async () => {
    const labels = { app: 'only' };
    const spec = {
      nodeSelector: { 'kubernetes.io/hostname': 'w-1' },
      containers: [{ name: 'only', image: release(defaultVersion).images.pause }],
    };
    const objects = [
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'only' },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      },
      {
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        metadata: { name: 'only-budget' },
        spec: { minAvailable: 1, selector: { matchLabels: labels } },
      },
    ];
    await cluster.ask(`${KUBECTL} apply -f - <<'END'\n\
${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects })}\nEND
${KUBECTL} rollout status deployment/only --timeout=120s`);
    const { exitCode, stderr } = await kubewright(['node', 'remove', 'w-1', '-f', cluster.file, '--yes']);
    expect(exitCode, stderr).toBe(5);
    expect(stderr).toContain('only-budget');
    expect(stderr).toContain('pod default/only-');
    expect((await cluster.ask(`${KUBECTL} get nodes -o jsonpath='{.items[*].spec.unschedulable}'`)).stdout.trim()).toBe(
      '',
    );
  });

  it('node move gives a worker another address, although two runs are killed', async () => {
    const worker = cluster.machine('w-2');
    const address = await addSecondAddress(worker);
    expect(
      await changeVerified(
        cluster.file,
        ['node', 'move', `w-2=${address}`],
        [IN_DRAIN, { after: /^w-2\/join$/, withinMs: 3000 }],
      ),
    ).toEqual([]);
    expect((await argumentsOf(worker, 'kubelet')).flat()).toContain(`--node-ip=${address}`);
  });
});
