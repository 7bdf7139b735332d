import { describe, expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterFileError, formatProblem } from './problem.ts';
import { clusterText, controlPlane, loadOptions, worker } from './testing/cluster-texts.ts';
import { clusterOf } from './testing/valid-cluster.ts';

describe('a valid file', () => {
  it('becomes a cluster with the defaults filled in', () => {
    const { wide, ssh, nodes, controlPlanes } = clusterOf(clusterText());
    expect(wide).toEqual({
      name: 'demo',
      kubernetesVersion: '1.36.3',
      endpoint: { host: 'api.demo.kubewright.internal', port: 7443 },
      network: {
        plugin: 'flannel',
        podCIDR: '10.244.0.0/16',
        serviceCIDR: '10.96.0.0/16',
        dnsDomain: 'cluster.local',
        dnsAddress: '10.96.0.10',
      },
      certSANs: [],
      args: { apiServer: [], controllerManager: [], scheduler: [], etcd: [] },
      kubeletConfig: { entries: [] },
      kubeProxyConfig: { entries: [] },
      registries: [],
      addons: { metricsServer: true },
    });
    expect(ssh).toEqual({ user: 'root' });
    expect(nodes.map(({ name, role }) => [name, role])).toEqual([
      ['cp-1', 'control-plane'],
      ['cp-2', 'control-plane'],
      ['cp-3', 'control-plane'],
      ['w-1', 'worker'],
    ]);
    expect(controlPlanes.members.map(({ name, address }) => `${name} ${address}`)).toEqual([
      'cp-1 10.0.0.11',
      'cp-2 10.0.0.12',
      'cp-3 10.0.0.13',
    ]);
  });

  it('keeps the value of a flag as it is written, and several values of one flag in order', () => {
    const text = clusterText({
      spec:
        'controlPlane: { apiServer: { extraArgs: { v: 4, goaway-chance: 0.10, ' +
        'service-account-issuer: [https://b, https://a], profiling: false } } }',
    });
    expect(clusterOf(text).wide.args.apiServer.map(({ name, value }) => `${name}=${value}`)).toEqual([
      'goaway-chance=0.10',
      'profiling=false',
      'service-account-issuer=https://b',
      'service-account-issuer=https://a',
      'v=4',
    ]);
  });

  it('takes the label that people give workers a role with', () => {
    const cluster = clusterOf(
      clusterText({
        nodes: [
          controlPlane(1),
          '{ name: w-1, address: 10.0.0.51, role: worker, labels: { node-role.kubernetes.io/worker: "" } }',
        ],
      }),
    );
    expect(cluster.nodes.map(({ name, labels }) => labels.openFor(name))).toEqual([
      {},
      { 'node-role.kubernetes.io/worker': '' },
    ]);
  });

  it('boxes what belongs to a node', () => {
    const bound = controlPlane(
      1,
      'apiServer: { extraArgs: { bind-address: 10.0.0.11 } }, labels: ' +
        '{ zone: a }, taints: ["b:NoExecute", "a=1:NoSchedule"]',
    );
    const [node, other] = clusterOf(clusterText({ nodes: [bound, controlPlane(2), controlPlane(3)] })).nodes;
    if (node === undefined || other === undefined) throw new Error('no nodes');
    expect(node.args.openFor(node.name).apiServer).toEqual([{ name: 'bind-address', value: '10.0.0.11' }]);
    expect(node.labels.openFor(node.name)).toEqual({ zone: 'a' });
    expect(node.taints.openFor(node.name)).toEqual([
      { key: 'a', value: '1', effect: 'NoSchedule' },
      { key: 'b', value: '', effect: 'NoExecute' },
    ]);
    expect(() => node.address.openFor(other.name)).toThrow('value of cp-1 asked for by cp-2');
    expect(() => JSON.stringify(node)).toThrow('value of cp-1 serialised');
  });

  it('resolves paths of keys: ~ against the home directory, others against the file', () => {
    const text = clusterText({ spec: 'ssh: { identityFile: ~/.ssh/lab, knownHostsFile: hosts }' });
    expect(clusterOf(text, '/srv/demo/cluster.yaml').ssh).toEqual({
      user: 'root',
      identityFile: '/home/ops/.ssh/lab',
      knownHostsFile: '/srv/demo/hosts',
    });
  });

  it('reaches a node its own way where it says so, and by spec.ssh for the rest', () => {
    const text = clusterText({
      spec: 'ssh: { identityFile: ~/.ssh/lab, knownHostsFile: hosts }',
      nodes: [
        controlPlane(
          1,
          'ssh: { user: ops, host: cp-1.example.com, port: 2222, jump: "ops@bastion:22,[fd00::1]", identityFile: one }',
        ),
        controlPlane(2),
        controlPlane(3),
      ],
    });
    const { sshOf, nodes } = clusterOf(text, '/srv/demo/cluster.yaml');
    expect(nodes.map(({ name }) => sshOf.get(name))).toEqual([
      {
        user: 'ops',
        host: 'cp-1.example.com',
        port: 2222,
        jump: 'ops@bastion:22,[fd00::1]',
        identityFile: '/srv/demo/one',
        knownHostsFile: '/srv/demo/hosts',
      },
      { user: 'root', identityFile: '/home/ops/.ssh/lab', knownHostsFile: '/srv/demo/hosts' },
      { user: 'root', identityFile: '/home/ops/.ssh/lab', knownHostsFile: '/srv/demo/hosts' },
    ]);
  });

  it(
    'reaches every node by the port and the jump host of spec.ssh, ' +
      'where neither the node nor its pool says another',
    () => {
      const text = clusterText({
        spec: 'ssh: { port: 2222, jump: bastion }\npools: { edge: { ssh: { port: 2200 } } }',
        nodes: [
          controlPlane(1),
          controlPlane(2, 'pool: edge'),
          controlPlane(3, 'pool: edge, ssh: { port: 22, jump: none }'),
        ],
      });
      const { ssh, sshOf, nodes } = clusterOf(text);
      expect(ssh).toEqual({ user: 'root', port: 2222, jump: 'bastion' });
      expect(nodes.map(({ name }) => sshOf.get(name))).toEqual([
        ssh,
        { ...ssh, port: 2200 },
        { ...ssh, port: 22, jump: 'none' },
      ]);
    },
  );

  it('warns without refusing', () => {
    const result = loadCluster(clusterText({ nodes: [controlPlane(1), controlPlane(2)] }), 'cluster.yaml', loadOptions);
    expect(result.ok && result.warnings.flatMap(formatProblem)).toEqual([
      'cluster.yaml:7:3: warning: there are 2 control planes [control-planes-even]',
      '  why: etcd needs 2 of 2 members, so 0 may be down. That is the same as with 1',
      '  fix: 1 or 3 control planes',
      'cluster.yaml:7:3: notice: no node takes applications [no-schedulable-node]',
      '  why: pods stay Pending unless they tolerate the taint of control planes',
      '  fix: add a worker, or set spec.controlPlane.schedulable: true',
    ]);
  });
});

describe('a file with problems', () => {
  it('explains a node-scoped flag in cluster scope', () => {
    const text = clusterText({
      spec: 'controlPlane:\n  apiServer:\n    extraArgs:\n      advertise-address: 10.0.0.11',
    });
    const result = loadCluster(text, 'cluster.yaml', loadOptions);
    expect(result.ok ? [] : result.problems.flatMap(formatProblem)).toMatchInlineSnapshot(`
      [
        "cluster.yaml:10:9: error: --advertise-address belongs to one node, not to the cluster [flag-node-scoped]",
        "  why: the address of this API server for the cluster. kubeadm stores extraArgs once for the whole cluster, so every API server would advertise this address. If its node fails, the service kubernetes, CoreDNS and metrics-server fail with it (kubeadm issue 3175, Kubespray issue 11423)",
        "  fix: remove it: each API server advertises the address of its own node, spec.nodes[].address",
      ]
    `);
  });

  it('names what is wrong below a name that is wrong itself', () => {
    const spec =
      'pools: { Storage: { taints: [none at all] } }\n' +
      "registries: { 'https://docker.io': { mirrors: [x], credentials: { username: u, password: hunter2 } } }";
    const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
    const codes = result.ok ? [] : result.problems.map(({ code }) => code);
    expect(codes).toEqual([
      'pool-name-invalid',
      'taint-invalid',
      'registry-name-invalid',
      'mirror-url-invalid',
      'secret-written',
    ]);
    expect(JSON.stringify(result)).not.toContain('hunter2');
  });

  it('names all problems at once, also those that a wrong value could hide', () => {
    const text = clusterText({
      version: '1.99.0',
      metadata: 'name: Demo',
      spec: 'netwrk: {}\nnetwork: { podCIDR: 10.0.0.0/16, plugin: 3 }',
      nodes: [controlPlane(1), '{ name: cp-1, address: 10.0.0.300, role: control-plane }', worker('label: {}')],
    });
    const result = loadCluster(text, 'cluster.yaml', loadOptions);
    expect(
      result.ok
        ? []
        : result.problems.map(({ line, column, code, message }) => `${line}:${column} ${code}: ${message}`),
    ).toMatchInlineSnapshot(`
      [
        "4:9 cluster-name-invalid: name "Demo" is not an RFC 1123 label",
        "6:26 version-unknown: Kubernetes 1.99.0 is not supported",
        "7:3 key-unknown: unknown key "netwrk": did you mean network?",
        "8:44 value-not-allowed: plugin 3 is not flannel or cilium or calico or addon or none",
        "9:3 control-planes-even: there are 2 control planes",
        "10:30 range-over-node: address 10.0.0.11 of cp-1 is in podCIDR 10.0.0.0/16",
        "11:15 node-name-duplicate: name cp-1 is also that of spec.nodes[0]",
        "11:30 address-invalid: address "10.0.0.300" is not an IPv4 address",
        "12:29 range-over-node: address 10.0.0.21 of w-1 is in podCIDR 10.0.0.0/16",
        "12:54 key-unknown: unknown key "label": did you mean labels?",
      ]
    `);
  });

  it('shows no secret', () => {
    const secret = 'abcdef.0123456789abcdef';
    const result = loadCluster(clusterText({ metadata: `name: ${secret}` }), 'cluster.yaml', loadOptions);
    expect(result.ok).toBe(false);
    expect(JSON.stringify(result)).not.toContain(secret);
  });

  it('becomes the error that a command ends with', () => {
    const result = loadCluster('', 'cluster.yaml', loadOptions);
    const error = clusterFileError(result.ok ? [] : result.problems);
    expect([error.code, error.exitCode, error.message, error.details[0]]).toEqual([
      'cluster-file-invalid',
      3,
      'cluster file cluster.yaml has a problem',
      'cluster.yaml:1:1: error: the file is empty [file-empty]',
    ]);
  });
});

it('says which flag a misspelt one was to be, and where it stands', () => {
  const result = loadCluster(
    clusterText({ spec: 'controlPlane: { apiServer: { extraArgs: { event-ttll: 2h } } }' }),
    'cluster.yaml',
    loadOptions,
  );
  expect(
    result.ok ? [] : result.problems.map(({ message, fix, line }) => ({ message, fix, hasPlace: line > 1 })),
  ).toEqual([
    {
      message: 'kube-apiserver of Kubernetes 1.36 has no flag --event-ttll: did you mean event-ttl?',
      fix: 'write event-ttl',
      hasPlace: true,
    },
  ]);
});

describe('what programs take is that of the release', () => {
  const OLD_FLAG = 'controlPlane: { controllerManager: { extraArgs: { concurrent-service-syncs: "2" } } }';
  const NEW_FLAG = 'controlPlane: { controllerManager: { extraArgs: { concurrent-disruption-syncs: "2" } } }';
  const NEW_FIELD = 'kubelet: { config: { defaultPodSysctls: { kernel.shmmax: "1" } } }';
  const problemsOf = (version: string, spec: string) => {
    const result = loadCluster(clusterText({ version, spec }), 'cluster.yaml', loadOptions);
    return (result.ok ? result.warnings : result.problems).map(({ code, message, line, column }) => ({
      code,
      message,
      place: `${line}:${column}`,
    }));
  };

  it.each([
    ['1.36.3', OLD_FLAG],
    ['1.36.99', OLD_FLAG],
    ['1.37.2', NEW_FLAG],
    ['1.37.2', NEW_FIELD],
  ])('of %s: %s', (version, spec) => expect(problemsOf(version, spec)).toEqual([]));

  it.each([
    [
      '1.37.2',
      OLD_FLAG,
      'flag-unknown',
      'kube-controller-manager of Kubernetes 1.37 has no flag --concurrent-service-syncs; ' +
        'that of 1.31, 1.32, 1.33, 1.34, 1.35, 1.36 has it',
      '7:53',
    ],
    [
      '1.36.3',
      NEW_FLAG,
      'flag-unknown',
      'kube-controller-manager of Kubernetes 1.36 has no flag --concurrent-disruption-syncs; that of 1.37, 1.38 has it',
      '7:53',
    ],
    [
      '1.36.3',
      NEW_FIELD,
      'field-unknown',
      'KubeletConfiguration of Kubernetes 1.36 has no field "defaultPodSysctls"; that of 1.37, 1.38 has it',
      '7:24',
    ],
  ])('and not of %s: %s', (version, spec, ...[code, message, place]) =>
    expect(problemsOf(version, spec)).toEqual([{ code, message, place }]),
  );

  it.each([OLD_FLAG, NEW_FLAG, NEW_FIELD])('of a release that is not known, all of any: %s', (spec) => {
    expect(problemsOf('1.30.0', spec).map(({ code }) => code)).toEqual(['version-unknown']);
  });
});

describe('a file that is no cluster file', () => {
  const SECRET = 'hunter2-Sw0rdfish';

  it.each([
    ['one line of text', SECRET],
    ['one line with a blank', `${SECRET} and more`],
    ['a text that YAML cannot end', `a: 1\n ]${SECRET}`],
    ['a header that YAML cannot read', `a: |${SECRET}\n  b`],
    ['a stray text after a map', `{ a: 1 } ${SECRET}`],
  ])('is not repeated: %s', (_, text) => {
    const result = loadCluster(text, 'token.txt', loadOptions);
    expect(result.ok).toBe(false);
    expect(JSON.stringify(result)).not.toContain(SECRET);
  });
});

it('says how to turn snapshots off', () => {
  const result = loadCluster(clusterText({ spec: 'backup: false' }), 'cluster.yaml', loadOptions);
  expect(result).toMatchObject({ problems: [{ fix: expect.stringContaining('With 0, the cluster takes no') }] });
});

it('names the keys of a map that was written as text', () => {
  const result = loadCluster(clusterText({ spec: 'rollout: { beforeDrain: [sync] }' }), 'cluster.yaml', loadOptions);
  expect(result).toMatchObject({ problems: [{ fix: 'write a map with keys such as run, where, timeoutSeconds' }] });
});
