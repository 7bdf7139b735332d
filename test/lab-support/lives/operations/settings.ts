import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { presumedRelease } from '../../../../src/catalogue/catalogue.ts';
import { read } from '../../on-machine.ts';
import { argumentsOf, processStarts } from '../../process-starts.ts';
import type { LivingCluster } from '../living-cluster.ts';
import type { Operation, Turn } from '../operation.ts';

const FLAGS = [
  { key: 'apiServer', program: 'kube-apiserver', flag: 'event-ttl', value: '2h' },
  { key: 'controllerManager', program: 'kube-controller-manager', flag: 'kube-api-qps', value: '30' },
  { key: 'scheduler', program: 'kube-scheduler', flag: 'kube-api-qps', value: '60' },
] as const;

/** These end by design when they lose their lease. */
const LEASE_HOLDERS = /^kube-(controller|scheduler)/;

/** Returns a function that lists the programs which have started since, as `NODE PROGRAM`. */
async function watchStarts({ nodes }: LivingCluster): Promise<() => Promise<readonly string[]>> {
  const all = async (): Promise<readonly string[]> =>
    (
      await Promise.all(
        nodes.map(async ({ name, machine }) => (await processStarts(machine)).map((line) => `${name} ${line}`)),
      )
    ).flat();
  const before = await all();
  return async () =>
    (await all())
      .filter((line) => !before.includes(line) && !LEASE_HOLDERS.test(line.split(' ')[1]!))
      .map((line) => line.split(' pid ')[0]!);
}

export const changeSettings: Operation = {
  name: 'change a flag, a name of the API and a setting of kubelets',
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { key, program, flag, value } = draw.one('component', FLAGS);
    const started = await watchStarts(cluster);
    cluster.set({
      controlPlane: { [key]: { extraArgs: { [flag]: value } }, certSANs: ['k8s.example.com'] },
      kubelet: { config: { maxPods: 150 } },
    });
    const names = 'openssl s_client -connect 127.0.0.1:6443 < /dev/null 2> /dev/null | openssl x509 -noout -text';
    return {
      words: ['--yes'],
      check: async ({ hadOutage }) => {
        for (const { machine } of cluster.controlPlanes) {
          expect((await argumentsOf(machine, program)).flat()).toContain(`--${flag}=${value}`);
          expect(await read(machine, names)).toContain('k8s.example.com');
        }
        const pods = await cluster.kubectl(`get nodes -o 'jsonpath={.items[*].status.capacity.pods}'`);
        expect(pods.split(' ')).toEqual(cluster.nodes.map(() => '150'));
        const others = (await started()).filter((line) => !line.endsWith(' kubelet') && !line.endsWith(` ${program}`));
        if (!hadOutage) expect(others, 'other programs that have restarted').toEqual([]);
      },
    };
  },
};

export const putBackManualEdits: Operation = {
  name: 'undo edits that somebody has made by hand',
  after: [changeSettings],
  command: 'apply',
  prepare: async (cluster, draw) => {
    const [worker, controlPlane] = [draw.one('worker', cluster.workers), draw.one('node', cluster.controlPlanes)];
    const flags = async (): Promise<readonly string[]> =>
      (await argumentsOf(controlPlane.machine, 'kube-scheduler')).flat();
    const config = '/var/lib/kubelet/config.yaml';
    await read(worker.machine, `sed -i 's/^maxPods: .*/maxPods: 20/' ${config}; systemctl restart kubelet`);
    const manifest = '/etc/kubernetes/manifests/kube-scheduler.yaml';
    await read(controlPlane.machine, `sed -i 's/--leader-elect=true/--leader-elect=false/' ${manifest}`);
    await expect.poll(flags, { timeout: 120_000, interval: 1000 }).toContain('--leader-elect=false');
    return {
      words: ['--yes'],
      check: async () =>
        expect([await flags(), await read(worker.machine, `grep ^maxPods ${config}`)]).toEqual([
          expect.arrayContaining(['--leader-elect=true']),
          'maxPods: 150\n',
        ]),
    };
  },
};

/** Tries a setting that must fail with these words, and takes it out of the file again. */
function rejected(cluster: LivingCluster, settings: object, said: RegExp, check: () => Promise<void>): Turn {
  const undo = cluster.set(settings);
  return {
    words: ['--yes'],
    exitCode: 6,
    check: async ({ stdout, stderr }) => {
      expect(`${stdout}${stderr}`).toMatch(said);
      await check();
      undo();
      await cluster.must('apply', '--yes', '--no-verify');
    },
  };
}

export const tryBadFlag: Operation = {
  name: 'try a flag with which its component does not start',
  command: 'apply',
  isInterruptible: false,
  prepare: (cluster, draw) => {
    const { key, program } = draw.one('component', FLAGS);
    return rejected(cluster, { controlPlane: { [key]: { extraArgs: { vmodule: 'many' } } } }, /many/, async () => {
      for (const { machine } of cluster.controlPlanes)
        expect((await argumentsOf(machine, program)).map((words) => words.includes('--vmodule=many'))).toEqual([false]);
    });
  },
};

export const tryBadKubeletFlag: Operation = {
  name: 'try a flag with which the kubelet does not start',
  command: 'apply',
  isInterruptible: false,
  prepare: (cluster) =>
    rejected(cluster, { kubelet: { extraArgs: { vmodule: 'many' } } }, /many[^]*starts pods again/, async () => {
      for (const { machine } of cluster.nodes)
        expect((await argumentsOf(machine, 'kubelet')).map((words) => words.includes('--vmodule=many'))).toEqual([
          false,
        ]);
    }),
};

const nvidia = { options: { BinaryName: '/usr/bin/nvidia-container-runtime' } };
const BAD_FOR_PODS = [
  { containerd: { defaultRuntime: 'nvidia', runtimes: { nvidia } } },
  { containerd: { config: "[plugins.'io.containerd.cri.v1.runtime'.cni]\nbin_dirs = ['/opt/none']\n" } },
  { containerd: { runtimes: { runc: { options: { Root: '/dev/null/runc' } } } } },
  { kubelet: { config: { podPidsLimit: 1 } } },
];
const NODE_STATE =
  'cat /proc/sys/net/core/somaxconn; ' +
  'find /etc/containerd /etc/sysctl.d /var/lib/kubelet/config.yaml -type f -exec sha256sum {} + | sort';

export const tryBadNodeSetting: Operation = {
  name: 'try a setting with which no pod starts',
  command: 'apply',
  isInterruptible: false,
  prepare: async (cluster, draw) => {
    const bad = draw.one('setting', BAD_FOR_PODS);
    // The sysctl is in the same step as containerd, and must go back with it.
    const settings = 'kubelet' in bad ? bad : { ...bad, os: { sysctls: { 'net.core.somaxconn': 999 } } };
    const [started, state] = [await watchStarts(cluster), await cluster.onEach(cluster.nodes, NODE_STATE)];
    return rejected(cluster, settings, /no new pod starts on[^]*has undone the change/, async () => {
      expect(new Set((await started()).map((line) => line.split(' ')[0])).size, 'nodes with restarts').toBe(1);
      expect(await cluster.onEach(cluster.nodes, NODE_STATE)).toEqual(state);
    });
  },
};

const PASSWORD = 'Correct-Horse-Battery-7';
const SHOP = `apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec: { containers: [{ name: shop, image: {{ .Values.image }} }] }
---
apiVersion: v1
kind: Secret
metadata: { name: shop }
stringData: { password: {{ .Values.password | quote }} }
`;

export const installChart: Operation = {
  name: 'install a chart with a secret value',
  command: 'apply',
  prepare: (cluster) => {
    const at = (path: string): string => join(cluster.directory, path);
    mkdirSync(at('shop/templates'), { recursive: true });
    writeFileSync(at('shop/Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
    writeFileSync(at('shop/templates/all.yaml'), SHOP);
    writeFileSync(at('shop-password'), PASSWORD, { mode: 0o600 });
    cluster.note({ secrets: [...(cluster.notes.secrets ?? []), PASSWORD] });
    const shop = {
      ...{ chart: './shop', namespace: 'shop', values: { image: presumedRelease(cluster.version)!.images.pause } },
      secretValues: { password: { fromFile: 'shop-password' } },
    };
    cluster.set({ addons: { charts: { shop } } });
    const fields = '{.items[0].status.readyReplicas} {.items[1].data.password}';
    return {
      words: ['--yes'],
      check: async () =>
        expect(await cluster.kubectl(`-n shop get deployment/shop secret/shop -o 'jsonpath=${fields}'`)).toBe(
          `1 ${btoa(PASSWORD)}`,
        ),
    };
  },
};

export const removeChart: Operation = {
  name: 'remove the chart and metrics-server',
  after: [installChart],
  command: 'apply',
  prepare: (cluster) => {
    cluster.set({ addons: { charts: undefined, metricsServer: { enabled: false } } });
    const lists = ['-n shop get deployments,secrets', '-n kube-system get deployments -l k8s-app=metrics-server'];
    return {
      words: ['--allow', 'remove-addon=shop', '--yes'],
      check: async () => expect(await cluster.kubectl(...lists.map((list) => `${list} -o name`))).toBe(''),
    };
  },
};

export const changeDns: Operation = {
  name: 'change the settings of DNS, after a try that CoreDNS rejects',
  command: 'apply',
  prepare: async (cluster) => {
    const corefile = (): Promise<string> =>
      cluster.kubectl(`-n kube-system get configmap coredns -o 'jsonpath={.data.Corefile}'`);
    const before = await corefile();
    cluster.set({ dns: { extraPlugins: 'nonsense' } });
    const { stdout, stderr } = await cluster.start(['apply', '--yes']).ended;
    expect([stdout + stderr, await corefile()]).toEqual([expect.stringContaining("directive 'nonsense'"), before]);
    const stubDomains = { 'corp.example': [cluster.workers[0]!.address] };
    cluster.set({
      dns: { extraPlugins: 'log', replicas: 3, resources: { limits: { memory: '1024Mi' } }, stubDomains },
    });
    const size = `-n kube-system get deployment coredns -o 'jsonpath={.spec.replicas} {..limits.memory}'`;
    return {
      words: ['--yes'],
      check: async () =>
        expect([await cluster.kubectl(size), await corefile()]).toEqual([
          '3 1Gi',
          expect.stringContaining('corp.example:53'),
        ]),
    };
  },
};

const PROXY_RULES =
  'curl -s 127.0.0.1:10249/proxyMode; echo; iptables-save | grep -q KUBE-SVC- && echo iptables; ' +
  "nft list tables | grep -q ' kube-proxy$' && echo nftables; :";

export const changeProxyMode: Operation = {
  name: 'change kube-proxy to nftables',
  command: 'apply',
  prepare: (cluster) => {
    cluster.set({ kubeProxy: { mode: 'nftables' } });
    return {
      words: ['--yes'],
      check: async () =>
        expect(await cluster.onEach(cluster.nodes, PROXY_RULES)).toEqual(cluster.nodes.map(() => 'nftables\nnftables')),
    };
  },
};

export const changeWorker: Operation = {
  name: 'give a worker a label, a taint and the static CPU policy',
  command: 'apply',
  prepare: (cluster, draw) => {
    const { name, machine } = draw.one('worker', cluster.workers);
    const kubelet = { config: { cpuManagerPolicy: 'static', reservedSystemCPUs: '0' } };
    const settings = { labels: { disk: 'fast' }, taints: ['fast=yes:PreferNoSchedule'], kubelet };
    cluster.edit(({ nodes }) =>
      Object.assign(
        nodes.find((node) => node.name === name)!,
        settings,
      ),
    );
    return {
      words: ['--yes'],
      check: async () =>
        expect([
          await cluster.kubectl(`get nodes -l disk=fast -o 'jsonpath={..metadata.name} {..taints[*].key}'`),
          await read(machine, 'cat /var/lib/kubelet/cpu_manager_state'),
        ]).toEqual([`${name} fast`, expect.stringContaining('"policyName":"static"')]),
    };
  },
};
