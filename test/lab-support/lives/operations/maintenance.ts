import { expect } from 'vitest';
import { gatewayOf } from '../../../../src/lab/lab-addresses.ts';
import { etcdctl, etcdMembers } from '../../etcd.ts';
import { read } from '../../on-machine.ts';
import { MIRRORED_PACKAGE, startMirror } from '../../package-mirror.ts';
import type { Draw } from '../draw.ts';
import type { ClusterNode, LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';

const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';

const cordoned = (cluster: LivingCluster): Promise<string> =>
  cluster.kubectl('get nodes --field-selector spec.unschedulable=true -o name');

const oneOfEach = (cluster: LivingCluster, draw: Draw): readonly ClusterNode[] => [
  draw.one('control plane', cluster.controlPlanes),
  draw.one('worker', cluster.workers),
];

/** Returns a check that these nodes have booted, and that none is left cordoned. Others boot only in an outage. */
async function watchBoots(cluster: LivingCluster, nodes: readonly ClusterNode[]) {
  const before = await cluster.onEach(cluster.nodes, BOOT_ID);
  return async (hadOutage: boolean): Promise<void> => {
    const now = await cluster.onEach(cluster.nodes, BOOT_ID);
    const booted = cluster.nodes.filter((_node, index) => now[index] !== before[index]).map(({ name }) => name);
    const names = nodes.map(({ name }) => name);
    expect(booted).toEqual(expect.arrayContaining(names));
    if (!hadOutage) expect(booted).toHaveLength(names.length);
    expect(await cordoned(cluster)).toBe('');
  };
}

export const reboot: Operation = {
  name: 'reboot a control plane and a worker',
  command: 'node reboot',
  prepare: async (cluster, draw) => {
    const nodes = oneOfEach(cluster, draw);
    const expectBoots = await watchBoots(cluster, nodes);
    return { words: [...nodes.map(({ name }) => name), '--yes'], check: ({ hadOutage }) => expectBoots(hadOutage) };
  },
};

export const rebootWorker: Operation = {
  name: 'reboot a worker',
  command: 'node reboot',
  isInterruptible: false,
  prepare: async (cluster, draw) => {
    const node = draw.one('worker', cluster.workers);
    const expectBoots = await watchBoots(cluster, [node]);
    return { words: [node.name, '--yes'], reboots: [node.name], check: () => expectBoots(false) };
  },
};

export const updateSystem: Operation = {
  name: 'update the systems, of which two need a reboot',
  command: 'os update',
  prepare: async (cluster, draw) => {
    const nodes = oneOfEach(cluster, draw);
    const mirror = await startMirror(cluster.directory, gatewayOf(cluster.lab.subnet));
    mirror.offer('1');
    await cluster.onEach(cluster.nodes, `cp -a /etc/apt /root/apt; ${mirror.use}`);
    await cluster.onEach(nodes, `apt-get update && apt-get install -y ${MIRRORED_PACKAGE}`);
    mirror.offer('2');
    const expectBoots = await watchBoots(cluster, nodes);
    return {
      words: ['--all', '--yes'],
      check: async ({ hadOutage }) => {
        mirror.close();
        await cluster.onEach(cluster.nodes, 'rm -r /etc/apt; mv /root/apt /etc/apt');
        expect(await cluster.onEach(nodes, `dpkg-query -W -f '\${Version}' ${MIRRORED_PACKAGE}`)).toEqual(['2', '2']);
        await expectBoots(hadOutage);
      },
    };
  },
};

export const drain: Operation = {
  name: 'drain a node',
  leaves: 'drained',
  command: 'node drain',
  prepare: async (cluster, draw) => {
    const hosts = async (): Promise<readonly string[]> =>
      (await cluster.kubectl(`-n life get pods -o 'jsonpath={..spec.nodeName}'`)).split(' ');
    const name = draw.one('node', (await hosts()).toSorted());
    return {
      words: [name, '--yes'],
      check: async () =>
        expect([await cordoned(cluster), await hosts()]).toEqual([`node/${name}`, expect.not.arrayContaining([name])]),
    };
  },
};

export const uncordon: Operation = {
  name: 'uncordon it',
  needs: 'drained',
  command: 'node uncordon',
  prepare: (cluster) => ({
    words: ['--all', '--yes'],
    check: async () => expect(await cordoned(cluster)).toBe(''),
  }),
};

async function versionsOf(cluster: LivingCluster): Promise<readonly string[]> {
  const said = await cluster.kubectl(
    `get nodes -o 'jsonpath={..kubeletVersion} '`,
    `-n kube-system get pods -o 'jsonpath={.items[*].spec.containers[*].image}'`,
  );
  return [
    ...new Set(
      [...said.matchAll(/(?:^| |\/kube-[a-z-]+:)v(1\.\d+\.\d+(?:-rc\.\d+)?)/g)].map(([, version]) => version!),
    ),
  ];
}

/** Somebody has changed CoreDNS by hand, which must stay. `etcd`: its version afterwards. */
export const upgrade = (version: string, etcd: string, after: readonly Operation[] = []): Operation => ({
  name: `upgrade to ${version}`,
  after,
  command: 'apply',
  prepare: async (cluster) => {
    const { machine } = cluster.controlPlanes[0]!;
    const members = await etcdMembers(machine);
    await cluster.kubectl('-n kube-system scale deployment coredns --replicas 3');
    cluster.set({ kubernetes: { version } });
    return {
      words: ['--yes'],
      check: async () => {
        expect(await versionsOf(cluster)).toEqual([version]);
        expect(await etcdMembers(machine)).toEqual(members);
        expect(await etcdctl(machine, 'endpoint status -w json')).toContain(`"version":"${etcd}"`);
        expect(await cluster.kubectl(`-n kube-system get deployment coredns -o 'jsonpath={.spec.replicas}'`)).toBe('3');
        expect(await read(machine, 'readlink /usr/local/bin/containerd')).toContain('/kubewright/store/');
        expect(await cordoned(cluster)).toBe('');
      },
    };
  },
});
