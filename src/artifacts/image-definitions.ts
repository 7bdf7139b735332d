import { proxyHasFragileNft, proxyHasIpset, type ImageRole, type Release } from '../catalogue/release.ts';
import type { ArtifactName, BinaryName, ImageArchiveName } from './artifact.ts';
import { readAsset } from './read-asset.ts';
import { firstArchiveImages } from './first-image-definitions.ts';
import type { ImageDefinition } from './image-definition.ts';

// Each image has the user, entry point, paths and wrappers of upstream's Dockerfile, and no shell where that has none.
// So a manifest that works with the one works with the other. docs/design/artifacts.md names the Dockerfiles.

const PROGRAMS = 'usr/local/bin';
const FIREWALL_COMMANDS = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);

/** The users and directories of gcr.io/distroless/static. */
const distroless = {
  directories: { tmp: 0o1777 },
  texts: {
    'etc/passwd':
      'root:x:0:0:root:/root:/sbin/nologin\nnobody:x:65534:65534:nobody:/nonexistent:/sbin/nologin\n' +
      'nonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\n',
    'etc/group': 'root:x:0:\nnobody:x:65534:\nnonroot:x:65532:\n',
  },
} as const;

/** The base with its shell, in which every iptables command is a link to the wrapper at `path`. */
function withWrapper(path: string): Pick<ImageDefinition, 'base' | 'texts' | 'links'> {
  return {
    base: 'image-base',
    texts: { [path]: readAsset('iptables-wrapper/iptables-wrapper.sh') },
    links: Object.fromEntries(FIREWALL_COMMANDS.map((name) => [`usr/sbin/${name}`, `/${path}`])),
  };
}

function ofKubernetes(role: ImageRole & BinaryName): ImageDefinition {
  return { role, files: { [`${PROGRAMS}/${role}`]: role, 'go-runner': 'kube-log-runner' }, entrypoint: ['/go-runner'] };
}

const pause: ImageDefinition = {
  role: 'pause',
  files: { pause: 'pause' },
  entrypoint: ['/pause'],
  user: '65535:65535',
};

const etcd: ImageDefinition = {
  ...distroless,
  role: 'etcd',
  files: { [`${PROGRAMS}/etcd`]: 'etcd', [`${PROGRAMS}/etcdctl`]: 'etcdctl', [`${PROGRAMS}/etcdutl`]: 'etcdutl' },
  directories: { ...distroless.directories, 'var/etcd': 0o755, 'var/lib/etcd': 0o755 },
  command: [`/${PROGRAMS}/etcd`],
  workingDirectory: '/var/lib/etcd/',
};

const controlPlaneImages: readonly ImageDefinition[] = [
  pause,
  { ...distroless, ...ofKubernetes('kube-apiserver'), bindsLowPorts: `${PROGRAMS}/kube-apiserver` },
  { ...distroless, ...ofKubernetes('kube-controller-manager') },
  { ...distroless, ...ofKubernetes('kube-scheduler') },
  etcd,
];

/** Before 1.32, kube-proxy runs this program to end the UDP flows of pods that have left a service. */
const withoutConntrack = (minor: string): Pick<ImageDefinition, 'without'> =>
  minor === '1.31' ? {} : { without: ['usr/sbin/conntrack'] };

const nodeImages = (release: Release): readonly ImageDefinition[] => [
  pause,
  {
    ...withWrapper('usr/sbin/iptables-wrapper'),
    ...ofKubernetes('kube-proxy'),
    ...withoutConntrack(release.minor),
    ...(proxyHasIpset(release) && { tools: 'image-ipset' }),
    ...(!proxyHasFragileNft(release) && { nft: 'image-nft' }),
  },
  {
    ...withWrapper('iptables-wrapper'),
    role: 'flannel',
    files: { 'opt/bin/flanneld': 'flanneld' },
    entrypoint: ['/opt/bin/flanneld'],
  },
  { role: 'flannel-cni-plugin', base: 'image-base', files: { flannel: 'cni-flannel' }, command: ['/bin/sh'] },
  {
    ...distroless,
    role: 'coredns',
    files: { coredns: 'coredns' },
    bindsLowPorts: 'coredns',
    entrypoint: ['/coredns'],
    user: 'nonroot:nonroot',
  },
  {
    ...distroless,
    role: 'metrics-server',
    files: { 'metrics-server': 'metrics-server' },
    entrypoint: ['/metrics-server'],
    user: '65534',
  },
  {
    role: 'agnhost',
    base: 'image-base',
    files: { agnhost: 'agnhost' },
    directories: { uploads: 0o755 },
    entrypoint: ['/agnhost'],
    command: ['pause'],
  },
];

const kubeRouter = (): ImageDefinition => ({
  ...withWrapper('iptables-wrapper'),
  role: 'kube-router',
  tools: 'image-ipset',
  files: { [`${PROGRAMS}/kube-router`]: 'kube-router' },
  directories: { root: 0o700 },
  entrypoint: [`/${PROGRAMS}/kube-router`],
  workingDirectory: '/root',
});

/** pause is in two archives, because a worker gets only one of them. */
const imagesByArchive: Readonly<Record<ImageArchiveName, (release: Release) => readonly ImageDefinition[]>> = {
  'images-control-plane': () => controlPlaneImages,
  'images-node': nodeImages,
  'images-policy': () => [kubeRouter()],
  // Runs only until the next minor version of etcd, so it needs none of the tools.
  'images-etcd-bridge': () => [{ ...etcd, role: 'etcd-bridge', files: { [`${PROGRAMS}/etcd`]: 'etcd-bridge' } }],
  'images-etcd-patch': () => [
    {
      ...etcd,
      role: 'etcd-patch',
      files: {
        [`${PROGRAMS}/etcd`]: 'etcd-patch',
        [`${PROGRAMS}/etcdctl`]: 'etcdctl-patch',
        [`${PROGRAMS}/etcdutl`]: 'etcdutl-patch',
      },
    },
  ],
};

export const archiveNames = Object.keys(imagesByArchive) as readonly ImageArchiveName[];

/** The images of an archive, as source `go` assembles them for this release. */
export function archiveImages(name: ImageArchiveName, release: Release): readonly ImageDefinition[] {
  const first = release.imageSet === 'assembled-1' ? firstArchiveImages[name] : undefined;
  return first ?? imagesByArchive[name](release);
}

/** The full names of the images in an archive. */
export function imageNamesIn(name: ImageArchiveName, release: Release): readonly string[] {
  return archiveImages(name, release).map(({ role }) => release.images[role]);
}

/** The artifacts that these images are made from. */
export function inputsOf(definitions: readonly ImageDefinition[]): readonly ArtifactName[] {
  return [
    ...new Set(
      definitions.flatMap(({ base, tools, nft, files }) => [
        ...Object.values(files),
        ...[base, tools, nft].flatMap((layer) => layer ?? []),
      ]),
    ),
  ];
}
