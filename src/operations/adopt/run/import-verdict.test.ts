import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Survey } from '../../../adoptable/facts/survey.ts';
import { adoptionProbes } from '../../../adoptable/plan/adoption-probes.ts';
import { Notes } from '../../../adoptable/plan/checks/notes.ts';
import type { FoundCluster } from '../../../adoptable/plan/found-cluster.ts';
import { readCluster } from '../../../adoptable/run/check-adoption.ts';
import { lookAtAll, surveyNodes, withSurveys } from '../../../adoptable/run/look-for-adoption.ts';
import { KUBELET_CONFIG, manifestPath, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { preflightProbes } from '../../../rules/preflight/preflight-rules.ts';
import { FOREIGN_KEYS } from '../../../sim/secrets-in-use.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import { mergeTrees, type Tree } from '../../../util/merge-trees.ts';
import type { BLOCKERS } from '../../import/inventory/kubespray/blockers.ts';
import { imported } from '../../import/testing/import-bench.ts';
import { checkOn, contextOf, draft, foreign, load } from '../testing/adopting.ts';
import { encryptLikeKubespray } from '../testing/foreign-world.ts';

const world = foreign('kubespray');
encryptLikeKubespray(world);
const context = contextOf(new SimOperator(world));
const look = await world.clock.drive(lookAtAll(draft.cluster, [...preflightProbes, ...adoptionProbes], context));
const { found, snapshot } = withSurveys(look, await world.clock.drive(surveyNodes(draft.cluster, look, context)));

const HOSTS =
  '[kube_control_plane]\ncp-1 ip=10.0.0.11\ncp-2 ip=10.0.0.12\ncp-3 ip=10.0.0.13\n' +
  '[etcd:children]\nkube_control_plane\n[kube_node]\nw-1 ip=10.0.0.21\n[all:vars]\nkube_version=1.36.3\n';
const importWith = (variables: object) =>
  imported({ 'hosts.ini': HOSTS, 'group_vars/all.json': JSON.stringify(variables) });

function reasons(cluster: FoundCluster, file = draft): string {
  const notes = new Notes();
  readCluster(file, { found: cluster, snapshot }, notes);
  return notes
    .findings()
    .flatMap(({ severity, evidence }) => (severity === 'error' ? evidence : []))
    .join('\n');
}

/** What Kubespray's templates make of a variable. */
type Change = (cluster: FoundCluster) => FoundCluster;
type Process = Survey['processes'][number];

const both =
  (first: Change, second: Change): Change =>
  (cluster) =>
    second(first(cluster));
const survey =
  (change: (old: Survey) => Partial<Survey>): Change =>
  (cluster) => ({
    ...cluster,
    nodes: cluster.nodes.map((node) => ({ ...node, survey: { ...node.survey, ...change(node.survey) } })),
  });
const edit = (path: string, change: (text: string) => string): Change =>
  survey(({ texts }) => ({ texts: new Map(texts).set(path, change(texts.get(path) ?? '')) }));
const process = (name: string, change: (old: Process) => Partial<Process>): Change =>
  survey(({ processes }) => ({
    processes: processes.map((old) => (old.name === name ? { ...old, ...change(old) } : old)),
  }));
const flag = (program: string, name: string, value: string): Change =>
  process(program, ({ args }) => ({
    args: [...args.filter((word) => !word.startsWith(`--${name}=`)), `--${name}=${value}`],
  }));
const api = (name: string, value: string): Change => flag('kube-apiserver', name, value);
const apiFile = (name: string, text: string): Change =>
  both(
    api(name, `${PKI_DIR}/a.yaml`),
    edit(`${PKI_DIR}/a.yaml`, () => text),
  );
const withFields = (text: string, fields: Tree): string => stringify(mergeTrees(parse(text) as Tree, fields));
const kubelet = (fields: Tree): Change => edit(KUBELET_CONFIG, (text) => withFields(text, fields));
const containerd = (from: string | RegExp, to: string): Change =>
  survey(({ runtime }) => ({ runtime: { ...runtime, settings: runtime.settings.replace(from, to) } }));
const kubeadm =
  (fields: Tree): Change =>
  ({ facts, nodes }) => {
    const name = 'kube-system/kubeadm-config';
    const text = withFields(facts.configMaps[name]!['ClusterConfiguration']!, fields);
    const configMaps = { ...facts.configMaps, ...foreignObjects({ [name]: { ClusterConfiguration: text } }) };
    return { nodes, facts: { ...facts, configMaps } };
  };
const otherPeers: Change = ({ facts, nodes }) => {
  const text = JSON.stringify(facts.etcdMembers).replace('10.0.0.11:2380', '10.1.0.11:2380');
  return { nodes, facts: { ...facts, etcdMembers: JSON.parse(text) as typeof facts.etcdMembers } };
};
const volumePlugins = (path: string): Change =>
  both(
    flag('kubelet', 'volume-plugin-dir', path),
    both(
      flag('kube-controller-manager', 'flex-volume-plugin-dir', path),
      survey(({ texts }) => {
        const file = manifestPath('kube-controller-manager');
        const text = texts.get(file)?.replace(/("command":\[[^\]]*)/, `$1,"--flex-volume-plugin-dir=${path}"`);
        return { texts: text === undefined ? texts : new Map(texts).set(file, text) };
      }),
    ),
  );
const ENCRYPTS = { kube_encrypt_secret_data: true };

type Case = readonly [value: unknown, change: Change, reason: string, others?: object];

const CASES: Readonly<Record<keyof typeof BLOCKERS, Case>> = {
  container_manager: ['crio', flag('kubelet', 'container-runtime-endpoint', '/run/crio/crio.sock'), 'not containerd'],
  ipv4_stack: [false, kubeadm({ networking: { podSubnet: 'fd00::/112' } }), 'the CIDRs are', { ipv6_stack: true }],
  kube_network_plugin: ['kube-ovn', kubeadm({ networking: { podSubnet: undefined } }), 'no podSubnet'],
  calico_datastore: ['etcd', survey(() => ({ pluginUsesEtcd: true })), 'its data in etcd'],
  cloud_provider: ['aws', flag('kubelet', 'cloud-provider', 'aws'), '--cloud-provider'],
  etcd_deployment_type: ['docker', process('etcd', () => ({ unit: '' })), 'etcd runs neither'],
  etcd_events_cluster_enabled: [true, api('etcd-servers-overrides', '/events#https://a:2383'), 'servers-overrides'],
  access_ip: ['10.1.0.11', otherPeers, 'only peer URL'],
  kube_apiserver_port: [8443, api('secure-port', '8443'), '--secure-port'],
  loadbalancer_apiserver_port: [8443, edit('/etc/nginx/nginx.conf', () => 'listen 127.0.0.1:8443;'), ':8443'],
  kube_api_anonymous_auth: [false, api('anonymous-auth', 'False'), '--anonymous-auth'],
  authorization_modes: [['RBAC'], api('authorization-mode', 'RBAC'), '--authorization-mode'],
  kube_webhook_token_auth: [true, apiFile('authentication-token-webhook-config-file', 'clusters: []'), 'a secret'],
  kube_webhook_authorization: [true, apiFile('authorization-webhook-config-file', 'clusters: []'), '-webhook-config'],
  kubernetes_audit_webhook: [true, apiFile('audit-webhook-config-file', 'clusters: []'), 'a secret'],
  kube_encryption_algorithm: [
    'aescbc',
    edit(FOREIGN_KEYS, (text) => text.replace('secretbox', 'aescbc')),
    'another form',
    ENCRYPTS,
  ],
  kube_encryption_resources: [
    ['pods'],
    edit(FOREIGN_KEYS, (text) => text.replace('secrets', 'pods')),
    'another form',
    ENCRYPTS,
  ],
  kubeadm_feature_gates: [['A=true'], kubeadm({ featureGates: { A: true } }), 'feature gates'],
  kubelet_rotate_certificates: [false, kubelet({ rotateCertificates: undefined }), 'rotateCertificates'],
  kubelet_authentication_token_webhook: [
    false,
    kubelet({ authentication: { webhook: { enabled: false } } }),
    'authentication',
  ],
  kubelet_authorization_mode_webhook: [false, kubelet({ authorization: { mode: 'AlwaysAllow' } }), 'authorization'],
  kubelet_healthz_port: [1024, kubelet({ healthzPort: 1024 }), 'healthzPort'],
  kubelet_healthz_bind_address: ['0.0.0.0', kubelet({ healthzBindAddress: '0.0.0.0' }), 'healthzBindAddress'],
  kubelet_cgroup_driver: ['cgroupfs', kubelet({ cgroupDriver: 'cgroupfs' }), 'cgroupDriver'],
  kubelet_flexvolumes_plugins_dir: ['/opt', volumePlugins('/opt'), '--flex-volume-plugin-dir'],
  containerd_state_dir: ['/data/c', containerd(/^/, 'state = "/data/c"\n'), 'setting state'],
  containerd_metrics_address: [':1338', containerd(/^/, 'metrics.address = ":1338"\n'), 'metrics.address'],
  containerd_debug_address: ['/run/d', containerd(/^/, 'debug.address = "/run/d"\n'), 'debug.address'],
  containerd_use_systemd_cgroup: [false, containerd('true', 'false'), 'cgroup driver'],
  containerd_registries_mirrors: [
    [{ prefix: 'a.example', mirrors: [{ host: 'http://a.example', capabilities: ['pull'] }] }],
    edit('/etc/containerd/certs.d/a.example/hosts.toml', () => '[host."http://a.example"]\ncapabilities = ["pull"]'),
    'has capabilities',
  ],
};

it.each(Object.entries(CASES))(
  'import and adopt agree that %s blocks',
  async (name, [value, change, reason, others]) => {
    const { report } = await importWith({ [name]: value, ...others });
    expect(report).toMatch(
      new RegExp(`verdict: 1 setting will block .*\n  ${name}  group_vars/all.json:1  .*\n(adopt needs|$)`),
    );
    expect(reasons(change(found))).toContain(reason);
  },
);

it.each([
  {
    calico_mtu: 1400,
    calico_vxlan_mode: 'CrossSubnet',
    kubelet_protect_kernel_defaults: true,
    kubelet_fail_swap_on: false,
  },
  { kube_network_plugin: 'cilium', cilium_enable_hubble: true, calico_datastore: 'etcd' },
  {
    containerd_storage_dir: '/var/lib/containerd',
    containerd_default_runtime: 'a',
    containerd_additional_runtimes: [{ name: 'a', type: 'io.containerd.runc.v2' }],
  },
  { kube_encryption_algorithm: 'aescbc', kubelet_custom_flags: ['--v=4'], preinstall_selinux_state: 'enforcing' },
  { kube_network_plugin: 'custom_cni', custom_cni_manifests: ['a.yaml', 'b.yaml'] },
])('adopt takes the file that import writes for %j', async (variables) => {
  const { text, report } = await importWith(variables);
  expect(report).toContain('found nothing that blocks');
  expect(reasons(found, await load(text))).toBe('');
});

it("adopt keeps none of Kubespray's defaults from the file if the cluster has other values", async () => {
  const cluster = both(
    flag('etcd', 'heartbeat-interval', '120'),
    flag('kube-scheduler', 'bind-address', '0.0.0.0'),
  )(found);
  const completed = (file: typeof draft) =>
    readCluster(file, { found: cluster, snapshot }, new Notes()).loaded!.cluster.wide;
  const { text } = await importWith({ cluster_name: 'demo' });
  expect(text).toContain('heartbeat-interval: "250"');
  expect(completed(await load(text))).toEqual(completed(draft));
});

it("neither import nor adopt asks for an --allow with Kubespray's defaults", async () => {
  const { report } = await importWith({});
  expect(report).not.toContain('--allow');
  expect((await checkOn(world)).consents).toEqual([]);
});

it('import and adopt agree that a default and a flag of the cluster file do not block', async () => {
  const usual = '/usr/libexec/kubernetes/kubelet-plugins/volume/exec';
  const { text, report } = await importWith({
    kubelet_flexvolumes_plugins_dir: usual,
    kubelet_custom_flags: ['--housekeeping-interval=20s'],
  });
  expect(report).toContain('found nothing that blocks');
  const cluster = both(volumePlugins(usual), flag('kubelet', 'housekeeping-interval', '20s'))(found);
  expect(reasons(cluster, await load(text))).toBe('');
});
