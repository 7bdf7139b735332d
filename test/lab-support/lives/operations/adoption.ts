import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { defaultVersion } from '../../../../src/catalogue/catalogue.ts';
import type { ReportJson } from '../../../../src/contract/report.ts';
import { manifestPath } from '../../../../src/facts/kubernetes-paths.ts';
import { CACHE_ADDRESS, prepareSite } from '../../adoption/dns-cache.ts';
import { hostFlags, layoutOf, settleForeign } from '../../adoption/foreign-cluster.ts';
import { buildLikeKubespray } from '../../adoption/kubespray-cluster.ts';
import { spreadEtcd } from '../../adoption/spread-etcd.ts';
import { rootOf } from '../../kubeadm/install-machine.ts';
import { ask, read } from '../../on-machine.ts';
import { complaintOf } from '../../kubewright.ts';
import { secondAddressOf } from '../../second-address.ts';
import { KUBECTL, type LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';
import { endLoop, installCache } from './dns-cache.ts';
import { expectForgotten, power } from './nodes.ts';

const NODES = ['cp-1', 'cp-2', 'cp-3', 'w-1'];
/** A machine that has a member of etcd and the site's name server, and is no node. */
const SEPARATE = 'w-2';
const LEARNER = 'cp-2';
const FAULTS = ['shared-advertise-address', 'proxy-environment', 'token-endless'];

const machinesOf = ({ nodes }: LivingCluster) => nodes.map(({ machine }) => machine);
const through = (cluster: LivingCluster): readonly string[] => hostFlags(cluster.machine('cp-2'));
const layout = async (cluster: LivingCluster): Promise<object> =>
  Object.fromEntries(await layoutOf(machinesOf(cluster)));

/** Returns a check that no container of a workload has restarted, and that the Secret from the beginning is there. */
async function watchWorkloads(cluster: LivingCluster, butOn = ''): Promise<(hadOutage: boolean) => Promise<void>> {
  const pods = `pods -A -l 'app in (web,flannel)' --field-selector 'spec.nodeName!=${butOn}'`;
  const containers = (): Promise<string> =>
    cluster.kubectl(`get ${pods} -o 'jsonpath={..containerStatuses[*].containerID}'`);
  const before = await containers();
  return async (hadOutage) => {
    if (!hadOutage) expect(await containers(), 'the containers of workloads').toBe(before);
    expect(await cluster.kubectl(`get secret before -o 'jsonpath={.data.word}'`)).toBe(btoa('kept'));
  };
}

export const auditKubespray: Operation = {
  name: "audit a cluster in Kubespray's layout, whose API servers advertise the address of the first",
  needs: 'bare',
  leaves: 'foreign',
  command: 'audit',
  isInterruptible: false,
  prepare: async (cluster) => {
    const foreign = { nodes: await cluster.entriesOf(NODES), kubernetes: { version: defaultVersion } };
    cluster.note({ foreign, hasSharedAddress: true });
    await prepareSite(cluster.machines, cluster.machine(SEPARATE));
    await buildLikeKubespray(machinesOf(cluster), cluster.directory, defaultVersion, { clusterDns: CACHE_ADDRESS });
    await cluster.kubectl('-n kube-system set env daemonset/kube-proxy HTTP_PROXY=http://127.0.0.1:9');
    await read(cluster.machine('cp-1'), 'kubeadm token create --ttl 0 > /dev/null');
    await settleForeign(machinesOf(cluster), cluster.directory);
    await installCache(cluster);
    await endLoop(cluster, through(cluster), secondAddressOf(cluster.machine(SEPARATE)));
    return {
      words: through(cluster),
      exitCode: 7,
      check: ({ stdout }) =>
        expect((JSON.parse(stdout) as ReportJson).findings.map(({ code }) => code)).toEqual(
          expect.arrayContaining(FAULTS),
        ),
    };
  },
};

export const fixFindings: Operation = {
  name: 'repair the findings of the audit',
  needs: 'foreign',
  leaves: 'foreign',
  command: 'audit',
  prepare: (cluster) => ({
    words: ['--fix', ...through(cluster), '--yes'],
    check: async () => {
      cluster.note({ hasSharedAddress: false });
      expect(await cluster.kubectl('-n kube-system get configmap kubeadm-config -o yaml')).not.toContain(
        'advertise-address',
      );
      expect((await cluster.start(['audit', ...through(cluster)]).ended).stdout).not.toMatch(
        new RegExp(FAULTS.join('|')),
      );
    },
  }),
};

export const adopt: Operation = {
  name: 'adopt it through one host',
  needs: 'foreign',
  leaves: 'adopting',
  command: 'adopt',
  prepare: async (cluster) => {
    cluster.note({ layout: await layout(cluster) });
    const expectWorkloads = await watchWorkloads(cluster);
    return {
      words: [...through(cluster), '--yes'],
      check: async ({ hadOutage }) => {
        const kubelet = 'readlink /proc/$(systemctl show -p MainPID --value kubelet)/exe';
        for (const path of await cluster.onEach(cluster.nodes, kubelet)) expect(path).toContain('/kubewright/store/');
        expect(await read(cluster.machine('cp-2'), 'ctr -n k8s.io images ls')).toMatch(/\/etcd:.*pinned=pinned/);
        await expectWorkloads(hadOutage);
      },
    };
  },
};

export const undoAdoption: Operation = {
  name: 'undo the adoption',
  needs: 'adopting',
  leaves: 'foreign',
  command: 'adopt',
  prepare: async (cluster) => {
    const expectWorkloads = await watchWorkloads(cluster);
    return {
      words: ['--undo', '--yes'],
      check: async ({ hadOutage }) => {
        expect(await layout(cluster)).toEqual(cluster.notes['layout']);
        await expectWorkloads(hadOutage);
      },
    };
  },
};

/** The first try ends with a power cut of a new member of etcd that has no vote yet. */
async function cutLearner(cluster: LivingCluster, words: readonly string[]): Promise<void> {
  const [learner, { child, ended }] = [cluster.machine(LEARNER), cluster.start(['adopt', ...words])];
  const isAdded = (): boolean => existsSync(join(rootOf(learner), manifestPath('etcd')));
  await expect.poll(() => isAdded() || child.exitCode !== null, { timeout: 600_000, interval: 50 }).toBe(true);
  if (child.exitCode !== null) throw new Error(complaintOf('adopt', await ended));
  await power('cut', learner);
  await power('start', learner);
  expect((await ended).exitCode).toBe(6);
}

export const adoptWithEtcdElsewhere: Operation = {
  name: 'adopt it with members of etcd on a worker and on a separate machine, after a power cut',
  needs: 'foreign',
  leaves: 'adopting',
  command: 'adopt',
  prepare: async (cluster) => {
    const controlPlanes = cluster.controlPlanes.map(({ machine }) => machine);
    await spreadEtcd(controlPlanes, [cluster.machine('w-1'), cluster.machine(SEPARATE)]);
    const words = ['--allow', 'move-etcd', '--yes'];
    const expectWorkloads = await watchWorkloads(cluster, LEARNER);
    await cutLearner(cluster, words);
    return {
      words,
      // Those on the node that has lost its power.
      stops: 'pods',
      check: async ({ hadOutage }) => {
        expect((await ask(cluster.machine('w-1'), 'systemctl is-active etcd')).stdout).toBe('inactive\n');
        // As the manual tells the owner of a separate machine.
        await read(cluster.machine(SEPARATE), 'systemctl disable -q --now etcd');
        await expectWorkloads(hadOutage);
      },
    };
  },
};

export const finishAdoption: Operation = {
  name: 'finish the adoption',
  needs: 'adopting',
  command: 'adopt',
  prepare: (cluster) => ({
    words: ['--finish', '--yes'],
    check: async () => {
      const old = 'ls /etc/systemd/system/etcd.service /etc/ssl/etcd/ssl/ca-key.pem /var/lib/etcd/member';
      expect((await ask(cluster.machine('w-1'), old)).stdout).toBe('');
      expect((await cluster.start(['adopt', '--undo', '--yes']).ended).exitCode).toBe(5);
      // It brings the snapshots, without which verify fails.
      await cluster.must('apply', '--yes', '--no-verify');
    },
  }),
};

export const removeFirst: Operation = {
  name: 'remove the first control plane',
  command: 'node remove',
  prepare: (cluster) => {
    const { name, address, machine } = cluster.nodes.find((node) => node.name === 'cp-1')!;
    const left =
      'systemctl is-active etcd kubelet containerd | uniq; ' +
      'find /etc/kubernetes /var/lib/etcd /etc/ssl/etcd -type f 2> /dev/null; :';
    return {
      words: [name, '--yes'],
      check: async () => {
        expect(await read(machine, left)).toBe('inactive\n');
        await expectForgotten(cluster, address);
        // This is what failed in the clusters for which kubewright was written.
        const dns = `${KUBECTL} --request-timeout 0 -n kube-system rollout`;
        await cluster.onControlPlane(
          `${dns} restart deployment/coredns && ${dns} status deployment/coredns --timeout 120s`,
        );
      },
    };
  },
};
