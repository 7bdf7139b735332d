import { posix } from 'node:path';
import { stringify } from 'yaml';
import { MEMBER_PATCHES } from '../actions/kinds/member-patches-shell.ts';
import {
  ADMIN_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  KUBERNETES_DIR,
  PKI_DIR,
  manifestPath,
} from '../facts/kubernetes-paths.ts';
import { imageVersion } from '../facts/node-versions.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../model/control-plane-components.ts';
import { COMMAND_END, KUBELET_PATCH, componentPatch } from '../planners/documents/patches.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { kubeadmFlags } from '../planners/settings/kubeadm-flags.ts';
import { clientCertificate } from './client-certificate.ts';
import { parseYamlOnce, type ClusterDocument, type KubeadmDocuments } from './kubeadm-documents.ts';
import { STATIC_PRIORITY } from './pods/api-objects.ts';
import type { SimMachine } from './sim-machine.ts';
import { releaseNamed } from './versions.ts';

type Own = KubeadmDocuments['own'];

const CONTROLLER_MANAGER_CONF = `${KUBERNETES_DIR}/controller-manager.conf`;
const SCHEDULER_CONF = `${KUBERNETES_DIR}/scheduler.conf`;

/** Writes the serving and client certificates of a control plane. The CAs must already exist. */
export function writeCertificates(
  machine: SimMachine,
  own: Own,
  { controlPlaneEndpoint, apiServer }: ClusterDocument,
): void {
  const address = own.advertiseAddress ?? '';
  const isAddress = (name: string): boolean => /^[\d.]+$/.test(name);
  const all = [
    own.name,
    controlPlaneEndpoint.split(':')[0] ?? '',
    '10.96.0.1',
    address,
    ...(apiServer?.certSANs ?? []),
  ];
  const serving = {
    ...clientCertificate('kube-apiserver'),
    names: all.filter((name) => !isAddress(name)),
    addresses: all.filter(isAddress),
  };
  machine.certify(`${PKI_DIR}/apiserver.crt`, serving);
  const peer = { ...clientCertificate(own.name), names: [own.name, 'localhost'], addresses: [address, '127.0.0.1'] };
  machine.certify(`${PKI_DIR}/etcd/server.crt`, peer);
  const now = machine.facts.certificates[ETCD_PEER_CERTIFICATE];
  if (now === undefined) machine.certify(ETCD_PEER_CERTIFICATE, peer);
  else if (![own.name, 'localhost'].every((name) => now.names.includes(name)) || !now.addresses.includes(address))
    throw new Error('certificate etcd/peer is invalid');
}

export function writeKubeconfigs(machine: SimMachine, own: Own, { controlPlaneEndpoint }: ClusterDocument): void {
  const beside = `https://${own.advertiseAddress}:6443`;
  machine.configure(ADMIN_CONF, {
    server: `https://${controlPlaneEndpoint}`,
    clientCertificate: clientCertificate('kubernetes-admin'),
  });
  machine.configure(CONTROLLER_MANAGER_CONF, {
    server: beside,
    clientCertificate: clientCertificate('system:kube-controller-manager'),
  });
  machine.configure(SCHEDULER_CONF, { server: beside, clientCertificate: clientCertificate('system:kube-scheduler') });
}

type Volumes = NonNullable<NonNullable<ClusterDocument['apiServer']>['extraVolumes']>;

interface Pod {
  readonly name: string;
  readonly command: readonly string[];
  readonly image: string;
  readonly patch: readonly Operation[];
}

function manifest({ name: program, command, image, patch }: Pod, extra: Volumes = []): string {
  const volumes = extra.map(({ name, hostPath, pathType }) => ({ hostPath: { path: hostPath, type: pathType }, name }));
  const volumeMounts = extra.map(({ name, mountPath, readOnly }) => ({
    mountPath,
    name,
    ...(readOnly === true && { readOnly }),
  }));
  const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);
  const added = (parent: string): readonly (readonly [string, unknown])[] =>
    patch.flatMap(({ path, value }) =>
      posix.dirname(path) === parent ? [[posix.basename(path).replace('~1', '/'), value] as const] : [],
    );
  const [fields, labels] = [Object.fromEntries(added('/spec/containers/0')), added('/metadata/labels')];
  const flags = patch.flatMap(({ path, value }) => (path === COMMAND_END ? [value] : []));
  return JSON.stringify({
    kind: 'Pod',
    spec: {
      containers: [{ command: [...command, ...flags], image, volumeMounts: volumeMounts.toSorted(byName), ...fields }],
      priority: STATIC_PRIORITY,
      volumes: volumes.toSorted(byName),
    },
    metadata: {
      name: program,
      namespace: 'kube-system',
      ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
    },
  });
}

interface Arg {
  readonly name: string;
  readonly value: string;
}

const isReplaced = (own: string, given: string): boolean =>
  own === 'authorization-mode' && given === 'authorization-config';

/**
 * The command of a component. kubeadm's own flags come first, without those in the shared configuration (kubeadm 3175).
 * Then come the flags of that configuration, and patches are last.
 */
function commandOf(
  component: ControlPlaneComponent,
  { own, document }: Source,
  joining: readonly Arg[] = [],
): readonly string[] {
  const extra = (component === 'etcd' ? document.etcd?.local : document[component])?.extraArgs ?? [];
  const { podSubnet = '', serviceSubnet = '', dnsDomain = '' } = document.networking ?? {};
  const source = {
    node: own.name,
    address: own.advertiseAddress ?? '',
    clusterName: document.clusterName ?? '',
    podCIDR: podSubnet,
    serviceCIDR: serviceSubnet,
    dnsDomain,
  };
  const defaults = [
    ...kubeadmFlags(component, { ...source, etcdVersion: imageVersion(imageOf('etcd', document)) }),
    ...joining,
  ].filter(({ name }) => !extra.some((arg) => arg.name === name || isReplaced(name, arg.name)));
  return [CONTROL_PLANE_PROGRAMS[component], ...[...defaults, ...extra].map(({ name, value }) => `--${name}=${value}`)];
}

function imageOf(component: ControlPlaneComponent, { kubernetesVersion = '', etcd }: ClusterDocument): string {
  const image = releaseNamed(kubernetesVersion).images[CONTROL_PLANE_PROGRAMS[component]];
  const tag = component === 'etcd' ? etcd?.local?.imageTag : undefined;
  return tag === undefined ? image : image.replace(/[^:]*$/, tag);
}

/** The data from which kubeadm makes a manifest. */
interface Source {
  readonly own: Own;
  readonly document: ClusterDocument;
}

interface Operation {
  readonly path: string;
  readonly value: unknown;
}

function patchOf(machine: SimMachine, component: ControlPlaneComponent): readonly Operation[] {
  const text = machine.text(componentPatch(component));
  return text === '' ? [] : parseYamlOnce<readonly Operation[]>(text);
}

function writeManifest(
  machine: SimMachine,
  component: ControlPlaneComponent,
  {
    command,
    document,
    image = imageOf(component, document),
  }: { readonly command: readonly string[]; readonly document: ClusterDocument; readonly image?: string | undefined },
): void {
  const name = CONTROL_PLANE_PROGRAMS[component];
  const volumes =
    component === 'apiServer' || component === 'scheduler' ? document[component]?.extraVolumes : undefined;
  machine.write(manifestPath(name), manifest({ name, command, image, patch: patchOf(machine, component) }, volumes));
}

const SERVERS = ['apiServer', 'controllerManager', 'scheduler'] as const;

/** Writes the manifests of the API server, the controller manager and the scheduler, or only of these programs. */
export function writeManifests(
  machine: SimMachine,
  own: Own,
  document: ClusterDocument,
  only?: readonly string[],
): void {
  for (const component of SERVERS.filter((each) => only?.includes(CONTROL_PLANE_PROGRAMS[each]) !== false))
    writeManifest(machine, component, { command: commandOf(component, { own, document }), document });
}

interface EtcdSource {
  readonly document: ClusterDocument;
  /** Existing members as `name=peerURL`. */
  readonly others: readonly string[];
  /** Default: there are others, or a patch says so. */
  readonly isExisting?: boolean;
}

export function writeEtcdManifest(
  machine: SimMachine,
  own: Own,
  { document, others, isExisting = others.length > 0 || own.patches === MEMBER_PATCHES }: EtcdSource,
): void {
  const joining = [
    { name: 'initial-cluster', value: [...others, `${own.name}=https://${own.advertiseAddress}:2380`].join(',') },
    ...(isExisting ? [{ name: 'initial-cluster-state', value: 'existing' }] : []),
  ];
  const image = own.patches === MEMBER_PATCHES ? own.etcdImage : undefined;
  writeManifest(machine, 'etcd', { command: commandOf('etcd', { own, document }, joining), document, image });
}

const patchedTexts = new Map<string, string>();

/** Computes each pair only once, because a sweep has the same pairs many times. */
function patchedKubelet(shared: string, patch: string): string {
  const pair = `${shared}---\n${patch}`;
  const text =
    patchedTexts.get(pair) ??
    stringify(Object.assign({}, ...[shared, patch].map((each) => (each === '' ? {} : parseYamlOnce<object>(each)))));
  patchedTexts.set(pair, text);
  return text;
}

/** Writes the kubelet's configuration, which is the shared one with this machine's patch. */
export function writeKubeletConfig(machine: SimMachine, kubeletConfiguration: string): void {
  const now = machine.file(KUBELET_CONFIG);
  machine.write(KUBELET_CONFIG, patchedKubelet(kubeletConfiguration, machine.text(KUBELET_PATCH)), {
    mode: now.type === 'file' ? now.mode : '644',
  });
}

/** Writes the files of the kubelet, and starts it with them. */
export function startKubelet(machine: SimMachine, own: Own, kubeletConfiguration: string): void {
  writeKubeletConfig(machine, kubeletConfiguration);
  machine.write(
    KUBELET_FLAGS,
    `KUBELET_KUBEADM_ARGS="${own.kubeletArgs.map(({ name, value }) => `--${name}=${value}`).join(' ')}"\n`,
    { mode: '644' },
  );
  machine.start(KUBELET_UNIT);
}
