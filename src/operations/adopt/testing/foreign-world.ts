import { stringify } from 'yaml';
import { ETCD_CERTIFICATE_FILES } from '../../../adoptable/facts/etcd-certificate-files.ts';
import { NODE_LIST } from '../../../facts/kubelet-addresses.ts';
import {
  ADMIN_CONF,
  KUBELET_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  MANIFESTS_DIR,
  PKI_DIR,
  SUPER_ADMIN_CONF,
  manifestPath,
} from '../../../facts/kubernetes-paths.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { FILE_FOLDERS } from '../../../model/control-plane-files.ts';
import { ENCRYPTION_FLAG, PLAIN_TEXT, encryptionConfig } from '../../../model/encryption-config.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { LOCAL_BALANCERS, UNIT_ETCD_CA } from '../../../adoptable/plan/found-cluster.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { API_SERVER_DIR } from '../../../shell/remote-paths.ts';
import { sha256 } from '../../../util/sha256.ts';
import { unitMemberName } from './adoption-effects.ts';
import { ETCD_UNIT_COMMAND } from '../../../sim/encode-survey.ts';
import { parseYamlOnce, type ClusterDocument } from '../../../sim/kubeadm-documents.ts';
import { writeManifests } from '../../../sim/kubeadm-files.ts';
import { NO_LINES } from '../../../sim/ledger-on-disk.ts';
import { FOREIGN_KEYS } from '../../../sim/secrets-in-use.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { makeOlder } from '../../../sim/testing/older-world.ts';
import { calicoAgent, DNS_CACHE_AGENT } from '../../../sim/sim-agents.ts';

/**
 * `kubespray`: etcd as a unit, a balancer on workers, the shared advertise-address, ipvs, a DNS cache and Calico.
 * `kubeadm`: no endpoint.
 */
export type Layout = 'kubespray' | 'kubeadm';

const AGENTS = [
  ['kube-system/DaemonSet/calico-node', calicoAgent()],
  ['kube-system/DaemonSet/nodelocaldns', DNS_CACHE_AGENT],
] as const;
const SERVING = `${PKI_DIR}/apiserver.crt`;
const UNITS = '/etc/systemd/system';
const flags = (values: Readonly<Record<string, string>>): object => ({
  extraArgs: Object.entries(values).map(([name, value]) => ({ name, value })),
});

/** Changes a deployed cluster into one that other software has made. */
export function makeForeign(world: SimWorld, cluster: Cluster, layout: Layout): void {
  makeOlder(world, cluster);
  const objects = present(world.cluster);
  const controlPlanes = [...world.machines.values()].filter((machine) => world.memberOf(machine) !== undefined);
  const server = `https://${present(controlPlanes[0]).address}:6443`;
  const { controlPlaneEndpoint: _endpoint, ...held } = parseYamlOnce<ClusterDocument>(
    present(objects.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration']),
  );
  const document = {
    ...held,
    clusterName: 'cluster.local',
    controllerManager: {},
    ...(layout === 'kubespray' && ofKubespray(controlPlanes)),
  } as unknown as ClusterDocument;
  for (const machine of world.machines.values()) {
    removeKubewright(machine, layout);
    if (controlPlanes.includes(machine)) changeControlPlane(world, machine, { document, layout, server });
    else
      machine.configure(KUBELET_CONF, {
        ...machine.facts.kubeconfigs[KUBELET_CONF],
        server: layout === 'kubespray' ? 'https://localhost:6443' : server,
      });
    if (layout === 'kubespray' && !controlPlanes.includes(machine))
      machine.write(present(LOCAL_BALANCERS[0]), 'kind: Pod\n');
    if (layout === 'kubespray') addInterfaces(machine);
    machine.start('kubelet.service');
    machine.hasRegistered = true;
  }
  const { 'kube-system/kubewright': _own, [NODE_LIST]: _list, ...others } = objects.configMaps;
  const proxy = {
    ...parseYamlOnce<object>(present(others['kube-system/kube-proxy']?.['config.conf'])),
    ...(layout === 'kubespray' && { mode: 'ipvs', ipvs: { strictARP: true }, hostnameOverride: 'cp-1' }),
  };
  objects.configMaps = {
    ...others,
    ...foreignObjects({
      'kube-system/kubeadm-config': { ClusterConfiguration: stringify(document) },
      'kube-system/kube-proxy': { 'config.conf': stringify(proxy), 'kubeconfig.conf': `    server: ${server}\n` },
      'kube-public/cluster-info': {
        kubeconfig: present(others['kube-public/cluster-info']?.['kubeconfig']).replace(
          /server: .*/,
          `server: ${server}`,
        ),
      },
    }),
  };
  const own = Object.entries(objects.workloads).filter(([name]) => /coredns|kube-proxy|flannel/.test(name));
  objects.workloads = Object.fromEntries(
    own.flatMap(([name, workload]) =>
      layout === 'kubespray' && name.includes('flannel')
        ? AGENTS.map(([each, agent]) => [each, { ...workload, annotations: {}, images: [agent.image], agent }])
        : [[name, { ...workload, annotations: {} }]],
    ),
  );
}

/** kubeadm gives this mount to the controller manager. Simulated manifests have only the mounts of the user. */
export const withPkiMount = (manifest: string): string =>
  manifest
    .replace('"volumeMounts":[', `$&{"name":"k8s-certs","mountPath":"${PKI_DIR}"}`)
    .replace('"volumes":[', `$&{"name":"k8s-certs","hostPath":{"path":"${PKI_DIR}"}}`);

/**
 * Changes a deployed cluster into one that only kubeadm has made, with the same settings. The files that flags name
 * move out of kubewright's folder.
 */
export function makeByKubeadm(world: SimWorld, cluster: Cluster): void {
  const moved = (text: string): string => text.replaceAll('/etc/kubewright/', '/etc/kubernetes/own/');
  const textsOf = (folders: readonly string[]) =>
    [...world.machines.values()].flatMap((machine) =>
      folders.flatMap((folder) => machine.paths(folder)).map((path) => [machine, path, machine.text(path)] as const),
    );
  const named = textsOf([API_SERVER_DIR, FILE_FOLDERS.scheduler]);
  makeOlder(world, cluster);
  const written = [...named, ...textsOf([MANIFESTS_DIR])];
  const { 'kube-system/kubeadm-config': held = {} } = present(world.cluster).configMaps;
  const served = new Map([...world.machines.values()].map((each) => [each, each.facts.certificates[SERVING]]));
  makeForeign(world, cluster, 'kubeadm');
  present(world.cluster).configMaps = { ...present(world.cluster).configMaps, 'kube-system/kubeadm-config': held };
  for (const [machine, certificate] of served) if (certificate !== undefined) machine.certify(SERVING, certificate);
  for (const [machine, path, text] of written)
    machine.write(moved(path), moved(path === manifestPath('kube-controller-manager') ? withPkiMount(text) : text));
  for (const { name, kubeletArgs } of cluster.nodes) {
    const machine = world.machine(name);
    const words = (kubeletArgs?.openFor(name) ?? []).map((flag) => `--${flag.name}=${flag.value} `).join('');
    machine.write(KUBELET_FLAGS, machine.text(KUBELET_FLAGS).replace('="', `="${words}`));
    machine.start('kubelet.service');
  }
  settleWorld(world);
}

/** With ipvs and the DNS cache, all nodes have the same addresses on two dummy interfaces. */
function addInterfaces(machine: SimMachine): void {
  const more = [
    ['kube-ipvs0', '10.96.0.1'],
    ['kube-ipvs0', '10.96.0.3'],
    ['nodelocaldns', '169.254.25.10'],
    ['vxlan.calico', `10.244.${machine.address.split('.')[3] ?? ''}.0`],
  ] as const;
  machine.facts = {
    ...machine.facts,
    addresses: [
      ...machine.facts.addresses,
      ...more.map(([link, address]) => ({ interface: link, address, prefixLength: 32 })),
    ],
  };
}

/** Lets all API servers encrypt Secrets as Kubespray's do: with one key, and they also read plain text. */
export function encryptLikeKubespray(world: SimWorld): void {
  const keys = [
    { name: 'key', secret: Buffer.alloc(32, 'k').toString('base64') },
    { name: PLAIN_TEXT, secret: '' },
  ];
  for (const machine of [...world.machines.values()].filter((each) => each.has(ADMIN_CONF))) {
    const text = machine
      .text(manifestPath('kube-apiserver'))
      .replace('"kube-apiserver",', `$&"--${ENCRYPTION_FLAG}=${FOREIGN_KEYS}",`);
    machine.write(manifestPath('kube-apiserver'), text);
    machine.write(FOREIGN_KEYS, encryptionConfig(keys));
  }
}

function ofKubespray(controlPlanes: readonly SimMachine[]): object {
  const { address } = present(controlPlanes[0]);
  const servers = controlPlanes.map((machine) => `https://${machine.address}:2379`).join(',');
  return {
    controlPlaneEndpoint: `${address}:6443`,
    apiServer: {
      extraVolumes: [{ name: 'k8s-certs', hostPath: PKI_DIR, mountPath: PKI_DIR, pathType: 'DirectoryOrCreate' }],
      ...flags({
        'advertise-address': address,
        'anonymous-auth': 'True',
        'bind-address': '::',
        'etcd-servers': servers,
        'etcd-cafile': UNIT_ETCD_CA.authority,
        'event-ttl': '1h0m0s',
      }),
    },
    controllerManager: flags({
      'allocate-node-cidrs': 'false',
      'node-monitor-grace-period': '40s',
      profiling: 'False',
    }),
  };
}

function removeKubewright(machine: SimMachine, layout: Layout): void {
  for (const unit of Object.keys(machine.facts.units).filter((name) => name.startsWith('kubewright'))) {
    machine.stop(unit);
    machine.enable(unit, false);
  }
  machine.remove(
    ...machine
      .paths('/')
      .filter((path) => path.includes('kubewright') || path.startsWith(`${UNITS}/kubelet.service.d/`)),
  );
  for (const folder of ['/usr/local/lib/kubewright', '/etc/kubewright']) {
    machine.emptyDirectory(folder);
    machine.removeDirectory(folder);
  }
  for (const path of machine.paths('/'))
    if (machine.file(path).type === 'link') machine.write(path, `program ${sha256(path)}`, { mode: '755' });
  machine.write('/etc/hosts', `127.0.0.1 localhost\n127.0.1.1 ${machine.name}\n`);
  for (const unit of ['kubelet', 'containerd'])
    machine.write(`${UNITS}/${unit}.service`, `# The ${unit} of ${layout}\n`);
  const settings = layout === 'kubespray' && {
    clusterDNS: ['169.254.25.10'],
    address: machine.address,
    kubeReserved: { cpu: '100m' },
    failSwapOn: true,
  };
  machine.write(KUBELET_CONFIG, stringify({ ...parseYamlOnce<object>(machine.text(KUBELET_CONFIG)), ...settings }));
  machine.ledger = NO_LINES;
}

function changeControlPlane(
  world: SimWorld,
  machine: SimMachine,
  {
    document,
    layout,
    server,
  }: { readonly document: ClusterDocument; readonly layout: Layout; readonly server: string },
): void {
  const certificate = present(machine.facts.certificates[`${PKI_DIR}/apiserver.crt`]);
  const others =
    layout === 'kubespray'
      ? [...world.machines.values()].filter((other) => other !== machine && world.memberOf(other) !== undefined)
      : [];
  machine.certify(`${PKI_DIR}/apiserver.crt`, {
    ...certificate,
    names: [
      ...certificate.names.filter((name) => !name.includes('kubewright')),
      'localhost',
      ...others.map(({ name }) => name),
    ],
    addresses: [...certificate.addresses, ...others.map(({ address }) => address)],
  });
  writeManifests(
    machine,
    { name: machine.name, advertiseAddress: machine.address, kubeletArgs: [], token: '', pins: [], endpoint: '' },
    document,
  );
  machine.configure(ADMIN_CONF, { ...machine.facts.kubeconfigs[ADMIN_CONF], server });
  if (server.includes(`//${machine.address}:`)) machine.write(SUPER_ADMIN_CONF, 'secret');
  if (layout === 'kubeadm') return;
  const command = machine
    .command('etcd')
    .map((word) =>
      word
        .replace(`${PKI_DIR}/etcd/ca.crt`, UNIT_ETCD_CA.authority)
        .replace(/^--name=.*/, `--name=${unitMemberName(machine)}`),
    );
  machine.write(ETCD_UNIT_COMMAND, [...command, '--election-timeout=5000', '--heartbeat-interval=250'].join('\n'));
  machine.write(UNIT_ETCD_CA.authority, machine.text(`${PKI_DIR}/etcd/ca.crt`));
  machine.write(UNIT_ETCD_CA.authorityKey, machine.text(`${PKI_DIR}/etcd/ca.key`));
  machine.remove(manifestPath('etcd'), ...ETCD_CERTIFICATE_FILES);
  machine.write(`${UNITS}/${ETCD_UNIT}`, '[Service]\n');
  machine.enable(ETCD_UNIT);
  machine.start(ETCD_UNIT);
  present(world.cluster).change(present(world.memberOf(machine)), { name: unitMemberName(machine) });
}

function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the world is not a deployed cluster');
  return value;
}
