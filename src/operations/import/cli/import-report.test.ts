import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { folderWith, HOSTS, imported, verbs } from '../testing/import-bench.ts';

const THREE =
  '[kube_control_plane]\ncp-1 ip=192.0.2.1\ncp-2 ip=192.0.2.2\ncp-3 ip=192.0.2.3\n' +
  '[etcd:children]\nkube_control_plane\n[kube_node]\nw-1 ip=192.0.2.4\n[backup]\nb-1\n' +
  '[all:vars]\nansible_user=ops\nkube_version=1.36.3\nenable_nodelocaldns=false\nkube_proxy_mode=iptables\n';
const reportOf = async (variables: string, hosts = THREE): Promise<string> =>
  (await imported({ 'hosts.ini': hosts, 'group_vars/all.yml': `{ ${variables} }` })).report;

it('starts with what a new cluster lacks, and only counts variables with no effect', async () => {
  const { report } = await imported({
    'hosts.ini': THREE,
    'group_vars/backup.yml': 'backup_hour: 3',
    'group_vars/all.yml': [
      'access_ip: "{{ ip }}"\nansible_become: true\nkubeconfig_localhost: true\nauto_renew_certificates: true',
      'ingress_nginx_secure_port: 8443\nmetallb_config: { layer2: [a] }\ncilium_mtu: 1400',
      'dashboard_enabled: true\ncert_manager_enabled: true\ncert_manager_dns_config: { nameservers: [192.0.2.53] }',
    ].join('\n'),
  });
  expect(report).toMatchInlineSnapshot(`
    "left out: dashboard_enabled, cert_manager_enabled, cert_manager_dns_config  group_vars/all.yml:8 and 2 other places  import does not convert this add-on. Add it under spec.addons
    note: b-1: neither in kube_node nor in kube_control_plane, so not in spec.nodes
    note: a new cluster differs from these defaults of Kubespray
      reserved resources: CPU and memory by the size of each node, instead of 600m, 768Mi, disk space and PIDs
      shutdown: a node takes its pods out of their services, instead of the kubelet's grace period of 60s
      drains: the defaults of spec.rollout.drain, instead of 300s for a pod and 360s for a node
      CoreDNS: no autoscaler. Set spec.dns.replicas
      SELinux: not set to permissive. If your machines enforce it, set spec.machines.selinux
      kubelets: no protectKernelDefaults, so they set the same kernel settings themselves
      API servers: they reach kubelets by address instead of by DNS name
      containerd: by default, pods need no capability for ping and for ports below 1024
      Calico: the defaults of the preset, with its operator
    converted: kube_version, enable_nodelocaldns, kube_proxy_mode
    not listed: 8 variables with no effect
    verdict: import found nothing that blocks adopt. adopt --check decides
    "
  `);
});

it.each([
  ['my_ipv6_gateway: "fd00::1", ipv6_stack: true', /1 variable that import does not know .* my_ipv6_gateway/],
  ['my_dns: a, my_dir: /a, my_csi_class: b', /3 variables that import does not know .* my_dns, my_dir, my_csi_class/],
  ['calico_version: 3.30.2', /calico_version .*version of its chart/],
  ['kubelet_custom_flags: [--max-pods=17]', /as kubelet.config.maxPods[^]*found nothing that blocks/],
  ['kubelet_custom_flags: [--cert-dir=/data/k]', /may block adopt.*\n {2}kubelet_custom_flags/],
  ['helm_enabled: true', /helm_enabled .*installs no/],
  ['registry_host: a.example, github_url: "https://a.example"', /registry_host, github_url .*spec.registries/],
  ['ansible_become_method: su', /ansible_become_method .*with sudo/],
  ['ingress_nginx_enabled: "{{ a | bool }}", ingress_nginx_class: a', /ingress_nginx_class .*spec.addons/],
  ['nri_enabled: false', /left out: nri_enabled/],
  ['bin_dir: /opt/bin', /may block adopt.*\n {2}bin_dir {2}group_vars\/all.yml:1 .*Flatcar/],
])('gives a true reason for %s', async (variables, words) => expect(await reportOf(variables)).toMatch(words));

it.each([
  ['', THREE, []],
  ['kube_version: 1.35.4, enable_nodelocaldns: true, kube_proxy_mode: ipvs', THREE, []],
  ['etcd_deployment_type: kubeadm', THREE, ['needs --allow adopt-untried']],
  ['kube_network_plugin: cilium', THREE, ['needs --allow adopt-untried']],
  ['kube_version: 1.34.1', THREE, ['needs --allow readiness-pause']],
  ['', THREE.replace('w-1 ', 'w-1 kube_version=1.34.1 '), ['needs --allow readiness-pause']],
  ['kube_version: ""', THREE, ['may need --allow adopt-untried', 'may need --allow readiness-pause']],
  ['kube_vip_enabled: "{{ a | bool }}"', THREE, ['may need --allow adopt-untried']],
  ['', HOSTS, ['needs --allow api-pause']],
  [
    '',
    THREE.replace('[etcd:children]\nkube_control_plane', '[etcd]\ncp-1'),
    ['needs --allow api-pause', 'needs --allow move-etcd'],
  ],
])('names each --allow for %j (%#)', async (variables, hosts, words) =>
  expect((await reportOf(variables, hosts)).match(/(needs|may need) --allow [\w-]+/g) ?? []).toEqual(words),
);

it.each([
  [{ 'group_vars/all.yml': 'ndots: 1' }, 'group_vars'],
  [{ 'a/host_vars/cp-1.yml': 'ndots: 1' }, 'a/host_vars'],
  [{ 'a/b/group_vars/all.yml': '$ANSIBLE_VAULT;1.1;AES256\n00' }, 'a/b/group_vars/all.yml'],
])('gives no verdict if it has not read %j', async (files, unread) => {
  const { report } = await imported({ 'a/b/hosts.ini': HOSTS, ...files }, 'a/b/hosts.ini');
  expect(report.match(/^verdict[^]*/m)?.[0]).toMatch(new RegExp(`^verdict: none.*\n  ${unread} .*\n$`));
});

it("reads the variables of --playbook-dir, with Ansible's precedence", async () => {
  const folder = await folderWith({
    'inventory/hosts.ini': THREE,
    'inventory/group_vars/all.yml': 'container_manager: containerd',
    'inventory/group_vars/k8s_cluster.yml': 'ansible_user: of-group',
    'group_vars/all.yml': 'container_manager: crio\nansible_user: of-all',
  });
  const words = ['import', join(folder, 'inventory/hosts.ini'), '--out', '-', '--playbook-dir'];
  expect(await runOnBench([...words, folder], { verbs })).toMatchObject({
    stdout: expect.stringContaining('user: of-group'),
    stderr: expect.stringMatching(/will block adopt.*\n {2}container_manager/),
  });
  expect((await runOnBench([...words, join(folder, 'missing')], { verbs })).exitCode).toBe(3);
});

it('gives two inventories with the default cluster_name two names, also in folders of one name', async () => {
  const nameOf = async (hosts: string) =>
    /^ {2}name: (.*)/m.exec((await imported({ 'My_Prod/hosts.ini': hosts }, 'My_Prod/hosts.ini')).text)?.[1];
  const names = [await nameOf(HOSTS), await nameOf(HOSTS), await nameOf(`${HOSTS}cluster_name=a.example`)];
  expect(names).toEqual([expect.stringMatching(/^my-prod-\w{6}$/), expect.stringMatching(/^my-prod-/), 'a-example']);
  expect(names[0]).not.toBe(names[1]);
});

it('takes --name', async () => {
  const words = ['import', join(await folderWith({ hosts: HOSTS }), 'hosts'), '--out', '-', '--name', 'shop'];
  expect((await runOnBench(words, { verbs })).stdout).toContain('metadata:\n  name: shop\n');
});

it('has one line for all values that adopt fills in', async () => {
  const report = await reportOf('kube_version: ""', THREE.replaceAll(/ ip=.*/g, ''));
  expect(report.match(/.*(TODO|no ip).*/g)).toEqual([expect.stringMatching(/version, address \(4 times\).*adopt/)]);
});

it("lists Kubespray's variables first, each with its place, and counts those of other playbooks", async () => {
  const others = (stem: string) => Array.from({ length: 20 }, (_, index) => `${stem}_${index}: "{{ a | lower }}"`);
  const lines = [
    ...others('batch'),
    'persistent_volumes_enabled: true',
    'pod_infra_image_tag: "3.9"',
    ...others('mail'),
  ];
  const { report } = await imported({ 'hosts.ini': THREE, 'group_vars/all.yml': lines.join('\n') });
  expect(report.split('\n').filter((line) => line.startsWith('left out'))).toEqual([
    'left out: persistent_volumes_enabled  group_vars/all.yml:21  import does not convert this variable',
    'left out: pod_infra_image_tag  group_vars/all.yml:22  import does not convert this variable',
    "left out: 40 variables that import does not know as Kubespray's  group_vars/all.yml  batch_0, batch_1, batch_2, ...",
  ]);
});

it('asks for another range of MetalLB if it contains a node', async () => {
  const pools = '{ address_pools: { a: { ip_range: [192.0.2.0/25] } }, layer2: [a] }';
  expect(await reportOf(`metallb_enabled: true, metallb_config: ${pools}`)).toMatch(
    /TODO: 192.0.2.0\/25 contains the address of node cp-1/,
  );
});
