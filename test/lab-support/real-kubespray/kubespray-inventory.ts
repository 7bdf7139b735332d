import { createHash } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import type { Machine } from '../test-lab.ts';

const VERSIONS = {
  kube: '1.36.3',
  calico: '3.31.7',
  containerd: '2.3.4',
  runc: '1.4.3',
  cni: '1.9.1',
  crictl: '1.36.0',
  etcd: '3.6.8',
  nerdctl: '2.2.2',
  metrics_server: '0.9.0',
} as const;

/** Kubespray's own test of its hardening guide. */
const HARDENING = 'tests/files/ubuntu24-calico-all-in-one-hardening.yml';

const CHOICES = {
  // The kernel of a lab may lack IPVS and dummy devices.
  kube_proxy_mode: 'iptables',
  enable_nodelocaldns: false,
  // Kubespray's default, which the hardening changes.
  etcd_deployment_type: 'host',
  metrics_server_enabled: true,
  // Each would need one more image.
  enable_dns_autoscaler: false,
  kubelet_csr_approver_enabled: false,
  // Kubelets pull the images, which saves Ansible some hundred tasks.
  download_container: false,
};

/** Containers share the kernel, the limits and the disk of this host. */
const LAB_LIMITS = {
  kubelet_fail_cgroup_v1: false,
  system_cpu_reserved: '50m',
  kubelet_protect_kernel_defaults: false,
  kubeadm_ignore_preflight_errors: ['SystemVerification'],
  kube_proxy_conntrack_max_per_core: 0,
  kube_proxy_conntrack_min: 0,
  containerd_limit_open_file_num: 20_000,
  containerd_base_runtime_spec_rlimit_nofile: 20_000,
  containerd_extra_runtime_args: { restrict_oom_score_adj: true },
  calico_node_extra_envs: { FELIX_XDPENABLED: 'false' },
  eviction_hard: { 'memory.available': '100Mi', 'nodefs.available': '5%', 'imagefs.available': '5%' },
  kubelet_image_gc_high_threshold: 95,
  kubelet_image_gc_low_threshold: 94,
};

interface Wishes {
  readonly checkout: string;
  readonly directory: string;
  /** As nodes reach it. */
  readonly mirror: string;
  readonly isHardened: boolean;
}

export const inventoryIn = (directory: string): string => join(directory, 'inventory/hosts.yaml');

/** Writes Kubespray's sample. Control planes run workloads too. */
export async function writeInventory(
  machines: readonly Machine[],
  { checkout, directory, mirror, isHardened }: Wishes,
): Promise<void> {
  const groupVariables = join(directory, 'inventory/group_vars');
  cpSync(join(checkout, 'inventory/sample/group_vars'), groupVariables, { recursive: true });
  const scenario = parse(readFileSync(join(checkout, HARDENING), 'utf8')) as Record<string, unknown>;
  const { cloud_image: _image, mode: _mode, ...hardening } = scenario;
  const variables = { ...(isHardened && hardening), ...CHOICES, ...LAB_LIMITS, ...(await downloadsFrom(mirror)) };
  writeFileSync(join(groupVariables, 'k8s_cluster/zz-lab.yml'), stringify(variables, { version: '1.1' }));

  const { identityFile, knownHostsFile } = labPaths(machines[0]!.lab);
  const vars = {
    ansible_user: 'root',
    ansible_ssh_private_key_file: identityFile,
    ansible_ssh_common_args: `-o UserKnownHostsFile=${knownHostsFile}`,
    ansible_python_interpreter: '/usr/bin/python3',
  };
  const group = (members: readonly Machine[]): object => ({
    hosts: Object.fromEntries(members.map(({ name, address }) => [name, { ansible_host: address, ip: address }])),
  });
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const children = { kube_control_plane: group(controlPlanes), etcd: group(controlPlanes), kube_node: group(machines) };
  writeFileSync(inventoryIn(directory), stringify({ all: { vars, children } }));
}

/** A mirror may have its own builds, so the checksums are those of its files. */
async function downloadsFrom(mirror: string): Promise<object> {
  const variables: Record<string, unknown> = {
    github_url: `${mirror}/github.com`,
    dl_k8s_io_url: `${mirror}/dl.k8s.io`,
    containerd_registries_mirrors: ['registry.k8s.io', 'docker.io', 'quay.io'].map((prefix) => ({
      prefix,
      mirrors: [{ host: mirror, capabilities: ['pull', 'resolve'], skip_verify: true }],
    })),
  };
  for (const [name, version] of Object.entries(VERSIONS)) variables[`${name}_version`] = version;
  for (const [name, path] of Object.entries(downloadPaths())) {
    const answer = await fetch(`${mirror}/${path}`);
    if (!answer.ok) throw new Error(`the mirror lacks ${path}`);
    const bytes = Buffer.from(await answer.arrayBuffer());
    variables[`${name}_checksum`] = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  }
  return variables;
}

function downloadPaths(): Readonly<Record<string, string>> {
  const { kube, calico, containerd, runc, cni, crictl, etcd, nerdctl } = VERSIONS;
  const kubernetes = `dl.k8s.io/release/v${kube}/bin/linux/amd64`;
  const at = (repository: string, version: string): string => `github.com/${repository}/releases/download/v${version}`;
  return {
    kubeadm_binary: `${kubernetes}/kubeadm`,
    kubectl_binary: `${kubernetes}/kubectl`,
    kubelet_binary: `${kubernetes}/kubelet`,
    calicoctl_binary: `${at('projectcalico/calico', calico)}/calicoctl-linux-amd64`,
    containerd_archive: `${at('containerd/containerd', containerd)}/containerd-${containerd}-linux-amd64.tar.gz`,
    runc_binary: `${at('opencontainers/runc', runc)}/runc.amd64`,
    cni_binary: `${at('containernetworking/plugins', cni)}/cni-plugins-linux-amd64-v${cni}.tgz`,
    crictl_binary: `${at('kubernetes-sigs/cri-tools', crictl)}/crictl-v${crictl}-linux-amd64.tar.gz`,
    etcd_binary: `${at('etcd-io/etcd', etcd)}/etcd-v${etcd}-linux-amd64.tar.gz`,
    nerdctl_archive: `${at('containerd/nerdctl', nerdctl)}/nerdctl-${nerdctl}-linux-amd64.tar.gz`,
  };
}
