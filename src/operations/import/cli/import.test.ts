import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readClusterFile } from '../../../app/files/cluster-file.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { verbs, HOSTS, folderWith, imported, type Files } from '../testing/import-bench.ts';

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
      address: '10.233.0.3',
      cache: true,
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
    expect(text.replace(/name: import-.*/, 'name: NAME')).toMatchInlineSnapshot(`
      "# Written by kubewright import from a Kubespray inventory. It was not compared with the running cluster.
      # kubewright adopt takes over that cluster, and completes this file from it.
      # kubewright explain KEY describes a key.

      apiVersion: kubewright.dev/v1alpha1
      kind: Cluster
      metadata:
        # You may choose another name, but it cannot change later.
        name: NAME
      spec:
        kubernetes:
          # TODO: fill in version. The inventory has no kube_version, and the default depends on the release of Kubespray. kubectl version shows it
          version:
        network:
          plugin: flannel
          podCIDR: 10.233.64.0/18
          serviceCIDR: 10.233.0.0/18
        dns:
          address: 10.233.0.3
          resources:
            requests:
              cpu: 100m
              memory: 70Mi
            limits:
              memory: 300Mi
        addons:
          metricsServer:
            enabled: false
        ssh:
          user: ops
        controlPlane:
          controllerManager:
            extraArgs:
              bind-address: "::"
              node-monitor-grace-period: 40s
          scheduler:
            extraArgs:
              bind-address: "::"
          etcd:
            extraArgs:
              heartbeat-interval: "250"
              election-timeout: "5000"
              snapshot-count: "100000"
              auto-compaction-retention: "8"
        kubelet:
          listenOn: node-address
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
      "left out: metallb_enabled  group_vars/k8s_cluster.yml:2  import takes only the pools on layer 2 in metallb_config. Write addresses in spec.addons.loadBalancer, and other settings as values of spec.addons.charts.metallb
      note: cp-1: no ip in the inventory. Kubespray took the address of the default route, so check the address in the file
      note: db: only etcd runs here, so these hosts are not in spec.nodes. kubewright does not log in to them
      note: cp-1: no etcd member runs here. kubewright runs one on every control plane
      note: a new cluster differs from these defaults of Kubespray
        reserved resources: CPU and memory by the size of each node, instead of 600m, 768Mi, disk space and PIDs
        shutdown: a node takes its pods out of their services, instead of the kubelet's grace period of 60s
        drains: the defaults of spec.rollout.drain, instead of 300s for a pod and 360s for a node
        CoreDNS: no autoscaler. Set spec.dns.replicas
        SELinux: not set to permissive. If your machines enforce it, set spec.machines.selinux
        kubelets: no protectKernelDefaults, so they set the same kernel settings themselves
        API servers: they reach kubelets by address instead of by DNS name
        containerd: by default, pods need no capability for ping and for ports below 1024
      TODO for a new cluster: version, address. adopt asks the running cluster
      converted: kube_network_plugin, kube_proxy_mode, enable_nodelocaldns
      not listed: 2 variables with no effect
      verdict: 1 setting will block adopt. adopt --check decides
        the group etcd  hosts.ini:1  adopt moves etcd only to 3 or more control planes, and the inventory has 1. Add control planes with Kubespray first
      adopt may need --allow adopt-untried: the inventory does not show all that decides it
      adopt needs --allow api-pause: the cluster has one control plane
      adopt may need --allow readiness-pause: if Kubernetes is older than 1.35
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
        'kube_vip_controlplane_enabled: true',
        'kube_vip_address: 192.0.2.100',
        'ipv6_stack: true',
        'kube_pods_subnet_ipv6: fd85:ee78:d8a6:8607::2:0000/112',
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
    expect(report).toMatch(/converted: .*kube_pods_subnet_ipv6/);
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
    expect(report).toMatch(new RegExp(`left out: ${variables.split(':')[0]}.*may be a secret`));
  });

  it('takes the limits of EventRateLimit with the plugin, or asks for them', async () => {
    const withLimits = (limits: string) =>
      imported({
        'hosts.ini': HOSTS,
        'group_vars/all.yml':
          'kube_apiserver_enable_admission_plugins: [NodeRestriction, EventRateLimit]\n' +
          'kube_apiserver_admission_control_config_file: true\n' +
          `kube_apiserver_admission_event_rate_limits: ${limits}`,
      });
    const { text } = await withLimits('{ one: { type: Namespace, qps: "50", burst: 100, cache_size: 2000 } }');
    expect(text).toMatch(/content: \|\n[^]*- type: Namespace\n +qps: 50\n +burst: 100\n +cacheSize: 2000\n/);
    expect(text).not.toContain('TODO');
    expect((await withLimits('"{{ a | b }}"')).text).toContain('TODO: fill in admission');
  });

  it('does not guess the port of a load balancer', async () => {
    const { spec, report } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': 'loadbalancer_apiserver: { address: 192.0.2.9, port: "{{ a | int }}" }',
    });
    expect(spec).not.toHaveProperty('endpoint');
    expect(report).toMatch(/loadbalancer_apiserver \(port\) .*only Ansible can evaluate/);
  });

  it("asks for no work on the defaults of Kubespray's sample", async () => {
    const { report } = await imported({
      'hosts.ini': HOSTS,
      'group_vars/all.yml': 'dns_domain: "{{ cluster_name }}"\nmetallb_enabled: false',
    });
    expect(report).toMatch(
      /^(note: .*\n)+( {2}.*\n)+converted: kube_version\nnot listed: 2 variables with Kubespray's default\n/,
    );
  });

  it.each<[Files, string]>([
    [{}, 'hosts.ini cannot be read: no such file or directory'],
    [{ 'hosts.ini': '#'.repeat(4 * 1024 * 1024 + 1) }, 'hosts.ini cannot be read: it has more than 4 MiB'],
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
