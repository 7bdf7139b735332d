import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { readClusterFile } from '../../../app/files/cluster-file.ts';
import type { Verbs } from '../../../app/verbs.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';

type Files = Readonly<Record<string, string>>;

const verbs: Partial<Verbs> = { import: () => import('../run/import-inventory.ts') };
const HOSTS =
  '[kube_control_plane]\ncp-1 ip=192.0.2.1 ansible_host=192.0.2.1\n[etcd]\ncp-1\n' +
  '[kube_node]\nw-1 ip=192.0.2.2 ansible_host=192.0.2.2\n[all:vars]\nkube_version=v1.36.3\n';

async function folderWith(files: Files): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'import-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

async function imported(files: Files, source = 'hosts.ini') {
  const folder = await folderWith(files);
  const { exitCode, stdout, stderr } = await runOnBench(['import', join(folder, source), '--out', '-'], { verbs });
  return {
    exitCode,
    text: stdout,
    spec: (parse(stdout) as { readonly spec: Record<string, unknown> } | null)?.spec,
    report: stderr.replaceAll(`${folder}/`, ''),
  };
}

describe('import', () => {
  it('writes a file that kubewright accepts, and never replaces one', async () => {
    const folder = await folderWith({ 'hosts.ini': HOSTS });
    const out = join(folder, 'cluster.yaml');
    const run = () => runOnBench(['import', join(folder, 'hosts.ini'), '--out', out], { verbs });
    expect(await run()).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: expect.stringContaining(`wrote ${out} with 2 nodes; next: kubewright adopt --check -f ${out}\n`),
    });
    expect((await readClusterFile(out)).cluster.nodes).toHaveLength(2);
    await writeFile(out, 'mine');
    expect(await run()).toMatchObject({ exitCode: 5, stderr: expect.stringContaining('already exists') });
    expect(await readFile(out, 'utf8')).toBe('mine');
  });

  it('takes the settings of DNS', async () => {
    const variables = [
      'cluster_name: prod.example\nupstream_dns_servers: [192.0.2.53]\ndns_min_replicas: 3\ndns_memory_limit: 1Gi',
      'coredns_external_zones: [{ zones: [a.example, "b.example:53"], nameservers: [192.0.2.54] }]',
    ];
    const { spec } = await imported({ 'hosts.ini': HOSTS, 'group_vars/k8s_cluster.yml': variables.join('\n') });
    expect(spec?.['dns']).toEqual({
      domain: 'prod.example',
      replicas: 3,
      resources: { requests: { cpu: '100m', memory: '70Mi' }, limits: { memory: '1Gi' } },
      upstreams: ['192.0.2.53'],
      stubDomains: { 'a.example': ['192.0.2.54'], 'b.example': ['192.0.2.54'] },
    });
  });

  it('says in comments what is missing, and reports what it left out', async () => {
    const { text, report } = await imported({
      'hosts.ini':
        'db ip=192.0.2.9\n[kube-master]\ncp-1 ansible_ssh_host=192.0.2.1\n[kube-node]\n' +
        'w-1\n[etcd]\ndb\n[all:vars]\nansible_user=ops\nkube_network_plugin=cilium',
      'group_vars/k8s_cluster.yml':
        'kube_network_plugin: flannel\nmetallb_enabled: true\nkube_proxy_mode: iptables\nenable_nodelocaldns: no',
    });
    expect(text).toMatchInlineSnapshot(`
      "# Written by kubewright import from a Kubespray inventory. It was not compared with the running cluster.
      # kubewright adopt takes over that cluster, and completes this file from it.
      # docs/cluster-file.md describes every key.

      apiVersion: kubewright.dev/v1alpha1
      kind: Cluster
      metadata:
        # From cluster_name. You may choose another name, but it cannot change later.
        name: cluster-local
      spec:
        kubernetes:
          # TODO: fill in version. The inventory has no kube_version, and the default depends on the release of Kubespray. kubectl version shows it
          version:
        network:
          plugin: flannel
          podCIDR: 10.233.64.0/18
          serviceCIDR: 10.233.0.0/18
        addons:
          metricsServer:
            enabled: false
        ssh:
          user: ops
        nodes:
          - name: cp-1
            # A guess from the address for SSH. Compare it with kubectl get nodes -o wide.
            address: 192.0.2.1
            role: control-plane
          - name: w-1
            # TODO: fill in address. The host has no ip. kubectl get nodes -o wide shows the address
            address:
            role: worker
            ssh:
              host: w-1
      "
    `);
    expect(report).toMatchInlineSnapshot(`
      "left out: another definition overrides it, or it applies to no node
        ip  hosts.ini:1
        kube_network_plugin  hosts.ini:10
      left out: import does not convert this add-on. Add it under spec.addons
        metallb_enabled  group_vars/k8s_cluster.yml:2
      left out: spec.dns has no such setting. kubewright installs no DNS cache and no autoscaler, and leaves the resolvers of nodes as they are
        enable_nodelocaldns  group_vars/k8s_cluster.yml:4
      note: cp-1, w-1: no ip in the inventory. Kubespray took the address of the default route, so check the address in the file
      note: db: only etcd runs here, so these hosts are not in spec.nodes. kubewright does not log in to them
      note: cp-1: no etcd member runs here. kubewright runs one on every control plane
      note: adopt moves etcd only to 3 or more control planes, and the inventory has 1. Add control planes with Kubespray first
      line 12: TODO: fill in version. The inventory has no kube_version, and the default depends on the release of Kubespray. kubectl version shows it
      line 29: TODO: fill in address. The host has no ip. kubectl get nodes -o wide shows the address
      "
    `);
  });

  it('converts kube-proxy, the address of the API, dual stack and other settings', async () => {
    const { text, spec, report } = await imported({
      'hosts.ini': HOSTS.replace('[kube_node]\n', '[kube_node]\ncp-1 ip6=2001:db8::1\n').replace(
        'w-1 ',
        'w-1 ip6=2001:db8::2 ',
      ),
      'group_vars/all.yml': [
        'kube_network_plugin: flannel',
        'kube_proxy_strict_arp: true',
        'kube_proxy_metrics_bind_address: 0.0.0.0:10249',
        'kube_scheduler_bind_address: "::"',
        'kube_vip_enabled: true',
        'kube_vip_address: 192.0.2.100',
        'ipv6_stack: true',
        'kube_pods_subnet_ipv6: fd85:ee78:d8a6:8607::1:0000/112',
        'kube_service_addresses_ipv6: fd85:ee78:d8a6:8607::1000/116',
        'metallb_enabled: true',
        'metallb_config: { address_pools: { primary: { ip_range: [192.0.2.240/28] } } }',
        'local_path_provisioner_enabled: true',
      ].join('\n'),
    });
    expect(text).not.toContain('TODO');
    expect(spec).toMatchObject({
      endpoint: { virtualAddress: '192.0.2.100' },
      controlPlane: { schedulable: true, scheduler: { extraArgs: { 'bind-address': '::' } } },
      kubeProxy: { mode: 'ipvs', config: { metricsBindAddress: '0.0.0.0:10249', ipvs: { strictARP: true } } },
      network: { ipv6: { serviceCIDR: 'fd85:ee78:d8a6:8607::1000/116' } },
      addons: { loadBalancer: { addresses: ['192.0.2.240/28'] }, storage: { path: '/opt/local-path-provisioner' } },
      nodes: [{ ipv6Address: '2001:db8::1' }, { ipv6Address: '2001:db8::2' }],
    });
    expect(report).toMatch(/so the file has its default range\n +kube_pods_subnet_ipv6/);
  });

  it('keeps an unsupported version, with a TODO above it', async () => {
    const { text } = await imported({ 'hosts.ini': HOSTS.replace('1.36.3', '1.29.1') });
    expect(text).toMatch(/# TODO: Kubernetes 1\.29\.1 is not supported.*\n +version: 1\.29\.1\n/);
  });

  it('reads a folder and its variables in the order of Ansible', async () => {
    const { spec, report } = await imported(
      {
        '1.ini': HOSTS,
        'more/2.yml': 'calico_rr:\n  hosts:\n    rr-[1:2]:\n      ip: "{{ net }}.{{ last }}"',
        'hosts.bak': '[kube_node]\nold',
        'group_vars/all/a.yml': 'net: 198.51.100\nlast: 1\nansible_user: first',
        'group_vars/all/b/c': 'ansible_user: second',
        'group_vars/all/z.md': 'ansible_user: text',
        'group_vars/all.yml': 'ansible_user: hidden',
        'host_vars/rr-2.json': '{"last": 2, "kube_override_hostname": "Reflector"}',
      },
      '.',
    );
    expect(spec).toMatchObject({
      ssh: { user: 'second' },
      nodes: [
        { name: 'cp-1' },
        { name: 'w-1' },
        { name: 'rr-1', address: '198.51.100.1', role: 'worker' },
        { name: 'reflector', address: '198.51.100.2', ssh: { host: 'rr-2' } },
      ],
    });
    expect(report).toContain('note: skipped group_vars/all.yml, as Ansible does');
  });

  it('writes the virtual address and the files of the control plane', async () => {
    const { spec, text } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': [
        '{ kube_vip_enabled: true, kube_vip_controlplane_enabled: true, ' +
          'kube_vip_address: 192.0.2.100, loadbalancer_apiserver: { address: "{{ kube_vip_address }}" },',
        'kubernetes_audit: true, audit_policy_custom_rules: "- level: None\\n  users: [a]", ' +
          'kube_pod_security_use_default: true, kube_pod_security_default_enforce: restricted,',
        'kube_scheduler_profiles: ' +
          '[{ schedulerName: default-scheduler }, { schedulerName: packed }], kube_scheduler_extenders: [] }',
      ].join('\n'),
    });
    expect(spec?.['endpoint']).toEqual({ virtualAddress: '192.0.2.100' });
    const { wide } = (await readClusterFile('cluster.yaml', undefined, { text, secrets: true })).cluster;
    expect(wide.files?.map((file) => parse(file.text ?? '') as unknown)).toMatchObject([
      { plugins: [{ configuration: { defaults: { enforce: 'restricted', warn: 'restricted' } } }] },
      { rules: [{ level: 'None', users: ['a'] }] },
      { profiles: [{ schedulerName: 'default-scheduler' }, { schedulerName: 'packed' }] },
    ]);
  });

  it('asks for the CA of an identity provider', async () => {
    const { text } = await imported({
      'hosts.ini': `${HOSTS}kube_oidc_auth=true\nkube_oidc_url=https://id.example.com\nkube_oidc_ca_file=/etc/ca.pem\n`,
    });
    expect(text).toMatch(/TODO: fill in oidcCA.*\n +oidcCA:\n/);
  });

  it('carries settings over, for all nodes or for one, and leaves out those that the loader rejects', async () => {
    const { spec, report, text } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': [
        'kube_kubeadm_apiserver_extra_args: { advertise-address: "{{ ip }}", max-requests-inflight: 800 }',
        'kube_apiserver_enable_admission_plugins: [NodeRestriction, AlwaysPullImages]',
        'supplementary_addresses_in_ssl_keys: [not a name, api.example.com]',
        'loadbalancer_apiserver: { address: 192.0.2.100, port: 8443 }',
        'containerd_registries_mirrors: [{ prefix: docker.io, mirrors: [{ host: "https://mirror.example.com" }] }]',
        'http_proxy: http://proxy.example.com:3128',
        'additional_no_proxy: a.example.com,b.example.com',
        'system_memory_reserved: 1Gi',
        'etcd_quota_backend_bytes: "4294967296"',
      ].join('\n'),
      'host_vars/w-1.yml':
        'kubelet_max_pods: 50\nnode_labels: { rack: 7, kubernetes.io/os: linux }\nnode_taints: ["gpu=:NoSchedule"]',
    });
    expect(spec?.['controlPlane']).toEqual({
      certSANs: ['api.example.com'],
      apiServer: {
        extraArgs: { 'enable-admission-plugins': 'NodeRestriction,AlwaysPullImages', 'max-requests-inflight': 800 },
      },
      etcd: { extraArgs: { 'quota-backend-bytes': '4294967296' } },
    });
    expect(spec).toMatchObject({
      endpoint: { external: '192.0.2.100:8443' },
      registries: { 'docker.io': { mirrors: ['https://mirror.example.com'] } },
      proxy: { httpProxy: 'http://proxy.example.com:3128', noProxy: ['a.example.com', 'b.example.com'] },
      kubelet: { config: { systemReserved: { memory: '1Gi' } } },
      nodes: [
        { name: 'cp-1' },
        { labels: { rack: '7' }, taints: ['gpu=:NoSchedule'], kubelet: { config: { maxPods: 50 } } },
      ],
    });
    expect(text).not.toContain('TODO');
    for (const part of [
      'extra_args (advertise-address)  group_vars/all.yml:1',
      'ssl_keys (item 1)',
      'node_labels (kubernetes.io/os)',
    ])
      expect(report).toContain(part);
  });

  it('carries over kernel settings, runtimes and data folders', async () => {
    const { spec, report } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': [
        'additional_sysctl: [{ name: vm.max_map_count, value: 262144 }, { name: vm.overcommit_memory, value: 2 }]',
        'containerd_storage_dir: /data/containerd',
        'containerd_extra_runtime_args: { device_ownership_from_security_context: true }',
        'kube_network_node_prefix: 25',
      ].join('\n'),
      'host_vars/w-1.yml': [
        'containerd_additional_runtimes: [{ name: nvidia, type: io.containerd.runc.v2, ' +
          'engine: "", options: { BinaryName: /usr/bin/nvidia, Root: "", SystemdCgroup: "true" } }]',
        'kubelet_custom_flags: [--root-dir=/data/kubelet, --v=4]',
      ].join('\n'),
    });
    expect(spec?.['os']).toEqual({ sysctls: { 'vm.max_map_count': 262_144 } });
    expect(spec).toMatchObject({
      network: { nodePodPrefix: 25 },
      containerd: {
        dataDir: '/data/containerd',
        config: expect.stringContaining('"device_ownership_from_security_context" = true'),
      },
      nodes: [
        {},
        {
          kubelet: { dataDir: '/data/kubelet' },
          containerd: { runtimes: { nvidia: { options: { BinaryName: '/usr/bin/nvidia', SystemdCgroup: true } } } },
        },
      ],
    });
    for (const part of ['additional_sysctl (vm.overcommit_memory)', 'kubelet_custom_flags (item 2)'])
      expect(report).toContain(part);
  });

  it.each([
    ['[bastion]\ngate ansible_host=198.51.100.1 ansible_port=2200 ansible_user=guard', 'guard@198.51.100.1:2200'],
    ['ansible_ssh_common_args=-J ops@gate', 'ops@gate'],
    ["ansible_ssh_common_args='-o ProxyJump=gate:2200'", 'gate:2200'],
    ['ansible_ssh_extra_args=-o ProxyCommand="ssh -W %h:%p -q -p 2200 ops@gate"', 'ops@gate:2200'],
  ])('finds the jump host in %s', async (lines, jump) =>
    expect((await imported({ 'hosts.ini': `${HOSTS}${lines}` })).spec?.['ssh']).toEqual({ jump }),
  );

  it('prints no secret', async () => {
    const { text, report, exitCode } = await imported(
      {
        'hosts.ini': `${HOSTS}ansible_password=hunter2\nansible_ssh_common_args=-J ops:hunter2@gate`,
        'credentials/kubeadm_certificate_key.creds': 'hunter2',
        'vault-pass': 'hunter2',
        'group_vars/all/vault.yml': '$ANSIBLE_VAULT;1.1;AES256\nhunter2',
        'group_vars/all/main.yml': [
          'ansible_user: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  hunter2',
          'http_proxy: http://me:hunter2@proxy.example.com',
          'https_proxy: me:hunter2@proxy.example.com',
          'node_labels: { a: "{{ ansible_password }}", api-token: hunter2 }',
          'kube_kubeadm_apiserver_extra_args: { invented: hunter2 }',
          'containerd_registry_auth: [{ registry: a.example.com, username: me, password: hunter2 }]',
        ].join('\n'),
      },
      '.',
    );
    expect(exitCode).toBe(0);
    expect(`${text}${report}`).not.toContain('hunter2');
    expect(text).toContain(
      '# TODO: fill in user. ansible_user was left out, because it is encrypted with Ansible Vault',
    );
    for (const name of [
      'ansible_password',
      'http_proxy',
      'https_proxy',
      'containerd_registry_auth',
      'group_vars/all/vault.yml is encrypted',
    ])
      expect(report).toContain(name);
  });

  it.each([
    'kube_scheduler_extenders: [{ urlPrefix: "https://a.example", tlsConfig: { keyData: hunter2 } }]',
    'containerd_additional_runtimes: [{ name: a, type: io.containerd.runc.v2, options: { AuthToken: hunter2 } }]',
    'node_labels: { a: "{{ dbSecret }}" }\ndbSecret: hunter2',
  ])('leaves out the secret in %j', async (variables) => {
    const { text, report } = await imported({ 'hosts.ini': HOSTS, 'group_vars/all.yml': variables });
    expect(`${text}${report}`).not.toContain('hunter2');
    expect(report).toContain(`may be a secret\n  ${variables.split(':')[0]}`);
  });

  it('takes the limits of EventRateLimit with the plugin, or asks for them', async () => {
    const withLimits = (limits: string) =>
      imported({
        'hosts.ini': HOSTS,
        'group_vars/all.yml':
          'kube_apiserver_enable_admission_plugins: [NodeRestriction, EventRateLimit]\n' +
          `kube_apiserver_admission_event_rate_limits: ${limits}`,
      });
    const { text } = await withLimits('{ one: { type: Namespace, qps: "50", burst: 100, cache_size: 2000 } }');
    expect(text).toContain(
      '"kind":"Configuration","limits":[{"type":"Namespace","qps":50,"burst":100,"cacheSize":2000}]',
    );
    expect(text).not.toContain('TODO');
    expect((await withLimits('"{{ a | b }}"')).text).toContain('TODO: fill in admission');
  });

  it('does not guess the port of a load balancer', async () => {
    const { spec, report } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': 'loadbalancer_apiserver: { address: 192.0.2.9, port: "{{ a | int }}" }',
    });
    expect(spec).not.toHaveProperty('endpoint');
    expect(report).toContain('only Ansible can evaluate\n  loadbalancer_apiserver (port)');
  });

  it("asks for no work on the defaults of Kubespray's sample", async () => {
    const { report } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': 'dns_domain: "{{ cluster_name }}"\nmetallb_enabled: false',
    });
    expect(report).toMatch(/^left out: it is switched off\n {2}metallb_enabled .*\nnote:/);
  });

  it.each<[Files, string]>([
    [{}, 'hosts.ini cannot be read: no such file or directory'],
    [{ 'hosts.ini': '#'.repeat(4 * 1024 * 1024 + 1) }, 'hosts.ini cannot be read: it has more than 4194304 bytes'],
    [{ 'hosts.ini': '[kube_node]\nw-1' }, 'hosts.ini has no host in the group kube_control_plane'],
    [{ 'hosts.ini': HOSTS, 'host_vars/w-1.yml': 'a: 1\n\tb: 2' }, 'host_vars/w-1.yml:2: this is not valid YAML'],
  ])('rejects bad input %#', async (files, message) =>
    expect(await imported(files)).toMatchObject({ exitCode: 3, text: '', report: expect.stringContaining(message) }),
  );

  it('ends in a folder that contains itself', async () => {
    const folder = await folderWith({ 'hosts.ini': HOSTS });
    await symlink('.', join(folder, 'again'));
    expect(await runOnBench(['import', folder, '--out', '-'], { verbs })).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('folders nest more than 16 levels'),
    });
  });
});
