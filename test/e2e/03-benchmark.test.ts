import { describe, expect, it } from 'vitest';
import { benchmarkRows } from '../docs/benchmark-table.ts';
import { askEach, read } from '../lab-support/on-machine.ts';
import { isControlPlane, sharedCluster } from '../lab-support/shared-cluster.ts';
import { amountOf } from '../../src/model/quantity.ts';
import { etcdctl } from '../../src/shell/kubectl.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const NEEDLE = 'a word that nobody may read in etcd';

/** Settings that the CIS benchmark requires of a new cluster. They are the same on every control plane. */
describe('a new cluster', () => {
  const controlPlanes = () => sharedCluster().machines.filter(isControlPlane);

  it('lets root alone read what kubelets and etcd keep', async () => {
    const files =
      '/var/lib/etcd /var/lib/kubelet/config.yaml /etc/systemd/system/kubelet.service ' +
      '/etc/systemd/system/kubelet.service.d/10-kubeadm.conf /etc/kubewright/api-server/*';
    const modes = await askEach(controlPlanes(), (machine) => read(machine, `stat -c %a ${files} | tr '\\n' ' '`));
    expect([...modes.values()].map((each) => each.trim())).toEqual(
      controlPlanes().map(() => '700 600 600 600 600 600 600'),
    );
  });

  it('rejects a pod that mounts a folder of its node, on every API server', async () => {
    const spec = { containers: [{ name: 'a', image: 'none' }], volumes: [{ name: 'a', hostPath: { path: '/etc' } }] };
    const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'mounting' }, spec });
    for (const machine of controlPlanes()) {
      const create = `${KUBECTL} --server https://${machine.address}:6443 create --dry-run=server -f -`;
      expect(await read(machine, `echo '${pod}' | ${create} 2>&1 || :`)).toContain('violates PodSecurity "baseline');
    }
  });

  it('keeps CPU and memory of each node from pods, without a shared setting', async () => {
    const [first] = controlPlanes();
    type Amounts = Readonly<Record<'cpu' | 'memory', string>>;
    const { items } = JSON.parse(await read(first!, `${KUBECTL} get nodes -o json`)) as {
      readonly items: readonly { readonly status: Readonly<Record<'capacity' | 'allocatable', Amounts>> }[];
    };
    expect(items).toHaveLength(sharedCluster().machines.length);
    for (const { status } of items) {
      const kept = (name: keyof Amounts): number =>
        amountOf(name, status.capacity[name]) - amountOf(name, status.allocatable[name]);
      expect(kept('cpu')).toBeGreaterThanOrEqual(60);
      expect(kept('memory')).toBeGreaterThanOrEqual(amountOf('memory', '256Mi'));
    }
    expect(await read(first!, `${KUBECTL} -n kube-system get configmap kubelet-config -o yaml`)).not.toContain(
      'kubeReserved',
    );
  });

  it('runs its components with the flags that the page about security lists', async () => {
    const flags = benchmarkRows().filter(({ setting }) => setting.startsWith('--'));
    const missing = await askEach(controlPlanes(), async (machine) => {
      const running = await read(
        machine,
        `for name in ${[...new Set(flags.map(({ of }) => of))].join(' ')}; do ` +
          `printf '\\n%s ' "$name"; tr '\\0' ' ' < "/proc/$(pgrep -o -f "^$name ")/cmdline"; done`,
      );
      const lineOf = (name: string): readonly string[] =>
        running
          .split('\n')
          .find((line) => line.startsWith(`${name} `))
          ?.split(' ') ?? [];
      return flags.filter(({ of, setting }) => !lineOf(of).includes(setting)).map(({ check }) => check);
    });
    expect([...missing.values()].flat()).toEqual([]);
  });

  it('stores Secrets encrypted, which every control plane can read', async () => {
    const [first] = controlPlanes();
    await read(first!, `${KUBECTL} create secret generic benchmark --from-literal=word='${NEEDLE}'`);
    try {
      expect(
        await read(first!, `${etcdctl('get', '/registry/secrets/default/benchmark')} | tr -cd '[:print:]'`),
      ).toMatch(/k8s:enc:secretbox:v1:key-[0-9a-f]{8}:(?!.*nobody may read)/);
      const words = await askEach(controlPlanes(), (machine) =>
        read(
          machine,
          `${KUBECTL} --server https://${machine.address}:6443 get secret benchmark ` +
            "-o 'jsonpath={.data.word}' | base64 -d",
        ),
      );
      expect(new Set(words.values())).toEqual(new Set([NEEDLE]));
    } finally {
      await read(first!, `${KUBECTL} delete secret benchmark`);
    }
  });

  it('logs who changed what, without what is in Secrets', async () => {
    const [first] = controlPlanes();
    const kubectl = `${KUBECTL} --server https://${first!.address}:6443`;
    await read(
      first!,
      `${kubectl} create configmap benchmark --from-literal=word=logged-needle && ` +
        `${kubectl} delete configmap benchmark`,
    );
    const log = await read(first!, `grep '"name":"benchmark"' /var/log/kubernetes/audit/audit.log`);
    expect(log).toContain('"username":"kubernetes-admin"');
    expect(log).toContain('"verb":"delete"');
    expect(log).not.toContain('logged-needle');
  });
});
