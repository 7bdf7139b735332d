import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { knownRelease } from '../../../src/app/releases/settle-release.ts';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { quote } from '../../../src/shell/quote.ts';
import { copyTo } from '../../lab-support/kubeadm/install-machine.ts';
import { mustKubewright, ROOT } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwleave', subnet: '10.88.182.0/24', controlPlanes: 1, workers: 1 };
const TO = '1.36.8';
const SOON = { timeout: 300_000, interval: 3000 };
const DOWNLOADS = 'root/downloads';

const PAGE = readFileSync(join(ROOT, 'docs/leave.md'), 'utf8');
const blocksOf = (language: string): readonly string[] =>
  [...PAGE.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, 'gm'))].map(([, body = '']) => body);
const [JOIN = '', RENEW = '', FIRST = '', OTHERS = '', KUBELET = '', ...UNTESTED] = blocksOf('sh');

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
let controlPlane: Machine;
let worker: Machine;

/** As root. Lab machines share a kernel that kubeadm may not accept. */
function fromPage(machine: Machine, commands: string): Promise<string> {
  const lines = commands.replaceAll('--patches', '--ignore-preflight-errors SystemVerification $&');
  const script = `(set -e; sudo() { "$@"; }; mkdir -p /${DOWNLOADS}; cd /${DOWNLOADS}\n${lines}\n)`;
  return read(machine, script, { deadlineMs: 900_000 });
}

const kubectl = (words: string): Promise<string> =>
  read(controlPlane, `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 20s ${words}`);

/** Both nodes are Ready, and the API server trusts the worker's kubelet. */
const expectWorking = (version: string): Promise<void> =>
  vi.waitFor(async () => {
    expect((await kubectl('get nodes --no-headers')).match(new RegExp(` Ready .* v${version}$`, 'gm'))).toHaveLength(2);
    expect(await kubectl('get --raw /api/v1/nodes/w-1/proxy/healthz')).toBe('ok');
    await kubectl('-n kube-system rollout status daemonset/kube-proxy --timeout 10s');
    await kubectl('-n kube-system rollout status deployment/coredns --timeout 10s');
  }, SOON);

beforeAll(async () => {
  await clearLab(LAB);
  const machines = await raiseLab(LAB);
  [controlPlane, worker] = ['cp-1', 'w-1'].map((name) => machines.find((each) => each.name === name)) as [
    Machine,
    Machine,
  ];
  await writeClusterFile(LAB.name, clusterFile, {}, { kubernetes: { version: '1.36.3' } });
  await mustKubewright(['apply', '-f', clusterFile, '--yes', '--source', 'go']);
  await kubectl('create secret generic before --from-literal key=value');
});
afterAll(() => clearLab(LAB));

describe('the commands of the page for leaving kubewright', () => {
  it('are all in this test', () => expect([KUBELET === '', UNTESTED]).toEqual([false, []]));

  it('join a worker', async () => {
    // The machine keeps the files that the page asks to copy, and forgets the pod subnet of its old Node.
    await read(
      worker,
      'kubeadm reset --force && { ip link delete cni0; ip link delete flannel.1; rm -r /run/flannel; }',
    );
    await kubectl('delete node w-1');
    await kubectl('delete pods -A --field-selector spec.nodeName=w-1 --force');
    await kubectl(`-n kube-system patch configmap kubewright-addresses -p '{"data":{"w-1":null,"own_w-1":null}}'`);
    const printed = await fromPage(controlPlane, JOIN.replace('w-4', 'w-1').replace('10.0.0.24', worker.address));
    const [command] = /^kubeadm join .*/m.exec(printed)!;
    expect(await fromPage(worker, `${command} --patches /etc/kubewright/patches`)).toContain('has joined the cluster');
    await expectWorking('1.36.3');
  });

  it('renew the certificates', async () => {
    const served = (): Promise<string> =>
      read(
        controlPlane,
        'openssl s_client -connect 127.0.0.1:6443 < /dev/null 2> /dev/null | openssl x509 -noout -serial',
      );
    const before = await served();
    await fromPage(controlPlane, RENEW);
    await vi.waitFor(async () => expect(await served()).not.toBe(before), SOON);
    await expectWorking('1.36.3');
  });

  it('upgrade to a patch release, and keep etcd from starting empty', async () => {
    // The lab has no registry, so the images come with the binaries.
    const names = ['kubeadm', 'kubelet', 'kubectl', 'images-control-plane', 'images-node'] as const;
    const artifacts = await ensureArtifacts((await knownRelease(TO))!, names, { signal: new AbortController().signal });
    const paths = names.map((name) => artifacts.get(name)!.path);
    const imports = paths.slice(-2).map((path) => `ctr -n k8s.io images import --local ${basename(path)}`);
    for (const machine of [controlPlane, worker]) {
      await copyTo(machine, DOWNLOADS, paths);
      await fromPage(machine, imports.join('\n'));
    }
    await read(controlPlane, `printf %s ${quote(blocksOf('json')[0]!)} > '/etc/kubewright/patches/etcd9+json.yaml'`);
    await fromPage(controlPlane, FIRST);
    await fromPage(worker, OTHERS);
    for (const machine of [controlPlane, worker]) await fromPage(machine, KUBELET);
    await expectWorking(TO);
    expect(await kubectl('get --raw /version')).toContain(`"v${TO}"`);
    expect(await read(controlPlane, 'cat /etc/kubernetes/manifests/etcd.yaml')).toContain(
      '--initial-cluster-state=existing',
    );
    expect(await kubectl('get secret before -o jsonpath={.data.key}')).toBe(btoa('value'));
  });
});
