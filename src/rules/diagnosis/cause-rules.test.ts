import { expect, it } from 'vitest';
import { parseTrouble } from '../../facts/diagnosis/parse-trouble.ts';
import { troubleAnswer } from '../../facts/diagnosis/testing/trouble-answer.ts';
import { causeRules, findCause } from './cause-rules.ts';

type Sections = Readonly<Record<string, string>>;

const klog = (words: string): Sections => ({ kubeletlog: `E1218 16:00:00.000000     123 run.go:72] ${words}\n` });
const failing = (service: string): string =>
  `Id=${service}.service\nLoadState=loaded\nActiveState=activating\n` +
  'SubState=auto-restart\nResult=exit-code\nNRestarts=9\n';

const HELD = 'timed out waiting for: the finalizer a.io/b of Node cp-3';

/** Messages of programs from bug reports of these projects. */
const CASES: readonly (readonly [code: string, what: string, output: readonly string[], sections: Sections])[] = [
  [
    'disk-full',
    'the disk at /var/lib/etcd of n is full: 0 MiB of 1 MiB are free',
    ['write /var/lib/etcd/member/wal/0.tmp: no space left on device'],
    { disks: 'a 9000 1 8000 9% /\nb 1024 1024 0 100% /var/lib/etcd\n' },
  ],
  [
    'disk-full',
    'the kubelet of n takes no pods, because too little of a disk is free: / has 30000 MiB of 250000 MiB (12%)',
    [],
    {
      disks: 'a 256000000 1 30720000 88% /\nb 2048 0 2048 0% /run\n',
      conditions: 'n|DiskPressure|KubeletHasDiskPressure|"kubelet has disk pressure"\n',
    },
  ],
  [
    'disk-full',
    'the kubelet of n takes no pods, because it reports DiskPressure, although each disk now has 22% free or more',
    [],
    {
      disks: 'a 1000000 1 220000 78% /\n',
      conditions: 'n|DiskPressure|KubeletHasDiskPressure|"kubelet has disk pressure"\n',
    },
  ],
  ['disk-full', 'a disk of n is full', ['mkdir: cannot create directory: No space left on device'], {}],
  [
    'disk-full',
    'the disk at / of n has no inodes left for new files',
    ['touch /var/x: No space left on device'],
    { disks: 'a 9000 1 8000 9% /\n', inodes: 'a 9000 9000 0 100% /\n' },
  ],
  [
    'port-taken',
    'port 6443 of n is taken by nginx (nginx.service)',
    ['[ERROR Port-6443]: Port 6443 is in use'],
    {
      sockets:
        'socket|tcp   LISTEN 0 511 0.0.0.0:6443 0.0.0.0:* users:(("nginx",pid=7,fd=6))\n' +
        'unit|7|0::/system.slice/nginx.service\nsockets|complete\n',
    },
  ],
  [
    'etcd-rolled-back',
    'the upgrade of etcd failed on n, and kubeadm put an older copy of its data back',
    ['[upgrade/etcd] Rolling back etcd data'],
    {},
  ],
  [
    'new-version-fails',
    'kube-apiserver does not work on n with v1.37.3',
    [
      'kube-apiserver does not work on n with v1.37.3. ' +
        'kubewright restores the old static pods, except etcd. Its messages:',
    ],
    { conditions: 'n|DiskPressure|NodeStatusUnknown|"Kubelet stopped posting node status."\n' },
  ],
  [
    'etcd-full',
    'etcd accepts no changes: its database has reached its quota',
    ['Error from server: etcdserver: mvcc: database space exceeded'],
    {},
  ],
  [
    'etcd-still-full',
    'etcd still accepts no changes: its database has 1990 of 2048 MiB, and old revisions are removed',
    ['the database of etcd still has 1990 of 2048 MiB after the defragmentation'],
    {},
  ],
  [
    'port-taken',
    'port 7443 of n was taken by another process',
    ['cannot bind socket (Address already in use) for [127.0.0.1:7443]'],
    {},
  ],
  [
    'port-taken',
    'port 10250 of n was taken by another process',
    [],
    klog('"Failed to listen and serve" err="listen tcp 0.0.0.0:10250: bind: address already in use"'),
  ],
  [
    'kubelet-flags',
    'the kubelet of n does not start: it has no flag --network-plugin',
    [],
    { kubeletlog: 'Error: failed to parse kubelet flag: unknown flag: --network-plugin\n' },
  ],
  [
    'kubelet-flags',
    'the kubelet of n does not start: it does not accept this value of --max-pods',
    [],
    klog(
      '"command failed" err="failed to parse kubelet flag: ' +
        String.raw`invalid argument \"many\" for \"--max-pods\" flag: strconv"`,
    ),
  ],
  [
    'swap-on',
    'the kubelet of n does not start: swap is on',
    [],
    klog(
      '"command failed" err="failed to run Kubelet: ' +
        'running with swap on is not supported, please disable swap or set --fail-swap-on flag to false"',
    ),
  ],
  [
    'cgroup-v1',
    'the kubelet of n does not start: the node has cgroup v1',
    [],
    klog(
      '"command failed" err="failed to validate kubelet configuration, error: ' +
        'kubelet is configured to not run on a host using cgroup v1"',
    ),
  ],
  [
    'cgroup-drivers-differ',
    'the kubelet of n does not start: its cgroup driver is cgroupfs, that of the runtime is systemd',
    [],
    {
      kubeletlog:
        'F1014 19:15:43.743985 27956 server.go:271] failed to run Kubelet: misconfiguration: ' +
        'kubelet cgroup driver: "cgroupfs" is different from docker cgroup driver: "systemd"\n',
    },
  ],
  [
    'kubelet-config',
    'the kubelet of n rejects its configuration: unknown field "maxPod"',
    [],
    klog(
      '"command failed" err="failed to load kubelet config file, path: ' +
        String.raw`/var/lib/kubelet/config.yaml, error: unknown field \"maxPod\""`,
    ),
  ],
  [
    'runtime-without-cri',
    'containerd of n runs without its CRI plugin',
    ['rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService'],
    {},
  ],
  [
    'registry-silent',
    'registry registry.k8s.io does not answer n: i/o timeout',
    [],
    klog(
      '"Failed to create sandbox for pod" ' +
        String.raw`err="failed to resolve reference \"registry.k8s.io/pause:3.9\": failed to do request: ` +
        String.raw`Head \"https://registry.k8s.io/v2/pause/manifests/3.9\": dial tcp 142.251.170.82:443: i/o timeout"`,
    ),
  ],
  [
    'redirect-denied',
    'containerd on n does not follow a registry to http://192.0.2.1',
    [],
    klog(
      String.raw`"PullImage from image service failed" err="failed to do request: destination policy: ` +
        String.raw`Head \"http://192.0.2.1/x\": callscreen: blocked http://192.0.2.1/x: scheme not permitted"`,
    ),
  ],
  [
    'pods-rejected',
    'webhook pods.example does not answer, so the API server rejects the pods of DaemonSet/flannel: ' +
      'no endpoints available for service "policy"',
    [],
    {
      warnings:
        '2026|DaemonSet/flannel|FailedCreate|"Error creating: Internal error occurred: ' +
        'failed calling webhook \\"pods.example\\": failed to call webhook: ' +
        'Post \\"https://policy.x.svc:443/?timeout=10s\\": no endpoints available for service \\"policy\\""\n',
    },
  ],
  [
    'pods-rejected',
    'webhook a.example rejects what kubewright applies: no latest tags',
    ['Error from server: admission webhook "a.example" denied the request: no latest tags'],
    {},
  ],
  [
    'pods-rejected',
    'quota small rejects the pods of ReplicaSet/x: requested: pods=1, used: pods=2, limited: pods=2',
    [],
    {
      warnings:
        '2026|ReplicaSet/x|FailedCreate|"Error creating: pods \\"x-1\\" is forbidden: ' +
        'exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2"\n',
    },
  ],
  [
    'runtime-stopped',
    'containerd does not run on n: failed to load TOML',
    [],
    {
      services: failing('containerd'),
      runtimelog: 'time="2026" level=fatal msg="start" error="failed to load TOML"\n',
    },
  ],
  [
    'clock-wrong',
    'the clock of n is behind: it shows 2026-01-01T00:00:00Z, and the certificate is valid from 2026-01-01T01:00:00Z',
    [
      'x509: certificate has expired or is not yet valid: ' +
        'current time 2026-01-01T00:00:00Z is before 2026-01-01T01:00:00Z',
    ],
    {},
  ],
  [
    'certificate-expired',
    'n got an expired certificate from a server: it was valid until 2025-01-01T01:00:00Z',
    [
      'x509: certificate has expired or is not yet valid: ' +
        'current time 2026-01-01T00:00:00Z is after 2025-01-01T01:00:00Z',
    ],
    {},
  ],
  [
    'kernel-outdated',
    'the package sources of n have no modules for its running kernel 6.12.0-55.el10_0.x86_64',
    ['Error: Unable to find a match: kernel-modules-extra-6.12.0-55.el10_0.x86_64'],
    {},
  ],
  [
    'virtual-address-silent',
    'n gets no answer at the virtual IP 10.0.0.100',
    ['timed out waiting for: an API server at the virtual address 10.0.0.100'],
    {},
  ],
  [
    'packages-unavailable',
    'packages cannot be installed on n: Unable to locate package haproxy',
    ['E: Unable to locate package haproxy'],
    {},
  ],
  [
    'download-failed',
    'n cannot download a program: Could not resolve host: dl.k8s.io',
    ['curl: (6) Could not resolve host: dl.k8s.io'],
    {},
  ],
  [
    'plugin-missing',
    'pods on n get no network: its configuration names plugin calico, which is not installed',
    [],
    klog(String.raw`"Error syncing pod" err="failed to find plugin \"calico\" in path [/opt/cni/bin]"`),
  ],
  [
    'disk-slow',
    'the runtime of n does not create containers in time: its disk is slow',
    [],
    klog('"CreateContainer failed" err="failed to reserve container name kube-apiserver_0"'),
  ],
  [
    'join-unanswered',
    'no API server answered while n tried to join',
    [
      "error: error execution phase preflight: couldn't validate the identity of the API Server: " +
        'failed to request the cluster-info ConfigMap: client rate limiter Wait returned an error: ' +
        'context deadline exceeded - error from a previous attempt: EOF',
    ],
    {},
  ],
  [
    'api-unreachable',
    'n does not reach the API server at kubernetes.demo:7443: connection refused',
    ['Get "https://kubernetes.demo:7443/api/v1": dial tcp 127.0.0.1:7443: connect: connection refused'],
    {},
  ],
  [
    'kubelet-stopped',
    'the kubelet does not run on n: failed to run Kubelet: odd',
    [],
    { ...klog('"command failed" err="failed to run Kubelet: odd"'), services: failing('kubelet') },
  ],
  [
    'container-ends',
    'etcd on n ends with exit code 1: discovery failed: x',
    ['client rate limiter Wait returned an error: context deadline exceeded'],
    {
      containers:
        'ended|kube-apiserver|1|Error|/a\nlog|no etcd\nended|etcd|1|Error|/b\n' +
        'log|{"level":"fatal","msg":"discovery failed","error":"x"}\n',
    },
  ],
  [
    'container-ends',
    'etcd on n was killed: the node has too little memory',
    [],
    { containers: 'ended|etcd|137|OOMKilled|/b\n' },
  ],
  [
    'node-not-ready',
    'n is not Ready: cni plugin not initialized',
    [],
    { conditions: 'n|Ready|KubeletNotReady|"cni plugin not initialized"\n' },
  ],
  ['finalizer-stays', 'no controller has removed the finalizer a.io/b of Node cp-3', [HELD], {}],
  [
    'pods-unscheduled',
    'pod coredns-1 has no node: 0/1 nodes are available',
    ['coredns-1  0/1  Pending'],
    { warnings: '2026|Pod/coredns-1|FailedScheduling|"0/1 nodes are available"\n' },
  ],
];

it.each(CASES)('%s: %s', (code, what, output, sections) => {
  expect(findCause([{ node: 'n', output, facts: parseTrouble(troubleAnswer(sections)) }])).toMatchObject({
    code,
    what,
  });
});

it('names the flannel pod of a node without its network plugin', () => {
  const facts = parseTrouble(
    troubleAnswer({ conditions: 'n|Ready|KubeletNotReady|"NetworkReady=false reason:NetworkPluginNotReady"\n' }),
  );
  expect(findCause([{ node: 'n', output: [], facts }])?.remedy).toContain(
    '-n kube-flannel delete pod --field-selector spec.nodeName=n.',
  );
});

it('does not take a pod whose probe fails for an API server', () => {
  const output = [
    '2s  Warning  Unhealthy  pod/metrics-server-1  Liveness probe failed: ' +
      'Get "https://10.244.1.2:10250/livez": dial tcp 10.244.1.2:10250: connect: connection refused',
  ];
  expect(findCause([{ node: 'n', output, facts: parseTrouble(troubleAnswer({})) }])).toBeUndefined();
});

it('does not blame a node that the run has reset, and names the command for the finalizer of its Node', () => {
  const cp3 = (load: string) => {
    const services = `Id=kubelet.service\nLoadState=${load}\nActiveState=inactive\nSubState=dead\n`;
    const conditions = 'cp-3|Ready|NodeStatusUnknown|"Kubelet stopped posting node status."\n';
    return { node: 'cp-3', output: [], facts: parseTrouble(troubleAnswer({ services, conditions })) };
  };
  const failed = { node: 'cp-1', output: [HELD], facts: parseTrouble(troubleAnswer({})) };
  expect(findCause([failed, cp3('loaded')])?.remedy).toContain('kubectl patch node cp-3 --type=merge');
  expect([findCause([cp3('not-found')]), findCause([cp3('loaded')])?.code]).toEqual([undefined, 'node-not-ready']);
});

it('does not take SIGKILL alone for a lack of memory', () => {
  const facts = parseTrouble(troubleAnswer({ containers: 'ended|coredns|137|Error|/b\n' }));
  expect(findCause([{ node: 'n', output: [], facts }])).toBeUndefined();
});

it('does not take an etcd member for an API server', () => {
  const output = ['Get "https://10.0.0.12:2380/version": dial tcp 10.0.0.12:2380: connect: connection refused'];
  expect(findCause([{ node: 'n', output, facts: parseTrouble(troubleAnswer({})) }])).toBeUndefined();
});

it('has a case for every cause', () => {
  expect(new Set(CASES.map(([code]) => code))).toEqual(new Set(causeRules.map(({ code }) => code)));
});

it('finds none on a node that only waits for kubeadm', () => {
  const sections = {
    ...klog(
      '"command failed" err="failed to load kubelet config file, path: ' +
        '/var/lib/kubelet/config.yaml, error: open /var/lib/kubelet/config.yaml: no such file or directory"',
    ),
    services: failing('kubelet'),
    disks: 'a 9000 9000 0 100% /\n',
    sockets:
      'socket|tcp   LISTEN 0 511 0.0.0.0:6443 0.0.0.0:* users:(("kube-apiserver",pid=7,fd=6))\nsockets|complete\n',
  };
  expect(
    findCause([{ node: 'n', output: ['exit code 1'], facts: parseTrouble(troubleAnswer(sections)) }]),
  ).toBeUndefined();
});
