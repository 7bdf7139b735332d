import { expect } from 'vitest';
import type { StatusJson } from '../../../../src/contract/status.ts';
import { secondsToApiServerEnd, watchApiServerEnd } from '../../api-server-end.ts';
import { mustKubewright } from '../../kubewright.ts';
import { mentionsOf } from '../../mentions.ts';
import { read } from '../../on-machine.ts';
import { argumentsOf } from '../../process-starts.ts';
import { addSecondAddress } from '../../second-address.ts';
import type { Machine } from '../../test-lab.ts';
import type { Draw } from '../draw.ts';
import type { ClusterNode, LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';

export const nodeNames = async (cluster: LivingCluster): Promise<readonly string[]> =>
  (await cluster.kubectl(`get nodes -o 'jsonpath={.items[*].metadata.name}'`)).split(' ');

/** No file or object of the cluster has these names or addresses any more. */
export async function expectForgotten(cluster: LivingCluster, ...words: readonly string[]): Promise<void> {
  const machines = cluster.nodes.map(({ machine }) => machine);
  // The search must find a node that exists, or the rest proves nothing.
  expect(await mentionsOf([cluster.controlPlanes[0]!.address], machines)).not.toEqual([]);
  expect(await mentionsOf(words, machines)).toEqual([]);
}

export const power = (verb: 'cut' | 'start', { lab, name }: Machine): Promise<unknown> =>
  mustKubewright(['lab', verb, `${lab}/${name}`]);

const spare = async (cluster: LivingCluster, draw: Draw, role: Machine['role']): Promise<Machine> =>
  draw.one('spare machine', await cluster.spares(role));

/** `settingsOf`: additions to `spec`. */
export const create = (names: readonly string[], settingsOf: (draw: Draw) => object = () => ({})): Operation => ({
  name: 'create the cluster',
  needs: 'bare',
  command: 'apply',
  prepare: async (cluster, draw) => {
    await cluster.begin(names, settingsOf(draw));
    return { words: ['--yes'], check: () => cluster.must('audit') };
  },
});

export const add = (role: Machine['role']): Operation => ({
  name: `add a ${role.replace('-', ' ')}`,
  command: 'node add',
  prepare: async (cluster, draw) => {
    const { name, address } = await spare(cluster, draw, role);
    return {
      words: [`${name}=${address}`, '--role', role, '--label', 'added=yes', '--yes'],
      check: async () => expect(await cluster.kubectl('get nodes -l added=yes -o name')).toContain(`node/${name}`),
    };
  },
});

export const addWorker = add('worker');

export const removeWorker: Operation = {
  name: 'remove a worker',
  after: [addWorker],
  command: 'node remove',
  prepare: (cluster, draw) => {
    const { name, address, machine } = draw.one('worker', cluster.workers);
    return {
      words: [name, '--yes'],
      check: async () => {
        expect(await argumentsOf(machine, 'kubelet')).toEqual([]);
        await expectForgotten(cluster, name, address);
      },
    };
  },
};

export const replaceControlPlane: Operation = {
  name: 'replace a control plane',
  command: 'node replace',
  prepare: async (cluster, draw) => {
    const [old, next] = [draw.one('node', cluster.controlPlanes), await spare(cluster, draw, 'control-plane')];
    await watchApiServerEnd(old.machine);
    return {
      words: [old.name, '--with', `${next.name}=${next.address}`, '--yes'],
      check: async ({ hadOutage }) => {
        if (!hadOutage) expect(await secondsToApiServerEnd(old.machine)).toBeLessThanOrEqual(10);
        await expectForgotten(cluster, old.name, old.address);
      },
    };
  },
};

/** Its machine returns with its data. */
async function expectShutOut(cluster: LivingCluster, dead: ClusterNode): Promise<void> {
  await power('start', dead.machine);
  const hasTried = 'until crictl ps -a -q --name ^kube-apiserver$ --state running | grep -q .; do sleep 1; done';
  await read(dead.machine, hasTried);
  for (const text of await cluster.onEach(cluster.nodes, 'cat /etc/kubewright/api-proxy.cfg'))
    expect(text).not.toContain(`${dead.address}:`);
  expect(await nodeNames(cluster)).not.toContain(dead.name);
  // Its components would restart all the time, and slow the rest of the life down.
  await power('cut', dead.machine);
}

export const replaceDeadLeader: Operation = {
  name: 'replace the leader of etcd, which has died',
  command: 'node replace',
  prepare: async (cluster, draw) => {
    const leader = (await cluster.json<StatusJson>('status')).etcd.find((member) => member.leader)!.name;
    const dead = cluster.controlPlanes.find(({ name }) => name === leader)!;
    const next = await spare(cluster, draw, 'control-plane');
    await power('cut', dead.machine);
    const isLost = `--request-timeout 0 wait node/${dead.name} --for condition=Ready=Unknown --timeout 120s`;
    await expect.poll(() => cluster.kubectl(isLost), { timeout: 180_000 }).toContain('condition met');
    return {
      words: [dead.name, '--with', `${next.name}=${next.address}`, '--dead', '--yes'],
      hasTwoMembers: true,
      stops: 'pods',
      check: () => expectShutOut(cluster, dead),
    };
  },
};

export const moveControlPlane: Operation = {
  name: 'move a control plane to another address',
  // A machine that has left could not join at its first address again.
  after: [replaceControlPlane, replaceDeadLeader],
  command: 'node move',
  prepare: async (cluster, draw) => {
    const { name, address, machine } = draw.one('node', cluster.controlPlanes);
    return {
      words: [`${name}=${await addSecondAddress(machine)}`, '--yes'],
      hasTwoMembers: true,
      check: () => expectForgotten(cluster, address),
    };
  },
};

export const renameWorker: Operation = {
  name: 'rename a worker',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { name } = draw.one('worker', cluster.workers);
    await cluster.kubectl(`label node ${name} disk=ssd`, `taint node ${name} dedicated=db:PreferNoSchedule`);
    cluster.edit(({ nodes }) =>
      Object.assign(
        nodes.find((node) => node.name === name)!,
        { name: 'db-1' },
      ),
    );
    const marks = `get node db-1 -o 'jsonpath={.metadata.labels.disk} {.spec.taints[*].key}'`;
    return {
      words: ['--allow', `rejoin=${name}`, '--yes'],
      check: async () =>
        expect([await cluster.kubectl(marks), await nodeNames(cluster)]).toEqual([
          'ssd dedicated',
          expect.not.arrayContaining([name]),
        ]),
    };
  },
};

/** Adds and removes several nodes with one edit. */
export const become = (name: string, names: readonly string[], flags: readonly string[] = []): Operation => ({
  name,
  command: 'apply',
  prepare: async (cluster) => {
    const leaving = cluster.nodes.filter((node) => !names.includes(node.name));
    const nodes = await cluster.entriesOf(names);
    cluster.edit((spec) => Object.assign(spec, { nodes }));
    return {
      words: [...leaving.flatMap((node) => ['--allow', `remove=${node.name}`]), ...flags, '--yes'],
      check: async () => expect(await nodeNames(cluster)).toEqual(names),
    };
  },
});
