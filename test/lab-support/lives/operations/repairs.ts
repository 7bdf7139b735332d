import { expect } from 'vitest';
import { etcdMembers, GARBLE_ETCD } from '../../etcd.ts';
import { read } from '../../on-machine.ts';
import { argumentsOf } from '../../process-starts.ts';
import type { LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';
import type { ReportJson } from '../../../../src/contract/report.ts';

/** The words of the command that `verify` advises, after `kubewright apply`. It must blame only this subject. */
async function advice(cluster: LivingCluster, subject: string): Promise<readonly string[]> {
  const { findings, next } = JSON.parse((await cluster.start(['verify']).ended).stdout) as ReportJson;
  expect([findings[0]?.node, findings[0]?.title].join(' ')).toContain(subject);
  expect(next?.command).toMatch(/^kubewright apply/);
  return [...(next!.command!.match(/--allow \S+/g) ?? []).flatMap((flag) => flag.split(' ')), '--yes'];
}

/** `verify` advises only a restart. The rebuild follows when that has failed. */
async function rebuildAfterRestart(cluster: LivingCluster, node: string): Promise<readonly string[]> {
  const { exitCode, stdout, stderr } = await cluster.start(['apply', ...(await advice(cluster, node))]).ended;
  expect(exitCode, `${stderr}${stdout}`).toBe(4);
  return ['--allow', `rebuild=${node}`, '--yes'];
}

const webPodsNotOn = (cluster: LivingCluster, node: string): Promise<string> =>
  cluster.kubectl(`-n life get pods -o name --field-selector spec.nodeName!=${node}`);

export const repairFiles: Operation = {
  name: 'repair lost files of a control plane',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { name, machine } = draw.one('node', cluster.controlPlanes);
    const lost = draw.one('file', ['pki/apiserver.crt', 'pki/etcd/peer.key', 'scheduler.conf', 'pki/sa.key']);
    await read(machine, `cd /etc/kubernetes; rm ${lost}; : > manifests/kube-controller-manager.yaml`);
    return {
      words: await advice(cluster, name),
      check: () => read(machine, `cd /etc/kubernetes; [ -s ${lost} ] && pidof kube-controller-manager`),
    };
  },
};

export const repairKubelet: Operation = {
  name: 'repair a control plane whose kubelet has stopped before it saw a manifest, and whose Node object is gone',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { name, machine } = draw.one('node', cluster.controlPlanes);
    const [manifest, flag] = ['/etc/kubernetes/manifests/kube-scheduler.yaml', '--kube-api-qps=77'];
    const flags = async (): Promise<readonly string[]> => (await argumentsOf(machine, 'kube-scheduler')).flat();
    await read(machine, `sed -i 's/^\\( *- \\)kube-scheduler$/&\\n\\1${flag}/' ${manifest}`);
    await expect.poll(flags, { timeout: 120_000, interval: 1000 }).toContain(flag);
    await read(machine, `systemctl stop kubelet; sed -i /${flag}/d ${manifest}`);
    await cluster.kubectl(`delete node ${name}`);
    return {
      words: await advice(cluster, name),
      // Kubernetes deletes the pods of a deleted node.
      stops: 'pods',
      check: async () =>
        expect([await flags(), await cluster.kubectl('get nodes -l node-role.kubernetes.io/control-plane')]).toEqual([
          expect.not.arrayContaining([flag]),
          expect.stringContaining(name),
        ]),
    };
  },
};

export const repairBinding: Operation = {
  name: 'give admin.conf its rights again',
  command: 'apply',
  isInterruptible: false,
  prepare: async (cluster) => {
    const binding = 'clusterrolebinding kubeadm:cluster-admins';
    await cluster.kubectl(`delete ${binding} --wait=false`);
    return {
      words: await advice(cluster, 'lost their rights'),
      stops: 'API',
      check: () => cluster.kubectl(`get ${binding}`),
    };
  },
};

export const rebuildMember: Operation = {
  name: 'rebuild a member of etcd whose data is damaged',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { name, machine } = draw.one('node', cluster.controlPlanes);
    const idOf = async (): Promise<string> => (await etcdMembers(machine)).find((each) => each.name === name)!.id;
    const before = await idOf();
    const others = await webPodsNotOn(cluster, name);
    await read(machine, GARBLE_ETCD);
    return {
      words: await rebuildAfterRestart(cluster, name),
      hasTwoMembers: true,
      // Its kubelet asks its own API server, so its pods leave the endpoints.
      ...(others === '' && { stops: 'pods' }),
      check: async () => {
        expect(await idOf()).not.toBe(before);
        // A reset would keep the damaged data too.
        await read(machine, 'ls -d /var/lib/kubewright/kept/damaged-* && rm -r /var/lib/kubewright/kept');
      },
    };
  },
};

const GARBLE_CONTAINERD = `systemctl stop containerd; file=/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db
head -c 65536 /dev/urandom > $file; systemctl start --no-block containerd`;

export const rebuildWorker: Operation = {
  name: 'rebuild a cordoned worker whose containerd has lost its data',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { name, machine } = draw.one('worker', cluster.workers);
    await cluster.kubectl(`cordon ${name}`, `annotate node ${name} kept=yes`);
    const fields = '{.metadata.uid} {.metadata.annotations.kept} {.spec.unschedulable}';
    const marks = (): Promise<string> => cluster.kubectl(`get node ${name} -o 'jsonpath=${fields}'`);
    const before = await marks();
    const others = await webPodsNotOn(cluster, name);
    await read(machine, `mkdir -p /srv/volume; echo rows > /srv/volume/data; ${GARBLE_CONTAINERD}`);
    return {
      // The budget blocks if both replicas of the web server are on this node.
      words: [
        ...(await rebuildAfterRestart(cluster, name)),
        ...(others === '' ? ['--allow', `blocked-drain=${name}`] : []),
      ],
      stops: 'pods',
      check: async () => {
        expect([await marks(), await read(machine, 'cat /srv/volume/data; rm -r /srv/volume')]).toEqual([
          before,
          'rows\n',
        ]);
        await cluster.kubectl(`uncordon ${name}`);
      },
    };
  },
};
