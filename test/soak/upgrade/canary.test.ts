import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { release } from '../../../src/catalogue/catalogue.ts';
import { mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { awaitLoss } from '../../lab-support/power-cut.ts';
import type { TestLab } from '../../lab-support/test-lab.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB: TestLab = { name: 'kwcanary', subnet: '10.88.165.0/24', controlPlanes: 1, workers: 3 };
const [FROM, TO] = ['1.36.3', '1.37.3'] as const;
const NODES = ['cp-1', 'w-1', 'w-2', 'w-3'];
const RETURNED = '/run/returned';

const INSTALL_DAEMON = `printf '[Service]\\nExecStart=/bin/sleep infinity\\n' > /etc/systemd/system/storage.service
systemctl daemon-reload; systemctl start storage`;

/** With the new kubelet, no pod gets a network. Once /run/crashes exists, that kubelet does not start at all. */
const DISLIKE_NEW_KUBELET = `cat > /usr/local/sbin/dislike <<'END'
/usr/local/bin/kubelet --version | grep -qF v${TO} || exit 0
[ ! -e /run/crashes ] || exit 1
mountpoint -q "$(realpath /opt/cni/bin/bridge)" || mount --bind /bin/false /opt/cni/bin/bridge
END
printf '[Service]\\nExecStartPre=/bin/sh /usr/local/sbin/dislike\\n' > /etc/systemd/system/kubelet.service.d/90-own.conf
systemctl daemon-reload`;

/** A pod that only a drain of its node replaces. */
function witness(node: string): object {
  const labels = { witness: node };
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    containers: [{ name: 'pause', image: release(FROM).images.pause }],
  };
  return {
    ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: node } },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

/** Each test continues with the cluster of the test before. */
describe('rollouts count the workers that are on hold, down or broken', () => {
  const cluster = new UpgradedCluster(LAB, { versions: [FROM, TO], nodes: NODES });
  const on = async (node: string, shell: string): Promise<string> => (await read(cluster.machine(node), shell)).trim();
  const get = async (words: string): Promise<string> => (await kubectl(cluster.operator, ...words.split(' '))).trim();
  const daemonOn = (node: string): Promise<string> => on(node, 'systemctl is-active storage || :');

  /** `key`: a path below `spec` with dots, in which a node's name stands for its entry. `undefined` removes the key. */
  function edit(key: string, value: unknown): void {
    const document = parseDocument(readFileSync(cluster.file, 'utf8'));
    const path = [
      'spec',
      ...key.split('.').flatMap((word) => (NODES.includes(word) ? ['nodes', NODES.indexOf(word)] : word)),
    ];
    if (value === undefined) document.deleteIn(path);
    else document.setIn(path, document.createNode(value));
    writeFileSync(cluster.file, String(document));
  }

  /** Runs a command that must end with one of these exit codes. Returns its output in one line. */
  async function run(exitCodes: readonly number[], words: string): Promise<string> {
    const { exitCode, stdout, stderr, seconds }: Ended = await cluster.run(...words.split(' '));
    process.stdout.write(`$ kubewright ${words}\n${stdout}${stderr}exit code ${exitCode}, ${Math.round(seconds)} s\n`);
    expect.soft(exitCode, words).toBeOneOf([...exitCodes]);
    return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  }
  const apply = (exitCodes: readonly number[], flags = '--no-verify'): Promise<string> =>
    run(exitCodes, `apply --yes --source go ${flags}`.trim());

  /** What a drain or a new kubelet would change. */
  async function stateOf(node: string): Promise<readonly string[]> {
    await get(`rollout status deployment/${node} --timeout=90s`);
    return Promise.all([
      get(`get pods -l witness=${node} -o name`),
      get(`get node ${node} -o jsonpath={.spec.unschedulable}{.status.nodeInfo.kubeletVersion}`),
      on(node, 'systemctl show -p InvocationID kubelet; sha256sum /var/lib/kubelet/config.yaml'),
    ]);
  }

  async function expectQuarantine(): Promise<void> {
    expect(await get('get nodes -o jsonpath={.items[*].metadata.name}')).toBe('cp-1 w-1 w-2');
    expect(await on('w-3', 'find /etc/kubernetes /var/lib/kubelet -name "*.conf" -o -name "kubelet-client*"')).toBe('');
  }

  it('the old file takes back a default that one worker has tried', async () => {
    const reserving = async (): Promise<readonly string[]> => {
      const answers = NODES.map((node) =>
        ask(cluster.machine(node), 'grep -q kubeReserved /var/lib/kubelet/config.yaml'),
      );
      return (await Promise.all(answers)).flatMap(({ exitCode }, at) => (exitCode === 0 ? NODES[at]! : []));
    };
    // A new cluster has every default. The manual has this way to undo one.
    await get('-n kube-system patch configmap kubewright -p {"data":{"tried-defaults":"reserved-resources"}}');
    await apply([0]);
    expect(await reserving()).toEqual([]);

    edit('defaults', ['reserved-resources']);
    await apply([0], '--no-verify --until w-1');
    expect(await reserving()).toEqual(['cp-1', 'w-1']);

    edit('defaults', undefined);
    await apply([0]);
    expect(await reserving()).toEqual([]);
  });

  it('a quarantined worker stays out, also with its kubelet disabled', async () => {
    edit('w-3.hold', true);
    await get('drain w-3 --ignore-daemonsets --delete-emptydir-data');
    await on('w-3', 'kubeadm reset --force');
    await get('delete node w-3');
    await apply([0]);
    await expectQuarantine();

    await on('w-3', 'systemctl disable --now kubelet');
    expect.soft(await apply([0])).toContain('w-3 on hold');
    await expectQuarantine();
    expect(await on('w-3', 'systemctl is-enabled kubelet || :')).toBe('disabled');
  });

  it("a node's own afterReturn runs while another one is drained and on hold", async () => {
    const path = `${cluster.file}.witnesses.json`;
    writeFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: ['w-1', 'w-2'].map(witness) }));
    await kubectl(cluster.operator, 'apply', '-f', path);
    await Promise.all(['w-1', 'w-2'].map((node) => on(node, INSTALL_DAEMON)));
    const onControlPlane = `echo "$KUBEWRIGHT_NODE" >> ${RETURNED}`;
    edit('rollout', {
      beforeDrain: [{ run: 'systemctl stop storage', where: 'node' }],
      afterReturn: [{ run: 'systemctl start storage', where: 'node' }, { run: onControlPlane }],
    });
    const returned = (): Promise<string> => on('cp-1', `touch ${RETURNED}; sort -u ${RETURNED} | xargs`);
    const [[pod], started] = [await stateOf('w-1'), await on('w-1', 'systemctl show -p InvocationID storage')];
    await run([0], 'node drain w-2 --yes');

    edit('w-2.hold', true);
    edit('w-1.kubelet', { config: { topologyManagerPolicy: 'best-effort' } });
    await apply([0]);
    expect((await stateOf('w-1'))[0]).not.toBe(pod);
    expect(await on('w-1', 'systemctl show -p InvocationID storage')).not.toBe(started);
    expect([await daemonOn('w-1'), await daemonOn('w-2'), await returned()]).toEqual(['active', 'inactive', '']);
    expect.soft(await run([0], 'plan --source go')).toMatch(/w-1, waiting for the uncordon of w-2: [^:]*echo/);

    await run([0], 'node uncordon w-2 --yes');
    expect([await daemonOn('w-2'), await returned()]).toEqual(['active', 'w-1 w-2']);
    for (const key of ['rollout', 'w-2.hold']) edit(key, undefined);
  });

  it('a setting goes no further if its canary has passed, and is down later', async () => {
    edit('w-1.kubelet.config.maxPods', 77);
    edit('w-2.kubelet', { config: { maxPods: 77 } });
    const before = await stateOf('w-1');
    await apply([0], '--no-verify --until w-2');
    expect(await on('w-2', 'cat /var/lib/kubelet/config.yaml')).toMatch(/maxPods\W+77/);

    await mustKubewright(['lab', 'cut', '--name', LAB.name, 'w-2']);
    edit('w-2.hold', true);
    expect.soft(await apply([4])).toContain('--allow failed-change=w-2');
    expect(await stateOf('w-1')).toEqual(before);
    edit('w-1.kubelet.config.maxPods', undefined);
  });

  it('a worker that is down and on hold uses up the maxUnavailable of its pool', async () => {
    await awaitLoss(cluster.machine('w-2'), cluster.operator);
    edit('pools', { storage: { maxUnavailable: 1 } });
    for (const node of ['w-1', 'w-2']) edit(`${node}.pool`, 'storage');
    edit('w-1.kubelet.config.topologyManagerScope', 'pod');
    const before = await stateOf('w-1');

    expect.soft(await apply([4])).toContain('--allow unavailable=w-2');
    for (const verb of ['drain', 'reboot']) expect.soft(await run([5], `node ${verb} w-1 --yes`)).toContain('w-2');
    expect(await stateOf('w-1')).toEqual(before);

    const said = await apply([0], '--allow unavailable=w-2');
    expect((await stateOf('w-1'))[0]).not.toBe(before[0]);
    expect.soft(said).toContain('the checks left it out. Before the run, its machine was unreachable');

    await mustKubewright(['lab', 'start', '--name', LAB.name, 'w-2']);
    await get('wait node/w-2 --for=condition=Ready --timeout=120s');
    // The wait fails if a pod vanishes, as the test pod from before the cut does.
    const awaitPods = (): Promise<string> => get('wait pods -A --all --for=condition=Ready --timeout=60s');
    await expect.poll(awaitPods, { timeout: 180_000 }).toContain('condition met');
    for (const key of ['pools', 'w-1.pool', 'w-2.pool', 'w-2.hold']) edit(key, undefined);
  });

  it('an upgrade that has broken its first worker goes no further, until --allow names that worker', async () => {
    await on('w-1', DISLIKE_NEW_KUBELET);
    const [pod, node] = await stateOf('w-2');
    const expectSpared = async (): Promise<void> => {
      expect((await stateOf('w-2')).slice(0, 2)).toEqual([pod, node]);
      expect(await on('w-2', 'kubelet --version')).toContain(FROM);
    };
    edit('kubernetes.version', TO);
    await apply([6]);
    expect(await on('w-1', 'kubelet --version')).toContain(TO);
    await expectSpared();

    await on('w-1', 'touch /run/crashes; systemctl restart --no-block kubelet');
    await awaitLoss(cluster.machine('w-1'), cluster.operator);
    expect.soft(await apply([4, 6])).toContain('--allow failed-change=w-1');
    await expectSpared();

    edit('w-1.hold', true);
    expect.soft(await apply([4])).toContain('--allow failed-change=w-1');
    await expectSpared();

    await apply([0], '--no-verify --allow failed-change=w-1');
    expect((await stateOf('w-2'))[1]).toBe(`v${TO}`);
    await expectQuarantine();
  });
});
